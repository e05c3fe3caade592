/**
 * Translates paths between the machine and a container that runs the user's project, on a worker thread or in a
 * simulation. The container sees the project folder under an alias: with the alias /app, `/app/main.ts` means
 * `/home/me/shop/main.ts`. `copies` map further paths in the container to their sources on the machine.
 */
import { existsSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';

interface AliasedFolder {
  readonly folder: string;
  readonly alias: string | null;
  readonly copies?: readonly { readonly path: string; readonly source: string }[];
}

/** Returns the path on the machine for one below the alias, such as /app, or a copy. Others stay as they are. */
export function withoutAlias(path: string, { alias, folder, copies }: AliasedFolder): string {
  if (isWithin(path, folder)) return path;
  const copy = copies?.find((each) => isWithin(path, each.path));
  if (copy !== undefined) return copy.source + path.slice(copy.path.length);
  return alias !== null && isWithin(path, alias) ? folder + path.slice(alias.length) : path;
}

/** Does the opposite of `withoutAlias`. */
export function withAlias(path: string, { alias, folder, copies }: AliasedFolder): string {
  const copy = copies?.find(({ source }) => isWithin(path, source));
  if (copy !== undefined) return copy.path + path.slice(copy.source.length);
  return alias !== null && isWithin(path, folder) ? alias + path.slice(folder.length) : path;
}

/** Returns an absolute path as the shell of a container writes it. One of Windows loses its drive. */
export function asShellPath(path: string): string {
  return sep === '/' ? path : path.replace(/^\w:/, '').replaceAll(sep, '/');
}

export function isWithin(path: string, folder: string): boolean {
  return path === folder || path.startsWith(folder.endsWith(sep) ? folder : folder + sep);
}

/** Returns a folder and all those that contain it, from the inside. */
export function foldersAround(folder: string): readonly string[] {
  return dirname(folder) === folder ? [folder] : [folder, ...foldersAround(dirname(folder))];
}

/** Returns the nearest folder with a package.json. One at the root would expose all files of the machine. */
export function packageFolderOf(folder: string): string | undefined {
  return foldersAround(folder)
    .slice(0, -1)
    .find((each) => existsSync(join(each, 'package.json')));
}
