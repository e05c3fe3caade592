/**
 * Turns the instructions of one stage of a Dockerfile into a build plan: the settings of the image, and the steps that
 * change its files. It does no I/O; the image builder carries the steps out. Models the Dockerfile reference of Docker.
 */
import { changedMode } from '../../shell/interpreter/modes.ts';
import { type RunCommand, runCommandOf } from './build-run.ts';
import { type BuildArguments, type BuildStage, type ImageOrigin, originOf, setArguments } from './build-stages.ts';
import { heredocName, invalidAt, readingAt } from './dockerfile.ts';
import { type Instruction, instructionProblem, valuesOf } from './dockerfile-instructions.ts';
import { cleanParts } from './file-tree.ts';
import { healthcheckOf } from './healthcheck.ts';
import type { ImageConfig, ImageDescription, InvalidInput } from './manifest.ts';
import { signalNumber, signalProblem } from './stop-signal.ts';
import { expanded, InstructionError, wordOf, wordsOf } from './substitution.ts';

/** Files that go into the image. */
export interface CopyStep {
  readonly type: 'copy';
  readonly line: number;
  /** Null for the build folder. */
  readonly from: ImageOrigin | null;
  /** Paths in the build folder, or in the image of `from`. They can contain `*` and `?`. */
  readonly sources: readonly string[];
  /** The URLs that ADD downloads. */
  readonly addresses: readonly string[];
  /** Files whose content is in the Dockerfile. */
  readonly documents: readonly { readonly name: string; readonly text: string }[];
  /** An absolute path. It ends with a slash if it is a folder. */
  readonly destination: string;
  /** `USER[:GROUP]`. Null for root, or for the owner in the image of `from`. */
  readonly owner: string | null;
  /** An argument of `chmod`. Null to keep the mode of each file. */
  readonly mode: string | null;
  /** True for `--link`. */
  readonly isLinked: boolean;
  /** True if archives are unpacked. */
  readonly unpacks: boolean;
  /** True if the folders above a source are copied, too. Those before `/./` are left out. Absent for false. */
  readonly keepsParents?: boolean;
}

/** A command in a container. */
export interface RunStep extends RunCommand {
  readonly type: 'run';
  readonly line: number;
  readonly env: ImageConfig['env'];
  /** `USER[:GROUP]`. Empty for root. */
  readonly user: string;
  readonly workingDirectory: string;
}

/** A working directory, which is created if it does not exist. */
export interface FolderStep {
  readonly type: 'folder';
  readonly line: number;
  readonly path: string;
  /** `USER[:GROUP]`. Empty for root. */
  readonly owner: string;
}

export type BuildStep = CopyStep | RunStep | FolderStep;

export interface StagePlan {
  readonly type: 'plan';
  readonly config: ImageConfig;
  readonly steps: readonly BuildStep[];
  /** The values of ARG at its end. */
  readonly arguments: ReadonlyMap<string, string>;
}

/** What a stage gets from the Dockerfile and the command line. */
export interface StageContext {
  readonly given: BuildArguments;
  readonly globals: ReadonlyMap<string, string>;
  /** The arguments of the stage that it is built on. */
  readonly inherited?: ReadonlyMap<string, string> | undefined;
  /** The stages before it. */
  readonly before: readonly BuildStage[];
}

/** Applies the instructions of a stage to the settings of its base. */
export function planStage(
  { instructions }: Pick<BuildStage, 'instructions'>,
  context: StageContext,
  base: ImageConfig,
): StagePlan | InvalidInput {
  const stage = new Stage(context, base);
  for (const instruction of instructions) {
    const problem = instructionProblem(instruction) ?? readingAt(instruction, () => stage.apply(instruction));
    if (problem !== null) return typeof problem === 'string' ? invalidAt(instruction, problem) : problem;
  }
  return stage.plan();
}

const defaultShell = ['/bin/sh', '-c'];
/** RUN gets these without ARG. */
const proxyArgument = /^(https?|ftp|no|all)_proxy$/i;
const remoteSource = /^(\w+:\/\/|git@)/;

class Stage {
  readonly #context: StageContext;
  readonly #arguments: Map<string, string>;
  readonly #env: Map<string, string>;
  readonly #steps: BuildStep[] = [];
  /** What `$NAME` and RUN see. The latest ARG or ENV of a name counts. */
  readonly #variables: Map<string, string>;
  #config: ImageConfig;
  #hasCommand = false;

