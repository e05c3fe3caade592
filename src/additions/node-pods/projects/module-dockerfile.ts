/** Finds the Dockerfile that an image does not use because it is mapped to a module, and compares their files. */
import { existsSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { asShellPath, foldersAround, isWithin } from '../../../platform/nodejs/project-paths.ts';
import { findImage } from '../../containers/programs/images.ts';
import { moduleDoubts } from './dockerfile-doubts.ts';
import { dockerfileIn, isBuildable, type OpenProject } from './dockerfile-project.ts';
import { isOmitted } from './omitted-paths.ts';
import { readIfFile } from './project-view.ts';

const dockerFolders = ['docker', '.docker', 'build', 'deploy'];
const ofTests = /(?:^|[/._-])(?:test|spec|e2e|fixture|fake|mock|stub)s?(?:$|[/._-])/;

/** `project` is the folder of the module's package. A module among tests is a stand-in, and has no Dockerfile. */
export function dockerfileOfModule(module: string, project: string): string | undefined {
  const path = realpathSync(module);
  if (ofTests.test(asShellPath(relative(project, path)))) return undefined;
  const around = foldersAround(dirname(path)).filter(
    (folder) => isWithin(folder, project) && !relative(project, folder).includes('node_modules'),
  );
  const usual = [...around, project].map(dockerfileIn).find(Boolean);
  if (usual !== undefined) return usual;
  const others = [project, ...dockerFolders.map((name) => join(project, name))].filter(isFolder).flatMap(pathsIn);
  // These can also be of a database or a proxy.
  return others
    .filter(
      (each) => /(?:docker|container)file[^/\\]*(?<!ignore)$/i.test(each) && isBuildable(pathToFileURL(each).href),
    )
    .find((each) => /\b(?:node|nodejs|npm)\b/.test(readIfFile(each) ?? ''));
}

/** Returns whether another image than `own` is mapped to a Dockerfile, its folder, or a module that it starts. */
export function isMappedTo(
  images: Readonly<Record<string, string>>,
  file: string,
  modules: readonly string[],
  own: string,
): boolean {
  const found = findImage(own, images);
  return Object.values(images)
    .filter((url) => url.startsWith('file:') && !(found.type === 'module' && url === found.url))
    .map((url) => fileURLToPath(url))
    .some((path) => existsSync(path) && [file, dirname(file), ...modules].includes(realpathSync(path)));
}

/** Lists what the image of a Dockerfile lacks or may have changed, of the files that `modules` can load. */
export function filesDifferences(
  { project: { place }, doubts, doubtedPackages }: OpenProject,
  modules: readonly string[],
): readonly string[] {
  const isCode = (path: string): boolean =>
    isFolder(path) ? !/[/\\]\.[^/\\]*$/.test(path) && pathsIn(path).some(isCode) : /\.[cm]?[jt]s$/.test(path);
  const nameOf = (path: string): string => asShellPath(relative(place.folder, path));
  // An image that lacks the module itself has what a build makes of it.
  const lacking = modules
    .filter((path) => isWithin(path, place.folder) && !isOmitted(path, place))
    .flatMap((path) => pathsIn(dirname(path)))
    .filter((path) => !ofTests.test(nameOf(path)) && isOmitted(path, place) && isCode(path));
  return [
    ...(place.omissions?.packages.length || doubtedPackages?.length ? ['not all of the installed packages'] : []),
    ...(lacking.length > 0 ? [`no ${lacking.map(nameOf).join(', ')}`] : []),
    ...[...doubts, ...modules.flatMap((path) => moduleDoubts(place, path))].map(({ name }) => `the step at ${name}`),
  ];
}

function isFolder(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}

function pathsIn(folder: string): readonly string[] {
  return readdirSync(folder)
    .toSorted()
    .map((name) => join(folder, name));
}
