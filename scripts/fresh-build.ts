/** Tells whether dist/ must be built again. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** Marks a complete dist/, and names its additional folders. */
export const completeMark = 'dist/complete';

const packageSources = [
  'src',
  'actors',
  'scripts',
  'package.json',
  'package-lock.json',
  'tsconfig.json',
  'tsconfig.build.json',
];

/** Returns whether dist/ is complete, and is newer than each change of the sources of the package. */
export function hasFreshPackage(): boolean {
  return existsSync(completeMark) && isNewerThan(packageSources);
}

/** Returns whether dist/ also has exactly these additional folders, and is newer than their sources. */
export function isFresh(folders: readonly string[]): boolean {
  const roots = new Set(folders.map((folder) => folder.replace(/\/.*/, '')));
  return hasFreshPackage() && readFileSync(completeMark, 'utf8') === folders.join() && isNewerThan([...roots]);
}

function isNewerThan(paths: readonly string[]): boolean {
  const builtMs = statSync(completeMark).mtimeMs;
  const below = (path: string): string[] =>
    statSync(path).isDirectory() ? readdirSync(path, { recursive: true, encoding: 'utf8' }) : [];
  return paths
    .flatMap((path) => [path, ...below(path).map((file) => join(path, file))])
    .every((file) => file.endsWith('.test.ts') || statSync(file).mtimeMs < builtMs);
}
