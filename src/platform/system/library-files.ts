/** Tells the files of libraries from those of the user. */
import { createRequire } from 'node:module';
import { join, relative, sep } from 'node:path';

let root: string | undefined;

/** Returns the folder of this package. */
export function packageFolder(): string {
  root ??= join(createRequire(import.meta.url).resolve('#workers/history'), '../../..');
  return root;
}

/** Returns whether a file is a part of this package. Its examples count as the user's. */
export function isThreemasterFile(path: string): boolean {
  return ['dist', 'src', 'actors'].includes(topFolderOf(path));
}

/** Returns whether a file belongs to an installed package, or to this one. */
export function isLibraryFile(path: string): boolean {
  return isThreemasterFile(path) || (topFolderOf(path) !== 'examples' && /[/\\]node_modules[/\\]/.test(path));
}

function topFolderOf(path: string): string {
  return relative(packageFolder(), path).split(sep)[0] ?? '';
}
