/**
 * Decides what the commands of a mapped image start under the runtime `worker`. A mapped image is an image name that
 * the option `images` maps to a local Node.js project, which then runs as if it had been built on an image of Node.js.
 * If the name is mapped to a file, that file is the default command.
 */
import type { ModuleProgram } from '../../../kubernetes/ports/container-thread.ts';
import type { ImagePrograms } from '../../../kubernetes/ports/image-facts.ts';
import { serverClients } from '../../../kubernetes/ports/server-catalog.ts';
import { folderName, joinPath } from '../../shell/interpreter/paths.ts';
import { type ExecFailure, interpreterOf } from '../../shell/interpreter/script-file.ts';
import { findTool } from '../../shell/interpreter/tools/index.ts';
import { baseName, imagePath, isNode, type LaunchRequest } from './launch.ts';
import { type Refusal, refused, splitNodeArguments } from './node-options.ts';

export interface PackageManifest {
  readonly name?: unknown;
  readonly version?: unknown;
  readonly packageManager?: unknown;
  readonly dependencies?: object;
  readonly scripts?: Readonly<Record<string, unknown>>;
}

/** The files of a container. Relative paths begin at the working directory of a process. */
export interface ProjectView {
  /** The path of the mapped file. Null if the image is mapped to a folder. */
  readonly main: string | null;
  /** The files that the Dockerfile copies, but the project lacks. */
  readonly unbuilt: readonly string[];
  /** The programs of the built-in shell that the image is known to lack. */
  readonly lacks: readonly string[];
  /** Null without a Dockerfile, or with an unknown base image. */
  readonly programs: ImagePrograms | null;
  /** The working directory. */
  readonly folder: string;
  readonly hasShell: boolean;
  /** Such as `v24.12.0`. */
  readonly nodeVersion: string;
  /** Whether the mapped file can read its command. */
  readsArguments(): boolean;
  /** Returns the file that `node PATH` runs in the folder of the project, or null. */
  moduleInProject(path: string): string | null;
  /** Returns the file that `node PATH` runs, or null. */
  moduleAt(path: string): string | null;
  /** Returns where the container has a file from, or null if it has none at that path. */
  originOf(path: string): 'project' | 'volume' | null;
  /** Returns the file of a package's bin, or null. */
  binNamed(name: string): string | null;
  /** Returns the package of a bin if the project has it, but the image does not. */
  omittedPackageOf(bin: string): string | null;
  /** Keeps a byte order mark and a carriage return. */
  firstLineOf(file: string): string;
  /**
   * Returns what the Dockerfile does to a file of the project. `mode` is null if it is not known, and `isConverted` is
   * true if a RUN removes its carriage returns.
   */
  imageFileOf(file: string): { readonly mode: number | null; readonly isConverted: boolean };
  /** Returns the package.json whose scripts npm runs, and its folder. */
  package(): { readonly folder: string; readonly manifest: PackageManifest } | null;
}

export type ProjectLaunch = {
  /** True if the entry point of the official image has started it, which is a shell script. */
  readonly isAfterShell?: boolean;
} & (
  | (ModuleProgram & { readonly args: readonly string[] })
  /** The shell runs it: a script, a tool, or a launcher such as npm. */
  | { readonly type: 'command'; readonly argv: readonly string[] }
);

/** What the name of a command leads to in the image. */
export type ProjectProgram =
  | ModuleProgram
  | { readonly type: 'script'; readonly argv: readonly string[]; readonly isOfVolume: boolean }
  | ExecFailure
  /** The built-in shell has this program, but the image does not. */
  | { readonly type: 'absent' }
  | Refusal;

/** Where a command is in the image. */
export interface Location {
  /** `file` is one of the project or of a volume. */
  readonly type: 'file' | 'bin' | 'builtIn';
  readonly path: string;
  /** The obstacle to report if it is not known that the image has it. */
  readonly doubt?: string;
}

type Found = Pick<ModuleProgram, 'path' | 'warning'>;

/** The programs that start others, and that the shell has in place of the real ones. */
export const launcherNames = [
  'node',
  'nodejs',
  'tsx',
  'npm',
  'npx',
  'yarn',
  'pnpm',
  'cross-env',
  'tini',
  'tini-static',
  'dumb-init',
  'gosu',
  'su-exec',
  'docker-entrypoint.sh',
] as const;

