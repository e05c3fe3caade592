/** Tells the files of libraries from those of the user. */
import { createRequire } from 'node:module';
import { join, relative, sep } from 'node:path';

let root: string | undefined;

/** Returns the folder of this package. */
export function packageFolder(): string {
  root ??= join(createRequire(import.meta.url).resolve('#workers/history'), '../../..');
  return root;
}

/** Returns whether a file belongs to an installed package, or to this one. Its examples count as the user's. */
export function isLibraryFile(path: string): boolean {
  const [top = ''] = relative(packageFolder(), path).split(sep);
  return top !== 'examples' && (['dist', 'src', 'actors'].includes(top) || /[/\\]node_modules[/\\]/.test(path));
}
