/**
 * Tells which files in the project folder of an image a `worker` container must not see, because the real image would
 * lack them, for example through `.dockerignore`.
 */
import fs from 'node:fs';
import { join, sep } from 'node:path';
import type { Omissions, ProjectPlace } from '../../../kubernetes/ports/container-thread.ts';
import { isWithin } from '../../../platform/nodejs/project-paths.ts';
import { omissionTest } from '../../containers/images/omitted-files.ts';
import { imageFilesOf } from '../container/image-files.ts';

/** The original functions are saved, because the patched `node:fs` of a pod calls this file. */
const { existsSync, statSync } = fs;
const tests = new WeakMap<Omissions, ReturnType<typeof omissionTest>>();
const packageFolders = new WeakMap<Omissions, ReadonlySet<string>>();

/** Returns whether a path of the machine leads to or through a file of the project that the image lacks. */
export function isOmitted(path: string, place: ProjectPlace): boolean {
  const { folder, omissions } = place;
  if (omissions === undefined || !isWithin(path, folder)) return false;
  const test = tests.get(omissions) ?? omissionTest(omissions);
  tests.set(omissions, test);
  let source = '';
  for (const name of path.slice(folder.length).split(sep)) {
    if (name === '') continue;
    if (name === 'node_modules') return false;
    source += `/${name}`;
    const own = join(folder, source);
    if (test(source, () => existsSync(own) && statSync(own).isDirectory())) return existsSync(own);
  }
  return source !== '' && imageFilesOf(place)?.isRemoved(path) === true;
}

/** Returns the name of the package around a file of the machine if the image lacks that package, or else null. */
export function omittedPackageOf(file: string, { omissions }: Pick<ProjectPlace, 'omissions'>): string | null {
  if (omissions === undefined || omissions.packages.length === 0) return null;
  const folders = packageFolders.get(omissions) ?? new Set(omissions.packages);
  packageFolders.set(omissions, folders);
  const { folder, name } = packageAround(file);
  return folders.has(folder) ? name : null;
}

/** Returns empty strings for a file outside of `node_modules`. */
export function packageAround(file: string): { readonly folder: string; readonly name: string } {
  const [folder = '', name = ''] = /^.*[/\\]node_modules[/\\]((?:@[^/\\]+[/\\])?[^/\\]+)/.exec(file) ?? [];
  return { folder, name: name.replace('\\', '/') };
}

/** Returns whether the project has installed a package that its image lacks. */
export function lacksPackage({ omissions }: Pick<ProjectPlace, 'omissions'>, name: string): boolean {
  const end = join(sep, 'node_modules', name);
  return omissions?.packages.some((folder) => folder.endsWith(end)) === true;
}
