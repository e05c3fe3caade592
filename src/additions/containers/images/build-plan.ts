/**
 * Turns the instructions of one stage of a Dockerfile into a build plan: the settings of the image, and the steps that
 * change its files. It does no I/O; the image builder carries the steps out. Models the Dockerfile reference of Docker.
 */
import { type RunCommand, runCommandOf } from './build-run.ts';
import { type BuildArguments, type BuildStage, type ImageOrigin, originOf, setArguments } from './build-stages.ts';
import { type Instruction, invalidAt } from './dockerfile.ts';
import { itemsOf, listOf, wordsOf } from './dockerfile-words.ts';
import { cleanParts } from './file-tree.ts';
import { healthcheckOf } from './healthcheck.ts';
import type { ImageConfig, ImageDescription, InvalidInput } from './manifest.ts';
import { signalNumber, signalProblem } from './stop-signal.ts';
import { expanded } from './substitution.ts';

/** Files that go into the image. */
export interface CopyStep {
  readonly type: 'copy';
  readonly line: number;
  /** Null for the build folder. */
  readonly from: ImageOrigin | null;
  /** Paths in the build folder, or in the image of `from`. They can contain `*` and `?`. */
  readonly sources: readonly string[];
  /** Files whose content is in the Dockerfile. */
  readonly documents: readonly { readonly name: string; readonly text: string }[];
  /** An absolute path. It ends with a slash if it is a folder. */
  readonly destination: string;
  /** `USER[:GROUP]`. Null for root, or for the owner in the image of `from`. */
  readonly owner: string | null;
  /** Null to keep the mode of each file. */
  readonly mode: number | null;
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
  { instructions }: BuildStage,
  context: StageContext,
  base: ImageConfig,
): StagePlan | InvalidInput {
  const stage = new Stage(context, base);
  for (const instruction of instructions) {
    const problem = stage.apply(instruction);
    if (problem !== null) return invalidAt(instruction, problem);
  }
  return stage.plan();
}

const defaultShell = ['/bin/sh', '-c'];
/** RUN gets these without ARG. */
const proxyArgument = /^(https?|ftp|no|all)_proxy$/i;
const withFlags = new Set(['COPY', 'ADD', 'RUN', 'HEALTHCHECK']);
/** The variables of the others are for a shell in the container. */
const withVariables = new Set([
  'ADD',
  'ARG',
  'COPY',
  'ENV',
  'EXPOSE',
  'LABEL',
  'STOPSIGNAL',
  'USER',
  'VOLUME',
  'WORKDIR',
]);
/** Their arguments can have the form `["a", "b"]`. */
const withLists = new Set(['ADD', 'COPY', 'VOLUME']);
const remoteSource = /^(\w+:\/\/|git@)/;

class Stage {
  readonly #context: StageContext;
  readonly #arguments: Map<string, string>;
  readonly #env: Map<string, string>;
  readonly #steps: BuildStep[] = [];
  #config: ImageConfig;
  #hasCommand = false;
  /** What is wrong with a variable of the current instruction. */
  #problem: string | null = null;

  constructor(context: StageContext, base: ImageConfig) {
    this.#context = context;
    const proxies = Object.entries(context.given).filter(([name]) => proxyArgument.test(name));
    this.#arguments = new Map([...proxies, ...(context.inherited ?? [])]);
    this.#config = base;
    this.#env = new Map(base.env.map(({ name, value }) => [name, value]));
  }

