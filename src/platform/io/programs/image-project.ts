/** The project of a mapped image on the machine, and the program that a container starts in it. */
import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { parseEnv } from 'node:util';
import type { ProjectPlace, SigtermEffect } from '../../../kubernetes/ports/container-thread.ts';
import type { ProgramSpec } from '../../../kubernetes/ports/programs-port.ts';
import { type NodeOptions, nodeOptionsOf, type Variables } from '../../../node/images/node-options.ts';
import { type PackageManifest, type ProjectView, planProjectLaunch } from '../../../node/images/project-launch.ts';
import { sigtermEffectOf } from '../../../node/images/sigterm.ts';
import { foldersAround, isWithin, packageFolderOf, withoutAlias } from '../../nodejs/project-paths.ts';
import { environmentOf, imagePath } from './environment.ts';

export interface ProjectStart extends Omit<NodeOptions, 'type'> {
  /** The URL of the main module, as the container sees it. */
  readonly url: string;
  /** True if that is the mapped file, whose default export can be a function for the container. */
  readonly isMapped: boolean;
  readonly args: readonly string[];
  readonly execArgv: readonly string[];
  readonly sigterm: SigtermEffect;
}

/** Returns the content of a file of the container, or null if there is none. */
export type ReadFile = (path: string) => string | null;

interface Manifest extends PackageManifest {
  readonly main?: unknown;
  readonly bin?: string | Readonly<Record<string, string>>;
  readonly dependencies?: object;
  readonly devDependencies?: object;
}

/** An image never has its project in one of these. */
const systemFolders = /^\/(?:tmp|etc|dev|proc|root|home|usr|var|var\/tmp|run)?\/?$/;
const extensions = ['', '.js', '.json'];
const warned = new Set<string>();

/** Finds the project of a mapped file, and where a container sees it. `mounts` has the paths of its volumes. */
export function placeProject(url: string, spec: ProgramSpec, mounts: readonly string[]): ProjectPlace {
  const file = fileURLToPath(url);
  // The bin of an installed package runs in the project that has installed it.
  const [, installer] = /^(.*?[/\\])node_modules[/\\]/.exec(file) ?? [];
  const start = installer === undefined ? dirname(realpathSync(file)) : realpathSync(installer);
  const folder = installer === undefined ? (packageFolderOf(start) ?? start) : start;
  const realOf = (path: string): string => (existsSync(path) ? realpathSync(path) : path);
  const isFree = (path: string): boolean =>
    !mounts.some((mount) => isWithin(path, resolve(mount))) &&
    !isWithin(folder, realOf(path)) &&
    !isWithin(realOf(path), folder) &&
    !(existsSync(path) && isWithin(path, tmpdir())) &&
    !systemFolders.test(path.replace(/^\w:/, '').replaceAll(sep, '/'));
  const named = copiesIn(spec, folder).filter(isFree);
  if (spec.workingDirectory === '') {
    const alias = named.find((path) => basename(path) === 'app') ?? null;
    return { folder, alias, workingDirectory: folder, formerDirectory: process.cwd() };
  }
  const asked = resolve('/', spec.workingDirectory);
  const alias = named.find((path) => isWithin(asked, path)) ?? (isFree(asked) ? asked : null);
  const workingDirectory = isWithin(realOf(asked), folder) ? realOf(asked) : asked;
  return { folder, alias, workingDirectory, formerDirectory: null };
}

/** Returns the folders in which the command can expect the project, such as /app for `node /app/server.js`. */
function copiesIn({ command, args }: ProgramSpec, project: string): readonly string[] {
  const words = [...command, ...args].flatMap((word) => word.split(/\s+/));
  const files = words
    .filter((word) => /^\/.*\.[cm]?[jt]s$/.test(word) && !existsSync(word))
    .map((word) => resolve(word));
  return files.flatMap((file) =>
    foldersAround(dirname(file)).filter((folder) => existsSync(join(project, relative(folder, file)))),
  );
}