  constructor(context: StageContext, base: ImageConfig) {
    this.#context = context;
    const proxies = Object.entries(context.given).filter(([name]) => proxyArgument.test(name));
    this.#arguments = new Map([...proxies, ...(context.inherited ?? [])]);
    this.#config = base;
    this.#env = new Map(base.env.map(({ name, value }) => [name, value]));
    this.#variables = new Map([...this.#arguments, ...this.#env]);
  }

  plan(): StagePlan {
    const config = { ...this.#config, env: pairsOf(this.#env) };
    return { type: 'plan', config, steps: this.#steps, arguments: this.#arguments };
  }

  /** Returns what is wrong with the instruction, or throws that as an `InstructionError`. */
  apply(instruction: Instruction): string | null {
    const { name, args, escape } = instruction;
    const read = (word: string): string => wordOf(word, this.#lookup, escape);
    const [first = ''] = args;
    switch (name) {
      case 'ARG':
        return this.#setArguments(instruction);
      case 'ENV':
        for (const [key, value] of inPairs(args.map(read))) {
          this.#env.set(key, value);
          this.#variables.set(key, value);
        }
        return null;
      case 'LABEL':
        return this.#describe('Labels', Object.fromEntries(inPairs(args.map(read))));
      case 'EXPOSE': {
        const ports = args.flatMap((word) => wordsOf(word, this.#lookup, escape)).flatMap(portsOf);
        return this.#describe('ExposedPorts', Object.fromEntries(ports.map((port) => [port, {}])));
      }
      case 'VOLUME':
        if (args.some((path) => path.trim() === '')) return 'expected a path in VOLUME, not an empty string';
        return this.#describe('Volumes', Object.fromEntries(args.map((path) => [read(path.trim()), {}])));
      case 'USER':
        return this.#set({ user: read(first) });
      case 'STOPSIGNAL':
        return signalNumber(read(first)) === null ? signalProblem(read(first)) : this.#set({ stopSignal: read(first) });
      case 'WORKDIR':
        return this.#enter(instruction, read(first));
      case 'SHELL':
        return this.#describe('Shell', args);
      case 'CMD':
        this.#hasCommand = true;
        return this.#set({ command: this.#commandOf(instruction) });
      case 'ENTRYPOINT':
        // As in Docker, the command of the base belongs to its own entry point.
        return this.#set({ entrypoint: this.#commandOf(instruction), ...(this.#hasCommand ? {} : { command: [] }) });
      case 'HEALTHCHECK': {
        const check = healthcheckOf(instruction);
        return typeof check === 'string' ? check : this.#describe('Healthcheck', check);
      }
      case 'COPY':
      case 'ADD':
        return this.#copy(instruction, read);
      case 'RUN':
        return this.#run(instruction);
      // `stagesOf` has passed the trigger on to the stages that are built on this one.
      case 'ONBUILD':
      case 'MAINTAINER':
        return null;
      default:
        return `${name} is not supported`;
    }
  }

  readonly #lookup = (name: string): string | undefined => this.#variables.get(name);

  #setArguments(instruction: Instruction): null {
    const set = (name: string, value: string): Map<string, string> => {
      this.#arguments.set(name, value);
      return this.#variables.set(name, value);
    };
    setArguments({ get: this.#lookup, set }, instruction, this.#context.given, this.#context.globals);
    return null;
  }

  #set(change: Partial<ImageConfig>): null {
    this.#config = { ...this.#config, ...change };
    return null;
  }

  /** Adds to a part of the description. A health check replaces the former one. */
  #describe<Name extends keyof ImageDescription>(name: Name, value: NonNullable<ImageDescription[Name]>): null {
    const { description = {} } = this.#config;
    const isWhole = name === 'Healthcheck' || name === 'Shell';
    return this.#set({ description: { ...description, [name]: isWhole ? value : { ...description[name], ...value } } });
  }

  get #shell(): readonly string[] {
    return this.#config.description?.Shell ?? defaultShell;
  }

  /** A command without brackets runs in a shell. */
  #commandOf({ args, isList }: Instruction): readonly string[] {
    return isList ? args : [...this.#shell, ...args];
  }

  #enter({ line }: Instruction, path: string): null {
    const workingDirectory = this.#absolute(path).replace(/(.)\/+$/, '$1');
    const { user: owner = '' } = this.#config;
    if (workingDirectory !== '/') this.#steps.push({ type: 'folder', line, path: workingDirectory, owner });
    return this.#set({ workingDirectory });
  }

  /** Returns a path without `..`. A slash at its end stays. */
  #absolute(path: string): string {
    const whole = path.startsWith('/') ? path : `${this.#config.workingDirectory}/${path}`;
    const cleaned = `/${cleanParts(whole).join('/')}`;
    return cleaned !== '/' && path.endsWith('/') ? `${cleaned}/` : cleaned;
  }

  #run(instruction: Instruction): string | null {
    const command = runCommandOf(instruction, this.#shell);
    if (typeof command === 'string') return command;
    const { user = '', workingDirectory } = this.#config;
    const env = pairsOf(this.#variables);
    this.#steps.push({ type: 'run', line: instruction.line, ...command, env, user, workingDirectory });
    return null;
  }

  #copy(instruction: Instruction, read: (word: string) => string): string | null {
    const { name, line, args, heredocs } = instruction;
    const flag = (each: string): string | null => valuesOf(instruction, each).map(read)[0] || null;
    const isOn = (each: string, usual = false): boolean => (flag(each)?.toLowerCase() ?? String(usual)) === 'true';
    const [from] = valuesOf(instruction, 'from');
    if (from?.includes('$')) return `--from=${from} cannot have a variable: add a stage with FROM ${from} AS NAME`;
    if (heredocName(args.at(-1) ?? '') !== null) return `expected a path as the last argument of ${name}`;
    const last = read(args.at(-1) ?? '');
    const given = args
      .slice(0, -1)
      .filter((word) => heredocName(word) === null)
      .map(read);
    const addresses = given.filter((source) => remoteSource.test(source));
    if (addresses.length > 0 && name === 'COPY') return `COPY cannot download ${addresses[0]}: use ADD`;
    const keepsParents = isOn('parents');
    const isFolder = /(^|\/)\.{0,2}$/.test(last) || args.length > 2 || keepsParents;
    const destination = `${this.#absolute(last).replace(/\/+$/, '')}${isFolder ? '/' : ''}`;
    this.#steps.push({
      type: 'copy',
      line,
      from: from ? originOf(from, this.#context.before) : null,
      sources: given.filter((source) => !addresses.includes(source)),
      addresses,
      documents: heredocs.map((each) => ({
        name: each.name,
        text: each.hasVariables ? expanded(each.text, this.#lookup) : each.text,
      })),
      destination: destination === '' ? '/' : destination,
      owner: flag('chown'),
      mode: checkedMode(flag('chmod')),
      isLinked: isOn('link'),
      unpacks: isOn('unpack', name === 'ADD'),
      ...(keepsParents ? { keepsParents } : {}),
    });
    return null;
  }
}

function checkedMode(mode: string | null): string | null {
  const plain = mode?.replace(/^0+(?=\d{4})/, '') ?? null;
  try {
    if (plain !== null) changedMode(plain, 0, false);
    return plain;
  } catch {
    throw new InstructionError(`expected a mode such as 755 or u+x in --chmod, not ${mode}`);
  }
}

function pairsOf(values: ReadonlyMap<string, string>): ImageConfig['env'] {
  return Array.from(values, ([name, value]) => ({ name, value }));
}

function inPairs(words: readonly string[]): readonly (readonly [string, string])[] {
  return words.flatMap((word, index) => (index % 2 === 0 ? [[word, words[index + 1] ?? ''] as const] : []));
}

/** Returns the ports of `80`, `53/udp` or `8000-8003`. */
function portsOf(text: string): readonly string[] {
  const [range = '', protocol = 'tcp'] = text.toLowerCase().split('/');
  const [first = '', last = first] = range.replace(/^.*:/, '').split('-');
  if (
    ![first, last].every((port) => /^\d+$/.test(port) && Number(port) < 65_536) ||
    !/^(?:tcp|udp|sctp|)$/i.test(protocol)
  )
    throw new InstructionError(`expected a port such as 80 or 53/udp in EXPOSE, not ${text}`);
  const count = Number(last) - Number(first) + 1;
  if (!(count > 1)) return [`${first}/${protocol}`];
  return Array.from({ length: Math.min(count, 65_536) }, (_, index) => `${Number(first) + index}/${protocol}`);
}
