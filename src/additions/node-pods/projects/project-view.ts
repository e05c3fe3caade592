/**
 * A read-only view of a container's files, as far as they decide which program a command starts: its modules,
 * package.json and the bins of its packages. They come from the container's volumes and from the project of its image,
 * which is the folder on this machine that the option `images` maps it to.
 */
import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { utf8Text } from '../../../base/bytes.ts';
import type { ContainerProject, ProjectPlace } from '../../../kubernetes/ports/container-thread.ts';
import {
  asShellPath,
  foldersAround,
  isWithin,
  packageFolderOf,
  withoutAlias,
} from '../../../platform/nodejs/project-paths.ts';
import type { PackageManifest, ProjectView } from '../../containers/images/project-launch.ts';
import { imageFilesOf } from '../container/image-files.ts';
import { isOmitted, omittedPackageOf } from './omitted-paths.ts';

/** Returns the content of a file of the container, or null if there is none. */
export type ReadFile = (path: string) => string | null;

export interface Manifest extends PackageManifest {
  readonly main?: unknown;
  readonly bin?: string | Readonly<Record<string, string>>;
  readonly devDependencies?: object;
  readonly optionalDependencies?: object;
  readonly peerDependencies?: object;
  readonly workspaces?: readonly string[] | { readonly packages: readonly string[] };
}

const extensions = ['', '.js', '.json'];

/** `directory` is the working directory of a process. */
export function viewOf(project: ContainerProject, directory: string, given: ReadFile): ProjectView {
  const read = withDocuments(project, given);
  const { place, mounts, unbuilt, lacks, dialect } = project;
  const main = project.main === null ? null : realpathSync(fileURLToPath(project.main));
  const pathOf = (path: string): string => projectPathOf(place, directory, path);
  const packageAround: ProjectView['package'] = () => {
    for (const folder of foldersAround(resolve(place.folder, directory))) {
      const manifest = isOwn(pathOf(folder))
        ? manifestIn(pathOf(folder), read, pathOf(join(folder, 'package.json')))
        : null;
      if (manifest !== null) return { folder: asShellPath(folder), manifest };
    }
    return null;
  };
  const volumesAround = (path: string): readonly string[] => mounts.map(pathOf).filter((at) => isWithin(path, at));
  const isOwn = (path: string): boolean => isWithin(path, place.folder) || volumesAround(path).length > 0;
  const inProject = (path: string): string => (isWithin(path, place.folder) ? path : place.folder);
  const installedBin = (name: string): string | null =>
    binNamed(name, inProject(dirname(pathOf('package.json'))), main);
  return {
    main,
    unbuilt,
    lacks,
    programs: place.facts?.programs ?? null,
    folder: asShellPath(directory),
    hasShell: dialect !== null,
    nodeVersion: process.version,
    readsArguments: () => /\b(?:container|args|argv|parseArgs)\b/.test(readIfFile(main ?? '') ?? ''),
    moduleInProject: (path) => moduleAt(join(place.folder, path), read),
    moduleAt: (path) =>
      extensions.map((each) => pathOf(path + each)).find((file) => read(file) !== null) ?? moduleAt(pathOf(path), read),
    originOf(name) {
      const path = pathOf(name);
      if (documentAt(project, path) !== undefined) return 'project';
      if (!isOwn(path) || read(path) === null) return null;
      const isOfProject = isWithin(path, place.folder) && !volumesAround(path).some((at) => isWithin(at, place.folder));
      return isOfProject ? 'project' : 'volume';
    },
    binNamed(name) {
      const file = installedBin(name);
      return file === null || omittedPackageOf(file, place) !== null ? null : file;
    },
    omittedPackageOf: (bin) => omittedPackageOf(installedBin(bin) ?? '', place),
    firstLineOf: (file) =>
      byteOrderMarkOf(file) + ((read(file) ?? readIfFile(file))?.split('\n', 1)[0] ?? '').replace(/^\uFEFF/, ''),
    imageFileOf: (file) => imageFileOf(place, pathOf(file)),
    package: packageAround,
  };
}