/** Finds what a container runs. Throws an error with a message for users. */
export function startOfProject(url: string, place: ProjectPlace, spec: ProgramSpec, read: ReadFile): ProjectStart {
  const main = realpathSync(fileURLToPath(url));
  const pathOf = (path: string): string => withoutAlias(resolve(place.workingDirectory, path), place);
  const view: ProjectView = {
    main,
    readsArguments: () => /\b(?:container|args|argv|parseArgs)\b/.test(readIfFile(main) ?? ''),
    moduleInProject: (path) => moduleAt(join(place.folder, path), read),
    moduleAt: (path) => moduleAt(pathOf(path), read),
    binNamed: (name) => binNamed(name, place.folder, main),
    firstLineOf: (file) => (read(file) ?? readIfFile(file))?.split('\n', 1)[0] ?? '',
    manifest: () =>
      foldersAround(pathOf('.'))
        .map((folder) => manifestIn(folder, read))
        .find((manifest) => manifest !== null) ?? null,
  };
  const launch = planProjectLaunch(spec, environmentOf(spec, imagePath, '/root'), view);
  if (launch.type === 'refused') throw new Error(`cannot run the command: ${launch.message}`);
  if (launch.warning !== undefined) warnOnce(launch.warning);
  const { path, args, execArgv } = launch;
  const options = checkedOptions(execArgv, launch.env, (file) => read(pathOf(file)));
  const isMapped = path === main;
  const sigterm = sigtermEffectOf(launch.ancestors, spec.sharesProcesses === true);
  return { url: isMapped ? url : pathToFileURL(path).href, isMapped, args, execArgv, sigterm, ...options };
}

/** Reads the options of Node.js. Throws an error with a message for users. */
export function checkedOptions(execArgv: readonly string[], env: Variables, read: ReadFile): NodeOptions {
  const options = nodeOptionsOf(execArgv, env, (path) => {
    const text = read(path);
    return text === null ? null : (parseEnv(text) as Variables);
  });
  if (options.type === 'refused') throw new Error(options.message);
  // An image can have another version of Node.js, whose experiments this one does not know.
  const isKnown = (flag: string): boolean => flag === '--expose-gc' || process.allowedNodeEnvironmentFlags.has(flag);
  const unknown = options.flags.find((flag) => !isKnown(flag) && !/^--(?:no-)?experimental-/.test(flag));
  if (unknown !== undefined)
    throw new Error(`the option ${unknown.split('=')[0]} of Node.js is not supported in a container: remove it`);
  for (const name of options.ignored)
    warnOnce(`a container ignores the option ${name} of Node.js: if it needs that, give it to the cluster's process`);
  return { ...options, flags: options.flags.filter(isKnown) };
}

/** Warns the user. The log of the container stays that of its program. */
export function warnOnce(message: string): void {
  if (!warned.has(message)) process.emitWarning(message, 'ThreemasterWarning');
  warned.add(message);
}

export function readIfFile(path: string): string | null {
  return existsSync(path) && statSync(path).isFile() ? readFileSync(path, 'utf8') : null;
}

/** Returns the file that Node.js runs for a path, or null. */
export function moduleAt(path: string, read: ReadFile): string | null {
  const first = (...stems: readonly string[]): string | undefined =>
    stems.flatMap((stem) => extensions.map((each) => stem + each)).find((file) => read(file) !== null);
  const inFolder = (): string | undefined => {
    const main = manifestIn(path, read)?.main;
    return first(
      ...(typeof main === 'string' ? [join(path, main), join(path, main, 'index')] : []),
      join(path, 'index'),
    );
  };
  return first(path) ?? inFolder() ?? null;
}

/** Looks at the packages before `.bin`, which has links only with some installers. */
function binNamed(name: string, project: string, main: string): string | null {
  const own = manifestIn(project, readIfFile);
  const names = [name, ...Object.keys({ ...own?.dependencies, ...own?.devDependencies })];
  const installed = foldersAround(project).map((folder) => join(folder, 'node_modules'));
  const packages = installed.filter(existsSync).flatMap((folder) => names.map((each) => join(folder, each)));
  for (const folder of [packageFolderOf(dirname(main)) ?? project, ...packages]) {
    const { bin = {}, name: owner } = manifestIn(folder, readIfFile) ?? {};
    const bins = typeof bin === 'string' ? { [String(owner).replace(/^.*\//, '')]: bin } : bin;
    const file = Object.hasOwn(bins, name) ? join(folder, String(bins[name])) : '';
    if (existsSync(file)) return realpathSync(file);
  }
  const link = installed.map((folder) => join(folder, '.bin', name)).find((path) => readIfFile(path) !== null);
  return link === undefined ? null : realpathSync(link);
}

function manifestIn(folder: string, read: ReadFile): Manifest | null {
  const path = join(folder, 'package.json');
  try {
    return JSON.parse(read(path)?.replace(/^\uFEFF/, '') ?? 'null');
  } catch (cause) {
    throw new Error(`${path} is not valid JSON: ${(cause as Error).message}`, { cause });
  }
}
