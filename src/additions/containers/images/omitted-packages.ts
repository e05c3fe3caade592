/**
 * Decides which packages of its project the image of a Dockerfile has, by following the commands of the package
 * managers, and each `node_modules` that is copied or moved.
 */
import { absoluteIn, baseName, folderName, joinPath } from '../../shell/interpreter/paths.ts';
import { matchesPattern } from '../../shell/interpreter/pattern.ts';
import type { CopyStep } from './build-plan.ts';
import type { DockerfileImage, DockerfileStage } from './dockerfile-image.ts';
import { type IgnoreRules, ignoreRules } from './dockerignore.ts';
import { isWithin } from './image-entries.ts';
import {
  isInstall,
  type ManagerCommand,
  managerCommandOf,
  omitsDevelopment,
  withoutVersion,
} from './package-installs.ts';
import { settingsIn, settingsOfVariables } from './package-request.ts';
import { commandsOf, commandsOfRun, type KnownWord, type ListedCommand } from './run-commands.ts';

/** Each amount includes those before it. */
export const amounts = { none: 0, production: 1, all: 2 } as const;

/** What a folder of packages has. If the two amounts differ, the step at `line` has left that open. */
interface Installation {
  readonly least: number;
  readonly most: number;
  readonly line: number;
}

export interface ImagePackages extends Installation {
  /** The packages that it gets by their names. */
  readonly named: readonly string[];
  /** The line at which each package is installed globally, which makes only its bins available. */
  readonly global: ReadonlyMap<string, number>;
}

/** Paths begin with a slash, which stands for the build context. */
export interface PackageContext {
  readonly dockerignore: string;
  /** The folders with a package.json that are known, such as the members of a workspace. */
  readonly projects: readonly string[];
  read(source: string): string | null;
  exists(source: string): boolean;
}

interface Shell {
  /** Null if it is not known. */
  folder: string | null;
  readonly line: number;
  readonly isCertain: boolean;
  /** The scripts that are running, so that one which calls itself ends. */
  readonly scripts: readonly string[];
}

const modules = 'node_modules';
const wrappers = /^(?:env|cross-env|corepack|npx|sudo|exec|time|command)$/;
const singlePackage = /(?:^|\/)node_modules\/((?:@[^/]+\/)?[\w.-]+)/;

export function packagesOf(image: DockerfileImage, context: PackageContext): ImagePackages {
  const build = new Build(image, context);
  const stage = build.stage(image);
  const all = [...stage.installations].filter(([path]) => baseName(path) === modules);
  const near = all.filter(([path]) => isWithin(image.config.workingDirectory || '/', folderName(path)));
  const found = (near.length > 0 ? near : all).map(([, installation]) => installation);
  const kept = context.dockerignore.split('\n').filter((line) => line.startsWith('!'));
  const named = [...build.named, ...kept.flatMap((line) => singlePackage.exec(line.slice(1))?.[1] ?? [])];
  return { named, global: stage.global, ...(found.length > 0 ? found.reduce(together) : stage.unexplained()) };
}

function exactly(amount: number, line: number): Installation {
  return { least: amount, most: amount, line };
}

function anything(line: number): Installation {
  return { least: amounts.none, most: amounts.all, line };
}

function together(one: Installation, other: Installation): Installation {
  const { line } = one.most > other.most ? one : other;
  return { least: Math.max(one.least, other.least), most: Math.max(one.most, other.most), line };
}

function either(one: Installation, other: Installation): Installation {
  return { least: Math.min(one.least, other.least), most: Math.max(one.most, other.most), line: other.line };
}

class Build {
  readonly named = new Set<string>();
  readonly context: PackageContext;
  readonly rules: IgnoreRules;
  readonly #image: DockerfileImage;
  readonly #known = new Map<DockerfileStage, Stage>();

  constructor(image: DockerfileImage, context: PackageContext) {
    this.#image = image;
    this.context = context;
    this.rules = ignoreRules(context.dockerignore);
  }

  stage(read: DockerfileStage): Stage {
    const stage = this.#known.get(read) ?? new Stage(this, read);
    this.#known.set(read, stage);
    return stage;
  }

  /** Returns null for the build context and for another image. */
  originOf({ from }: CopyStep): Stage | null {
    const read = from?.type === 'stage' ? this.#image.stages[from.stage] : null;
    return read ? this.stage(read) : null;
  }

