/**
 * Tells which files in the project folder of an image a `worker` container must not see, because the real image would
 * lack them, for example through `.dockerignore`.
 */
import fs from 'node:fs';
import { join, sep } from 'node:path';
import type { Omissions, ProjectPlace } from '../../../kubernetes/ports/container-thread.ts';
import { isWithin } from '../../../platform/nodejs/project-paths.ts';
import { omissionTest } from '../../containers/images/omitted-files.ts';

/** The original functions are saved, because the patched `node:fs` of a pod calls this file. */
const { existsSync, statSync } = fs;
const tests = new WeakMap<Omissions, ReturnType<typeof omissionTest>>();

/** Returns whether a path of the machine leads to or through a file of the project that the image lacks. */
export function isOmitted(path: string, { folder, omissions }: Pick<ProjectPlace, 'folder' | 'omissions'>): boolean {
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
  return false;
}
