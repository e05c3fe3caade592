/**
 * Gives the module loader access to the in-memory files of a simulated process (the Node.js program of a pod in a
 * simulation).
 */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ProjectPlace } from '../../../../kubernetes/ports/container-thread.ts';
import { isWithin, withoutAlias } from '../../../../platform/nodejs/project-paths.ts';
import { unscoped } from '../../../../platform/nodejs/scopes/scope.ts';
import type { ContainerDisk } from '../../modules/container-sources.ts';
import { isOmitted, omittedPackageOf } from '../../projects/omitted-paths.ts';
import { moduleAt, readIfFile } from '../../projects/project-view.ts';
import type { ContainerFiles } from './container-files.ts';
import { fsError } from './fs-values.ts';

export function diskOf(files: ContainerFiles, place: ProjectPlace): ContainerDisk {
  const read = (path: string): string | null => files.textIfFile(path);
  /** A volume around the project does not hide it. */
  const isHidden = (path: string): boolean =>
    files.mountsAround(path).some((mount) => isWithin(mount, place.folder) && mount !== place.folder);
  const isLeftOut = (path: string): boolean =>
    place.omissions !== undefined &&
    !path.includes(join('/node_modules/')) &&
    moduleAt(path, read) === null &&
    unscoped(() => isOmitted(moduleAt(path, readIfFile) ?? '', place));
  return {
    workingDirectory: () => files.workingDirectory,
    ownModuleAt(given) {
      const path = withoutAlias(given, place);
      // Most paths lead to installed packages, and looking at those would copy them into memory.
      if (path.includes(join('/node_modules/')) && files.mountsAround(path).length === 0) return null;
      const module = moduleAt(path, read);
      const found = module === null ? null : files.find(module);
      return found === null || files.isCopyOfHostFile(found.node) ? null : found.path;
    },
    machinePathOf(given) {
      const path = withoutAlias(given, place);
      return isHidden(path) || isLeftOut(path) ? null : path;
    },
    omittedPackageOf: (url) => (place.omissions?.packages.length ? omittedPackageOf(fileURLToPath(url), place) : null),
    read(path) {
      const text = read(path);
      if (text === null) throw fsError('ENOENT', 'open', [path]);
      return text;
    },
    reveal: (path, isInPackage) => files.reveal(path, isInPackage),
  };
}