  /** Returns the folders of packages that a COPY of `source` can take from the build context. */
  installedAround(source: string): readonly string[] {
    const folders = [source, folderName(source), ...this.context.projects].map((each) => joinPath(each, modules));
    return folders.filter((path) => this.context.exists(path) && !this.rules.isIgnored(`${path.slice(1)}/any/file`));
  }
}

class Stage {
  /** By the path of each folder of packages, which can have another name for a while. */
  readonly installations = new Map<string, Installation>();
  readonly global = new Map<string, number>();
  readonly #build: Build;
  readonly #read: DockerfileStage;
  readonly #copies: CopyStep[] = [];
  /** What `config set` has set, and the chosen major version, for each package manager. */
  readonly #settings = new Map<string, ReadonlyMap<string, string>>();
  readonly #versions = new Map<string, number>();

  constructor(build: Build, read: DockerfileStage) {
    this.#build = build;
    this.#read = read;
    for (const step of read.steps) {
      if (step.type === 'copy') this.#copy(step);
      if (step.type !== 'run') continue;
      this.#run(commandsOfRun(step), {
        folder: step.workingDirectory || '/',
        line: step.line,
        isCertain: true,
        scripts: [],
      });
    }
  }

  /** Returns what the stage has if no install was found: a step or a base that is not modelled can have made one. */
  unexplained(): Installation {
    const { changes, isKnown, base, steps } = this.#read;
    const lines = [
      ...(isKnown ? [] : [base.line]),
      ...changes.filter(({ type }) => type === 'unknown' || type === 'build').map(({ line }) => line),
      // Whether `cp node_modules out` renames the folder depends on whether `out` exists.
      ...Array.from(this.installations.values(), ({ line }) => line),
      ...steps.flatMap((step) => (step.type === 'copy' && this.#mayBringPackages(step) ? step.line : [])),
    ];
    return lines.length === 0 ? exactly(amounts.none, base.line) : anything(Math.max(...lines));
  }

  /** Returns the content of a file that a COPY has brought from the build context, or null. */
  textAt(path: string): string | null {
    const { context, rules } = this.#build;
    for (const step of this.#copies.toReversed()) {
      if (!isWithin(path, joinPath(step.destination)) || step.from?.type === 'image') continue;
      const rest = joinPath('/', path.slice(joinPath(step.destination).length));
      const candidates = step.sources.flatMap((each) => {
        const source = joinPath('/', each);
        const isNamed = matchesPattern(rest.slice(1), baseName(source));
        return [joinPath(source, rest), ...(isNamed ? [joinPath(folderName(source), rest)] : [])];
      });
      const origin = this.#build.originOf(step);
      for (const source of candidates) {
        const text = origin ? origin.textAt(source) : rules.isIgnored(source.slice(1)) ? null : context.read(source);
        if (text !== null) return text;
      }
    }
    return null;
  }

  #mayBringPackages(step: CopyStep): boolean {
    if (step.from?.type === 'image' || step.sources.some((source) => step.unpacks && /\.t(?:ar|gz)\b/.test(source)))
      return true;
    const origin = this.#build.originOf(step);
    const isFolder = step.sources.some((source) => !/[^/]\.\w+\*?$/.test(source));
    if (origin === null || !isFolder) return false;
    const isUnexplained = origin.installations.size === 0 && origin.unexplained().most > amounts.none;
    return isUnexplained || origin.#read.changes.some(({ type }) => type === 'unknown');
  }

  #copy(step: CopyStep): void {
    const { from, destination, line, keepsParents = false } = step;
    this.#copies.push(step);
    for (const source of step.sources.map((each) => joinPath('/', each))) {
      const [, single] = singlePackage.exec(source) ?? [];
      if (single !== undefined) this.#build.named.add(single);
      const theirs =
        from === null
          ? this.#build.installedAround(source).map((path) => [path, exactly(amounts.all, line)] as const)
          : (this.#build.originOf(step)?.offered(source) ?? []);
      const target = keepsParents ? joinPath(destination, source) : joinPath(destination);
      const isBrought = this.#bring(theirs, source, target);
      if (!isBrought && from !== null && baseName(target) === modules) this.#add(target, anything(line));
    }
  }

  /** Includes the packages that a build puts into its output, as Next.js does, if the project has that output. */
  offered(source: string): readonly (readonly [string, Installation])[] {
    const isInOutput = [...this.installations.keys()]
      .map(folderName)
      .filter((folder) => folder !== source && isWithin(source, folder))
      .some((folder) => this.#build.context.exists(joinPath('/', source.slice(folder.length), modules)));
    const inOutput = [joinPath(source, modules), exactly(amounts.all, 0)] as const;
    return isInOutput && !this.installations.has(inOutput[0]) ? [inOutput] : [...this.installations];
  }

  /** Returns whether `source` has any packages. */
  #bring(theirs: readonly (readonly [string, Installation])[], source: string, target: string): boolean {
    const folder = source.replace(/(?<=.)\/\*+$|\*+$/, '');
    const brought = theirs.filter(([path]) => isWithin(path, folder));
    for (const [path, installation] of brought) this.#add(joinPath(target, path.slice(folder.length)), installation);
    return brought.length > 0;
  }

  /** A copy adds to the packages that are there. */
  #add(path: string, installation: Installation): void {
    this.installations.set(path, together(this.installations.get(path) ?? installation, installation));
  }

  #run(commands: readonly ListedCommand[], shell: Shell): void {
    const outer: Shell['folder'][] = [];
    for (const listed of commands) {
      if (listed.scope === 'enter') outer.push(shell.folder);
      if (listed.scope === 'leave') shell.folder = outer.pop() ?? null;
      const command = unwrapped(listed);
      const [program, first] = command.words;
      if (program === 'cd') shell.folder = pathIn(shell, first ?? null);
      const isCertain = shell.isCertain && command.isCertain && command.mayBeSkipped !== true;
      if (program !== undefined) this.#follow(command, { ...shell, isCertain });
    }
  }

  #follow(command: ListedCommand, shell: Shell): void {
    const { words, outputs } = command;
    const [program, ...args] = words;
    const operands = args.filter((word) => !word?.startsWith('-'));
    for (const word of words) this.#noteVersion(word ?? '');
    const ofManager = managerCommandOf(words);
    if (ofManager !== null) this.#manage(ofManager, command, shell);
    else if (/^(?:cp|mv|ln|rm)$/.test(program ?? '')) this.#changeFiles(program ?? '', operands, shell);
    else if (program === 'echo' && outputs.some(({ path }) => baseName(path ?? '') === '.npmrc'))
      this.#configure('npm', args.join(' '));
    else {
      const file = /^(?:(?:ba|a|da)?sh|source|\.)$/.test(baseName(program ?? '')) ? operands[0] : program;
      const path = pathIn(shell, file ?? null);
      const text = path === null ? null : this.textAt(path);
      if (text !== null && /^(?!#!)|^#!.*\b(?:ba|a|da)?sh\b/.test(text)) this.#script(text, command, shell);
    }
  }

  #script(text: string, { variables }: ListedCommand, shell: Shell): void {
    if (shell.scripts.includes(text)) return;
    const commands = commandsOf(['sh', '-c', text], new Map(variables));
    this.#run(commands, { ...shell, scripts: [...shell.scripts, text] });
  }

  #changeFiles(program: string, operands: readonly KnownWord[], shell: Shell): void {
    const paths = operands.flatMap((each) => pathIn(shell, each) ?? []);
    const target = program === 'rm' ? undefined : paths.pop();
    const isFolder = paths.length > 1 || /(?:^|\/)\.{0,2}$/.test(operands.at(-1) ?? '');
    for (const source of paths) {
      const theirs = [...this.installations].filter(([path]) => isWithin(path, source.replace(/\/\*$/, '')));
      for (const [path, installation] of program === 'rm' || program === 'mv' ? theirs : [])
        if (shell.isCertain) this.installations.delete(path);
        else this.installations.set(path, either(installation, exactly(amounts.none, shell.line)));
      if (target === undefined) continue;
      const isContent = operands.some((each) => /\/[.*]$/.test(each ?? ''));
      const exists = isFolder || target === shell.folder || this.#hasFolder(target);
      const path = exists && !isContent ? joinPath(target, baseName(source)) : target;
      // A RUN can mount the packages of another stage.
      if (!this.#bring(theirs, source, path) && baseName(path) === modules) this.#add(path, anything(shell.line));
    }
  }

  #hasFolder(path: string): boolean {
    const made = this.#read.changes.filter((change) => change.type === 'folder');
    return baseName(path) !== modules && made.some((change) => isWithin(change.path, path));
  }

  #noteVersion(word: string): void {
    const [, manager, version] = /^(pnpm|yarn)@(?:latest-|[\^~v])?(\d+|stable|berry)/.exec(word) ?? [];
    if (manager !== undefined) this.#versions.set(manager, Number(version) || 4);
  }

  #configure(manager: string, line: string): void {
    this.#settings.set(manager, new Map([...(this.#settings.get(manager) ?? []), ...settingsIn(line, {})]));
  }

  #manage(command: ManagerCommand, listed: ListedCommand, shell: Shell): void {
    const { manager, verb, operands, options } = command;
    const [first = '', ...rest] = operands;
    const folder = pathIn(shell, options.get('prefix')?.[0] ?? '.');
    if (isInstall(command)) this.#install(command, listed, { ...shell, folder });
    else if (verb === 'config' && first === 'set') this.#configure(manager, rest.join('='));
    else if (verb === 'set' && first === 'version') this.#noteVersion(`${manager}@${rest[0]}`);
    else if (verb === 'set') this.#configure(manager, operands.join('='));
    else {
      const name = /^run(?:-script)?$/.test(verb) ? first : verb;
      const { scripts } = this.#manifestIn(folder);
      for (const text of [`pre${name}`, name, `post${name}`].map((each) => scripts?.[each]))
        if (typeof text === 'string') this.#script(text, listed, { ...shell, folder });
    }
  }

  /** A RUN can mount the package.json, which is then most likely that of the build context. */
  #manifestIn(folder: string | null): {
    readonly scripts?: Record<string, unknown>;
    readonly packageManager?: unknown;
  } {
    const text = this.textAt(joinPath(folder ?? '/', 'package.json')) ?? this.#build.context.read('/package.json');
    try {
      return JSON.parse(text ?? '{}') ?? {};
    } catch {
      // The start of the container reports that.
      return {};
    }
  }

  #install(command: ManagerCommand, { variables }: ListedCommand, shell: Shell): void {
    const { manager, verb, operands } = command;
    const { line } = shell;
    const names = /^(?:deploy|focus)$/.test(verb) ? [] : operands.map(withoutVersion);
    for (const name of names)
      if (command.isGlobal) this.global.set(name, line);
      else this.#build.named.add(name);
    if (command.isGlobal) return;
    const folder = shell.folder ?? this.#read.config.workingDirectory;
    const fileText = (name: string): string | null => this.textAt(joinPath('/', folder, name));
    const env = Object.fromEntries([...variables].map(([name, value]) => [name, value ?? '']));
    const settings = new Map([
      ...(this.#settings.get(manager) ?? []),
      ...settingsIn(fileText('.npmrc') ?? '', env),
      ...settingsOfVariables(env, manager === 'yarn' ? 'yarn_' : 'npm_config_'),
    ]);
    this.#noteVersion(fileText('.yarnrc.yml') === null ? '' : 'yarn@berry');
    this.#noteVersion(String(this.#manifestIn(folder).packageManager));
    const nodeEnv = variables.has('NODE_ENV') ? (variables.get('NODE_ENV') ?? null) : '';
    const omits = omitsDevelopment(command, { nodeEnv, settings, version: this.#versions.get(manager) });
    if (verb === 'prune' && omits === false) return;
    const least = omits === false ? amounts.all : amounts.production;
    const made = { least, most: omits === true ? least : amounts.all, line };
    const path = joinPath('/', (verb === 'deploy' ? pathIn(shell, operands[0] ?? null) : null) ?? folder, modules);
    // If only branches install, one of them is taken, as in a choice between package managers.
    const before = shell.isCertain && shell.folder !== null ? undefined : this.installations.get(path);
    this.installations.set(path, either(before ?? made, made));
  }
}

/** Returns the command that a program such as `env` or `npx` runs. */
function unwrapped(command: ListedCommand): ListedCommand {
  const [program, ...args] = command.words;
  if (!wrappers.test(baseName(program ?? ''))) return command;
  const start = args.findIndex((word) => !/^-|^\w+=/.test(word ?? ''));
  const assigned = args.slice(0, start).flatMap((word) => {
    const [, name, value = ''] = /^(\w+)=(.*)/s.exec(word ?? '') ?? [];
    return name === undefined ? [] : [[name, value] as const];
  });
  const words = start < 0 ? [] : args.slice(start);
  return unwrapped({ ...command, words, variables: new Map([...command.variables, ...assigned]) });
}

function pathIn({ folder }: Shell, path: KnownWord): string | null {
  return path === null ? null : absoluteIn(folder, path);
}