  plan(): StagePlan {
    const config = { ...this.#config, env: pairsOf(this.#env) };
    return { type: 'plan', config, steps: this.#steps, arguments: this.#arguments };
  }

  /** Returns the reason if the instruction is not supported. */
  apply(instruction: Instruction): string | null {
    const { name, flags } = instruction;
    if (flags.size > 0 && !withFlags.has(name)) return `${name} --${[...flags.keys()].join(', --')} is not supported`;
    this.#problem = null;
    const problem = this.#carryOut(instruction);
    return this.#problem ?? problem;
  }

  readonly #report = (problem: string): void => {
    this.#problem ??= problem;
  };

  #carryOut(instruction: Instruction): string | null {
    const { name, text, escape } = instruction;
    const read = withLists.has(name) ? itemsOf : wordsOf;
    const words = withVariables.has(name) ? read(text, this.#lookup, escape, this.#report) : [];
    const [first = ''] = words;
    switch (name) {
      case 'ARG':
        setArguments(this.#arguments, instruction, this.#context.given, this.#context.globals, this.#lookup);
        return null;
      case 'ENV':
        return setPairs(words, text, (key, value) => this.#env.set(key, value));
      case 'LABEL':
        return setPairs(words, text, (key, value) => this.#describe('Labels', { [key]: value }));
      case 'EXPOSE':
        return this.#describe('ExposedPorts', Object.fromEntries(words.flatMap(portsOf).map((port) => [port, {}])));
      case 'VOLUME':
        return this.#describe('Volumes', Object.fromEntries(words.map((path) => [path, {}])));
      case 'USER':
        return this.#set({ user: first });
      case 'STOPSIGNAL':
        return signalNumber(first) === null ? signalProblem(first) : this.#set({ stopSignal: first });
      case 'WORKDIR':
        return this.#enter(instruction, first);
      case 'SHELL':
        return this.#setShell(text);
      case 'CMD':
        this.#hasCommand = true;
        return this.#set({ command: this.#commandOf(text) });
      case 'ENTRYPOINT':
        // As in Docker, the command of the base belongs to its own entry point.
        return this.#set({ entrypoint: this.#commandOf(text), ...(this.#hasCommand ? {} : { command: [] }) });
      case 'HEALTHCHECK': {
        const check = healthcheckOf(instruction);
        return typeof check === 'string' ? check : this.#describe('Healthcheck', check);
      }
      case 'COPY':
      case 'ADD':
        return this.#copy(instruction, words);
      case 'RUN':
        return this.#run(instruction);
      case 'MAINTAINER':
        return null;
      default:
        return `${name} is not supported`;
    }
  }

  readonly #lookup = (name: string): string | undefined => this.#env.get(name) ?? this.#arguments.get(name);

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

  #setShell(text: string): string | null {
    const shell = listOf(text);
    if (shell === null || shell.length === 0) return `expected SHELL ["PROGRAM", "ARGUMENT"], not ${text}`;
    return this.#describe('Shell', shell);
  }

  get #shell(): readonly string[] {
    return this.#config.description?.Shell ?? defaultShell;
  }

  /** A command without brackets runs in a shell. */
  #commandOf(text: string): readonly string[] {
    return listOf(text) ?? [...this.#shell, text];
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
    const env = pairsOf(new Map([...this.#arguments, ...this.#env]));
    this.#steps.push({ type: 'run', line: instruction.line, ...command, env, user, workingDirectory });
    return null;
  }

  #copy({ name, line, flags, heredocs }: Instruction, paths: readonly string[]): string | null {
    const flag = (each: string): string | null => {
      const value = flags.get(each)?.at(-1);
      return value === undefined ? null : expanded(value, this.#lookup, this.#report);
    };
    const known = new Set(['chown', 'chmod', 'link', ...(name === 'COPY' ? ['from', 'parents'] : [])]);
    const unknown = [...flags.keys()].find((each) => !known.has(each));
    if (unknown !== undefined) return `${name} --${unknown} is not supported`;
    const mode = flag('chmod');
    if (mode !== null && !/^[0-7]{3,4}$/.test(mode)) return 'expected an octal number in --chmod, such as --chmod=755';
    const last = paths.at(-1) ?? '';
    const sources = paths.slice(0, -1).filter((path) => !path.startsWith('<<'));
    if (paths.length < 2) return `expected ${name} SOURCE... DESTINATION`;
    if (sources.some((source) => remoteSource.test(source))) {
      return `${name} of addresses is not supported: download the file first, or with RUN`;
    }
    const keepsParents = flags.has('parents') && flag('parents') !== 'false';
    const isFolder = /(^|\/)\.{0,2}$/.test(last) || paths.length > 2 || keepsParents;
    const destination = `${this.#absolute(last).replace(/\/+$/, '')}${isFolder ? '/' : ''}`;
    const from = flag('from');
    this.#steps.push({
      type: 'copy',
      line,
      from: from === null ? null : originOf(from, this.#context.before),
      sources,
      documents: heredocs.map((each) => ({
        name: each.name,
        text: each.hasVariables ? expanded(each.text, this.#lookup, this.#report) : each.text,
      })),
      destination: destination === '' ? '/' : destination,
      owner: flag('chown'),
      mode: mode === null ? null : Number.parseInt(mode, 8),
      unpacks: name === 'ADD',
      ...(keepsParents ? { keepsParents } : {}),
    });
    return null;
  }
}

function pairsOf(values: ReadonlyMap<string, string>): ImageConfig['env'] {
  return Array.from(values, ([name, value]) => ({ name, value }));
}

/** Takes `NAME=VALUE...`, or the old form `NAME VALUE`. */
function setPairs(words: readonly string[], text: string, set: (key: string, value: string) => void): string | null {
  const [first = '', ...rest] = words;
  if (!first.includes('=')) {
    if (rest.length === 0) return `expected NAME=VALUE, not ${text}`;
    set(first, rest.join(' '));
    return null;
  }
  const wrong = words.find((word) => !/^[^=]+=/.test(word));
  if (wrong !== undefined) return `expected NAME=VALUE, not ${wrong}`;
  for (const word of words) set(word.slice(0, word.indexOf('=')), word.slice(word.indexOf('=') + 1));
  return null;
}

/** Returns the ports of `80`, `53/udp` or `8000-8003`. */
function portsOf(text: string): readonly string[] {
  const [range = '', protocol = 'tcp'] = text.split('/');
  const [first = '', last = first] = range.split('-');
  const count = Number(last) - Number(first) + 1;
  if (!(count > 1)) return [`${first}/${protocol}`];
  return Array.from({ length: Math.min(count, 65_536) }, (_, index) => `${Number(first) + index}/${protocol}`);
}
