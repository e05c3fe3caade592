/**
 * Decides at which path a `worker` container sees the project of its image, which is the folder on this machine around
 * the module that the option `images` names. The alias is the path, such as `/app`, at which the container expects that
 * folder.
 */
import { existsSync, realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ProjectPlace } from '../../../kubernetes/ports/container-thread.ts';
import type { ProgramSpec } from '../../../kubernetes/ports/programs-port.ts';
import { asShellPath, foldersAround, isWithin, packageFolderOf } from '../../../platform/nodejs/project-paths.ts';
import { systemFolders } from '../../containers/images/project-layout.ts';

/** The part of a container that decides what it starts. */
export type ContainerCommand = Pick<
  ProgramSpec,
  'image' | 'command' | 'args' | 'env' | 'workingDirectory' | 'hostname' | 'privileges'
>;

/** Finds the project of a mapped file, and where a container sees it. `mounts` has the paths of its volumes. */
export function placeProject(url: string, spec: ContainerCommand, mounts: readonly string[]): ProjectPlace {
  const file = fileURLToPath(url);
  // The bin of an installed package runs in the project that has installed it.
  const [, installer] = /^(.*?[/\\])node_modules[/\\]/.exec(file) ?? [];
  const start = installer === undefined ? dirname(realpathSync(file)) : realpathSync(installer);
  const folder = installer === undefined ? (packageFolderOf(start) ?? start) : start;
  const isFree = isFreeFor(folder, mounts);
  const named = copiesIn(spec, folder).filter(isFree);
  if (spec.workingDirectory === '') {
    const alias = named.find((path) => basename(path) === 'app') ?? null;
    return { folder, alias, workingDirectory: folder };
  }
  const asked = resolve('/', spec.workingDirectory);
  const alias = named.find((path) => isWithin(asked, path)) ?? (isFree(asked) ? asked : null);
  const workingDirectory = isWithin(realOf(asked), folder) ? realOf(asked) : asked;
  return { folder, alias, workingDirectory };
}

/** Returns the folders in which the command can expect the project, such as /app for `node /app/server.js`. */
function copiesIn({ command, args }: ContainerCommand, project: string): readonly string[] {
  const words = [...command, ...args].flatMap((word) => word.split(/\s+/));
  const files = words
    .filter((word) => /^\/.*\.[cm]?[jt]s$/.test(word) && !existsSync(word))
    .map((word) => resolve(word));
  return files.flatMap((file) =>
    foldersAround(dirname(file)).filter((folder) => existsSync(join(project, relative(folder, file)))),
  );
}

/** Returns a test for the paths at which files of a project can be shown. */
export function isFreeFor(folder: string, mounts: readonly string[]): (path: string) => boolean {
  return (path) =>
    !mounts.some((mount) => isWithin(path, resolve(mount))) &&
    !isWithin(folder, realOf(path)) &&
    !isWithin(realOf(path), folder) &&
    !(existsSync(path) && isWithin(path, tmpdir())) &&
    !systemFolders.test(asShellPath(path));
}

function realOf(path: string): string {
  return existsSync(path) ? realpathSync(path) : path;
}