export const officialEntryPointPath = '/usr/local/bin/docker-entrypoint.sh';

/** The tools for the network that a container has in simulation, too. */
export const networkCommands = ['nc', 'netcat', 'wget', 'curl', 'nslookup', 'getent'] as const;

const modulePath = /\.[cm]?[jt]sx?$/;
const binPath = /(?:^|\/)node_modules\/\.bin\/[^/]+$/;
/** A real shell has these itself, so it does not search them. */
const ofShells = /^(?:echo|printf|test|\[|true|false|pwd|time)$/;
const shells = /^(?:ba|a|da)?sh$/;
/** Other programs that images often have. No module expects these as its first argument. */
const otherPrograms =
  /^(?:zsh|pnpx|corepack|bun|bunx|deno|ts-node|nodemon|pm2(?:-runtime)?|python[\d.]*|ruby|perl|php|java|nginx|psql|mysql|redis-cli|curl|wget|busybox)$/;
/** As an argument, each of these can also be a word for the module. */
const tools = /^(?:sleep|echo|true|false|cat|tail|ls|cp|mv|rm|mkdir|touch|chmod|chown|nc|git|make|go)$/;

/**
 * Plans the command of an image that is mapped to a file. `folders` is the value of PATH. A message names at most the
 * program and its file, because the other words can have the value of a Secret.
 */
export function planMappedLaunch(
  asked: LaunchRequest,
  main: string,
  view: ProjectView,
  folders: string,
): ProjectLaunch | Refusal {
  const args = [...asked.command, ...asked.args];
  const mapped: ProjectLaunch = { type: 'module', path: main, args, execArgv: [] };
  const [name] = args;
  if (name === undefined) return mapped;
  const passed = `so ${baseName(main)} runs with it as an argument`;
  if (asked.command.length > 0 && isPlainWord(name, view) && view.readsArguments())
    return { ...mapped, warning: `the command "${name}" is no bin of the project, ${passed}: move it to args` };
  if (asked.command.length > 0 || isCommandLine(args, view)) return planCommand(args, view, folders);
  const isProgram = name.endsWith('.sh') || (modulePath.test(name) ? view.moduleAt(name) : binOf(name, view)) !== null;
  const warning = `"${name}" is in args, ${passed}: to run it instead, move it to command`;
  return isProgram ? { ...mapped, warning } : mapped;
}

/** Plans the first process of a container or of an exec. A module that nothing else starts needs no shell. */
export function planCommand(argv: readonly string[], view: ProjectView, folders: string): ProjectLaunch | Refusal {
  const [name, ...args] = argv;
  if (name === undefined) return refused('the image names no program: add a CMD to its Dockerfile, or set command');
  const found = findProgram(name, view, folders);
  if (found?.type === 'refused') return found;
  if (locate(name, view, folders)?.doubt !== undefined || isUserSwitch(name)) return { type: 'command', argv };
  if (found?.type === 'absent') return refused(missingProgram(name, view, folders));
  if (found?.type === 'unexecutable') return refused(`Linux cannot execute "${name}": ${found.message}`);
  if (found?.type === 'module') return { ...found, args };
  if (!view.hasShell && (found !== null || shells.test(baseName(name))))
    return refused(`"${name}" needs a shell, which the base image lacks: use the exec form, such as ["server.js"]`);
  if (found !== null) return { type: 'command', argv };
  if (isNode(name)) return planNode(args, view);
  if (baseName(name) === 'docker-entrypoint.sh') return planAfterEntryPoint(args, view, folders);
  return isBuiltIn(name) ? { type: 'command', argv } : refused(missingProgram(name, view, folders));
}

function planAfterEntryPoint(args: readonly string[], view: ProjectView, folders: string): ProjectLaunch | Refusal {
  const argv = afterEntryPoint(args, view, folders);
  const found = findProgram(argv[0] ?? '', view, folders);
  if (found?.type === 'unexecutable' && found.error === 'ENOEXEC')
    return { type: 'command', argv: ['docker-entrypoint.sh', ...args] };
  const plan = planCommand(argv, view, folders);
  return plan.type === 'refused' ? plan : { isAfterShell: true, ...plan };
}

/**
 * The entry point of the official image runs its arguments, after `node` if the first is an option or no program. A
 * shell script without its execute bit would crash Node.js, so it is left to fail with a better message.
 */
export function afterEntryPoint(args: readonly string[], view: ProjectView, folders: string): readonly string[] {
  const [first = ''] = args;
  const file = first === '' ? null : view.moduleAt(first);
  const found = findProgram(first, view, folders);
  const isNoProgram = found?.type === 'absent' || (found?.type === 'unexecutable' && found.error === 'EACCES');
  const isModule = file !== null && !/^#!.*sh\b/.test(view.firstLineOf(file)) && !first.endsWith('.sh');
  const isForNode =
    found === null ? !isBuiltIn(first) && (isModule || modulePath.test(first)) : isNoProgram && isModule;
  return isForNode || first.startsWith('-') ? ['node', ...args] : args;
}

export function planNode(
  words: readonly string[],
  view: ProjectView,
): Exclude<ProjectLaunch, { type: 'command' }> | Refusal {
  const split = splitNodeArguments(words);
  if (split.type === 'refused') return split;
  const found = fileOf(split.path, view);
  if (found !== null) return { ...split, ...found };
  return refused(`cannot find module '${split.path}' in the container: ${buildAdvice(view)}`);
}

/** Finds a command as `execvp` does: at its path, or in the first folder of `folders` that has it. */
export function locate(name: string, view: ProjectView, folders: string): Location | null {
  const paths = name.includes('/') ? [name] : foldersIn(folders).map((folder) => joinPath(folder, name));
  const isThere = isBuiltIn(name) && !view.lacks.includes(baseName(name));
  for (const path of paths) {
    if (!binPath.test(path) && view.originOf(path) !== null) return { type: 'file', path };
    if (isThere && hasBuiltIn(joinPath(path.startsWith('/') ? '' : view.folder, path), view))
      return { type: 'builtIn', path };
  }
  if (isThere && ofShells.test(name)) return { type: 'builtIn', path: name };
  return isThere || !isBuiltIn(name) ? locateInstalled(name, paths, view) : null;
}

function foldersIn(path: string): readonly string[] {
  return (path || imagePath).split(':');
}

function hasBuiltIn(path: string, { programs }: ProjectView): boolean {
  if (programs === null)
    return path === officialEntryPointPath || (isTool(path) && /^(?:\/usr)?\/bin$/.test(folderName(path)));
  const { files, toolFolders, absent } = programs;
  return files.includes(path) || (isTool(path) && toolFolders.includes(folderName(path)) && !absent.includes(path));
}

/** Finds the bin of a package, or a program whose folder is not known. */
function locateInstalled(name: string, paths: readonly string[], view: ProjectView): Location | null {
  const { programs } = view;
  const base = baseName(name);
  const type = isBuiltIn(name) ? 'builtIn' : 'bin';
  const bin = binOf(base, view);
  const isDependency = type === 'builtIn' && Object.hasOwn(view.package()?.manifest.dependencies ?? {}, base);
  const link = paths.find((path) => binPath.test(path) || programs?.files.includes(path));
  if (link !== undefined && (bin !== null || isDependency)) return { type, path: link };
  // A program whose folder is not known is taken to be in the PATH of its image, which a pod or a script can replace.
  const usual = foldersIn(programs?.path ?? '');
  const fitting = paths.filter((path) =>
    name.includes('/') ? name.startsWith('/') : usual.includes(folderName(path)),
  );
  const path = fitting.find((each) => folderName(each) === '/usr/local/bin') ?? fitting[0];
  const isPossible = type === 'bin' ? bin !== null && !name.includes('/') : base !== baseName(officialEntryPointPath);
  if (path === undefined || !isPossible) return null;
  if (programs === null || programs.files.includes(`*/${base}`) || serverClients.includes(base)) return { type, path };
  const owner = /.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(bin?.replaceAll('\\', '/') ?? '')?.[1] ?? '.';
  if (bin !== null && programs.packages.includes(owner)) return { type, path };
  const doubt = `the image has "${name}" only if a step that is not modelled installs it: install it with a package manager, in a RUN of the last stage`;
  return programs.isComplete ? null : { type, path, doubt };
}

/** Returns whether a command is `gosu` or `su-exec`. An image that lacks it has an obstacle, but its service starts. */
export function isUserSwitch(name: string): boolean {
  return name === 'gosu' || name === 'su-exec';
}

/** Returns what a command runs. Returns null for a tool or a launcher, and for a name that is not known. */
export function findProgram(name: string, view: ProjectView, folders: string): ProjectProgram | null {
  const location = locate(name, view, folders);
  if (location?.type === 'builtIn') return null;
  const own = location?.type === 'file' ? location.path : undefined;
  const isPath = own !== undefined || name.includes('/') || modulePath.test(name);
  const found = isPath ? fileOf(own ?? name, view) : foundAt(location && binOf(name, view));
  if (location === null && isBuiltIn(name) && (found === null || view.main === null)) return { type: 'absent' };
  if (found === null) return null;
  const isOfVolume = view.originOf(own ?? '') === 'volume';
  // An installer makes each bin executable, and removes the carriage return from its first line.
  const isBin = own === undefined && (!isPath || binPath.test(name));
  const { mode, isConverted } = isBin || isOfVolume ? { mode: null, isConverted: isBin } : view.imageFileOf(found.path);
  // Linux neither searches the working directory nor adds an extension.
  if (own === undefined && mode !== null) return null;
  const line = view.firstLineOf(found.path).replace(isConverted ? /\r$/ : /$^/, '');
  if (mode === null && !line.includes('#!') && modulePath.test(found.path))
    return { type: 'module', execArgv: [], ...found };
  const program = programOf(name, found, line, mode === null || (mode & 0o111) !== 0, view, folders);
  // The shell checks a file of a volume when it runs it, because the file can change until then.
  if (isOfVolume && program.type !== 'module' && program.type !== 'refused')
    return { type: 'script', argv: [own ?? name], isOfVolume };
  return program.type === 'script' ? { ...program, argv: [...program.argv, own ?? found.path] } : program;
}

/** For a script, `argv` has only its interpreter. */
function programOf(
  name: string,
  found: Found,
  line: string,
  isExecutable: boolean,
  view: ProjectView,
  folders: string,
): ProjectProgram {
  const other = refused(
    `"${name}" is no program of Node.js or the shell: start the service without it, by setting command`,
  );
  if (line.includes('\0')) return other;
  const interpreter = interpreterOf(line, isExecutable);
  if (interpreter.type === 'unexecutable') return interpreter;
  const [program = '', argument] = interpreter.words;
  if (isBuiltIn(program) && locate(program, view, folders) === null)
    return { type: 'unexecutable', error: 'ENOENT', message: missingProgram(program, view, folders) };
  const node = baseName(program) === 'env' ? (argument ?? '') : argument === undefined ? program : '';
  const location = isNode(node) ? locate(node, view, folders) : null;
  const isPlain = location !== null && location.doubt === undefined;
  if (isPlain) return { type: 'module', execArgv: [], ...found };
  const isKnown = line.split(/[\s!]+/).some((word) => isNode(word) || shells.test(baseName(word)));
  return isKnown ? { type: 'script', argv: interpreter.words, isOfVolume: false } : other;
}

/** Says that a command does not exist, and what to do. `view` is null in an image without a project. */
export function missingProgram(name: string, view: ProjectView | null, folders = ''): string {
  if (view === null)
    return `"${name}" is no tool of the built-in shell: do without it, or list the container in notSimulated.containers`;
  const base = baseName(name);
  const isBare = !name.includes('/');
  const omitted = /^\w[\w.-]*$/.test(base) ? view.omittedPackageOf(base) : null;
  if (omitted !== null && (isBare || binPath.test(name)))
    return `"${name}" belongs to the package ${omitted}, which the image does not install: move it to dependencies`;
  const elsewhere = isBuiltIn(name) ? locate(base, view, view.programs?.path ?? '') : null;
  if (elsewhere?.type === 'builtIn' && elsewhere.doubt === undefined && (isBare || !name.endsWith('.sh'))) {
    const hint = folders.includes('$') ? ', because a manifest does not expand $PATH' : '';
    return isBare
      ? `"${name}" is not in PATH${hint}: add ${folderName(elsewhere.path)} to it`
      : `the image has no ${name}: write ${elsewhere.path}`;
  }
  if (isBare && (binOf(name, view) ?? (modulePath.test(name) ? view.moduleAt(name) : null)) !== null)
    return `"${name}" is not in the PATH of the image: start it with ${modulePath.test(name) ? 'node' : 'npx, or add node_modules/.bin to PATH'}`;
  if (/^(?:tsx|cross-env)$/.test(base))
    return `"${name}" is not in the PATH of the image: add its package to dependencies, and start it with npx or a script`;
  if (isBuiltIn(name) && (isBare || !name.endsWith('.sh')))
    return `the base image has no "${base}": add it in the Dockerfile, or do without it`;
  if (/\s/.test(name)) return 'the name of the program has a space: give each argument a string of its own';
  if (name.includes('/') || modulePath.test(name)) return `"${name}" is no file of the container: ${buildAdvice(view)}`;
  return `"${name}" is no bin of the project, and no tool of the built-in shell: install its package in the project, or set a command that does without it`;
}

/** Returns whether the shell has a tool of this name in every image. */
export function isTool(name: string): boolean {
  const names: readonly string[] = [...networkCommands, ...serverClients];
  return names.includes(baseName(name)) || findTool({ tool: () => undefined }, baseName(name)) !== undefined;
}

function isBuiltIn(name: string): boolean {
  return isTool(name) || (launcherNames as readonly string[]).includes(baseName(name));
}

function buildAdvice({ unbuilt, main }: ProjectView): string {
  const copies = main === null ? ', the COPY steps and .dockerignore' : '';
  if (unbuilt.length === 0) return `check the path${copies}, or build the project`;
  return `the project lacks ${unbuilt.join(', ')}, and the RUN steps of its Dockerfile are not executed, so install and build it first`;
}

function binOf(name: string, view: ProjectView): string | null {
  return /^\w[\w.-]{0,99}$/.test(name) ? view.binNamed(name) : null;
}

/** Returns whether a command names no program or file, so that it can be an argument of the mapped file. */
function isPlainWord(name: string, view: ProjectView): boolean {
  const isKnown = isNode(name) || name === 'env' || startsPrograms(name) || tools.test(name);
  return !isKnown && !/\/|\.sh$/.test(name) && !modulePath.test(name) && binOf(name, view) === null;
}

function startsPrograms(name: string): boolean {
  return (launcherNames as readonly string[]).includes(name) || shells.test(name) || otherPrograms.test(name);
}

/** The entry point of the official image runs its arguments. All others belong to the mapped file. */
function isCommandLine([name = '', ...rest]: readonly string[], view: ProjectView): boolean {
  const program = name.replace(/^(?:\/usr(?:\/local)?)?\/bin\//, '');
  if (!isNode(program)) return startsPrograms(program) && rest.length > 0;
  return rest.some((word) => /^-e$|\//.test(word) || modulePath.test(word) || view.moduleAt(word));
}

function fileOf(path: string, view: ProjectView): Found | null {
  // Windows and pnpm have scripts of their own in `.bin`.
  if (binPath.test(path)) return foundAt(view.binNamed(baseName(path)));
  return foundAt(view.moduleAt(path)) ?? (view.main === null ? null : substituteFor(path, view.main, view));
}

function foundAt(path: string | null): Found | null {
  return path === null ? null : { path };
}

/** The Dockerfile, which is not read for a mapped file, can have copied the project to any folder, and compiled it. */
function substituteFor(missing: string, main: string, view: ProjectView): Found | null {
  const names = missing.startsWith('/') ? missing.split('/').slice(2) : [];
  const copied = names.map((_, index) => view.moduleInProject(names.slice(index).join('/'))).find(Boolean);
  const stemOf = (file: string): string => file.replace(/^.*[/\\]/, '').replace(modulePath, '');
  const path = copied ?? (stemOf(missing) === stemOf(main) ? main : null);
  const remedy = copied ? 'set workingDir to the WORKDIR of the image' : 'build it, or name that file in command';
  return path === null ? null : { path, warning: `the container has no ${missing}, so ${path} runs: ${remedy}` };
}
