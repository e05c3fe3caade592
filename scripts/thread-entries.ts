/** Finds the entry files of worker threads. The name of a file becomes that of its bundle. */
import { existsSync, readdirSync } from 'node:fs';
import { basename, parse } from 'node:path';

/** Returns the entries in `folders`. Throws if one would overwrite the bundle of another, or one in `outputFolder`. */
export function threadEntries(folders: readonly string[], outputFolder: string): readonly string[] {
  const entries = folders.flatMap(filesIn).filter((file) => file.endsWith('.ts'));
  const taken = new Set(filesIn(outputFolder).map((file) => parse(file).name));
  for (const file of entries) {
    const name = basename(file, '.ts');
    if (taken.has(name)) throw new Error(`${file} has the name of another thread: rename it`);
    taken.add(name);
  }
  return entries;
}

function filesIn(folder: string): readonly string[] {
  return existsSync(folder) ? readdirSync(folder).map((file) => `${folder}/${file}`) : [];
}