/** Returns the content of a file that the Dockerfile itself has, such as a here-document. */
export function documentAt({ place, mounts }: ContainerProject, path: string): string | undefined {
  const files = imageFilesOf(place);
  const isNamed = files?.named.some((file) => file.path === path) === true;
  return isNamed ? files.additions(mounts).find((file) => file.path === path)?.text : undefined;
}

export function withDocuments(project: ContainerProject, read: ReadFile): ReadFile {
  return (path) => documentAt(project, path) ?? read(path);
}

/** A file that is copied to several places has a known mode only if they agree. */
function imageFileOf(place: ProjectPlace, path: string): ReturnType<ProjectView['imageFileOf']> {
  const files = imageFilesOf(place);
  const entries = files?.imagePathsOf(path).flatMap((each) => files.entryAt(each) ?? []) ?? [];
  const isKnown =
    entries.length > 0 && entries.every((each) => each.origin !== 'build' && each.doubtedAt === undefined);
  const [mode = null, ...others] = new Set(entries.map((each) => each.mode));
  return {
    mode: isKnown && others.length === 0 ? mode : null,
    isConverted: entries.some((each) => each.hasNewLineEnds === true),
  };
}

/** Returns a path of a process without the alias, as `ReadFile` takes it. */
export function projectPathOf(place: ProjectPlace, directory: string, path: string): string {
  return withoutAlias(resolve(place.folder, directory, path), place);
}

/** Returns a function that finds such a path on the machine, where each volume has its own folder, or else ''. */
export function machinePathsOf(
  place: ProjectPlace,
  mounts: readonly { readonly containerPath: string; readonly source: string }[],
): (path: string) => string {
  const volumes = mounts
    .map(({ containerPath, source }) => ({ at: withoutAlias(resolve(containerPath), place), source }))
    .toSorted((left, right) => right.at.length - left.at.length);
  return (path) => {
    const isOfProject = (at: string): boolean => isWithin(path, place.folder) && isWithin(place.folder, at);
    const volume = volumes.find(({ at }) => isWithin(path, at) && !(isOfProject(at) && existsSync(path)));
    if (volume !== undefined) return volume.source + path.slice(volume.at.length);
    return isOmitted(path, place) ? '' : path;
  };
}

/** A `ReadFile` may drop it. */
function byteOrderMarkOf(path: string): string {
  const isThere = existsSync(path) && statSync(path).isFile();
  return isThere && readFileSync(path, 'utf8').startsWith('\uFEFF') ? '\uFEFF' : '';
}

export function readIfFile(path: string): string | null {
  return existsSync(path) && statSync(path).isFile() ? utf8Text(readFileSync(path)) : null;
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
function binNamed(name: string, project: string, main: string | null): string | null {
  const own = manifestIn(project, readIfFile);
  const names = [name, ...Object.keys({ ...own?.dependencies, ...own?.devDependencies })];
  const installed = foldersAround(project).map((folder) => join(folder, 'node_modules'));
  const packages = installed.filter(existsSync).flatMap((folder) => names.map((each) => join(folder, each)));
  for (const folder of [(main && packageFolderOf(dirname(main))) ?? project, ...packages]) {
    const { bin = {}, name: owner } = manifestIn(folder, readIfFile) ?? {};
    const bins = typeof bin === 'string' ? { [String(owner).replace(/^.*\//, '')]: bin } : bin;
    const file = Object.hasOwn(bins, name) ? join(folder, String(bins[name])) : '';
    if (existsSync(file)) return realpathSync(file);
  }
  const link = installed.map((folder) => join(folder, '.bin', name)).find((path) => readIfFile(path) !== null);
  return link === undefined ? null : realpathSync(link);
}

export function manifestIn(folder: string, read: ReadFile, path = join(folder, 'package.json')): Manifest | null {
  try {
    return JSON.parse(read(path) ?? 'null');
  } catch (cause) {
    throw new Error(`${path} is not valid JSON: ${(cause as Error).message}`, { cause });
  }
}
