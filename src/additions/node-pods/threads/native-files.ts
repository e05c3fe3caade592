/** Leads the built-in functions that open files without `node:fs` to the files of the container. */
import fs from 'node:fs';
import { fileURLToPath, pathToFileURL } from 'node:url';
import v8 from 'node:v8';
import { replace } from '../../../platform/nodejs/patch.ts';
import { type PodPaths, textOf } from './pod-paths.ts';

type Database = new (...args: unknown[]) => object;

interface Sqlite {
  Database?: Database;
  DatabaseSync: Database;
  backup: (...args: unknown[]) => unknown;
}

/** The caller must then call `publishPatches`. */
export function confineNativeFiles(paths: PodPaths): void {
  confineSqlite(paths);
  const { writeHeapSnapshot } = v8;
  replace(v8, 'writeHeapSnapshot', (file = `Heap.${Date.now()}.heapsnapshot`, options = {}) => {
    // This fails where the container cannot write.
    fs.writeFileSync(file, '');
    writeHeapSnapshot(paths.find(file, { access: 'writes' })?.host ?? file, options);
    return file;
  });
}

function confineSqlite(paths: PodPaths): void {
  const sqlite = process.getBuiltinModule('node:sqlite') as unknown as Sqlite;
  const { DatabaseSync, backup } = sqlite;
  const construct = (own: Database, args: unknown[], target: Database): object =>
    Reflect.construct(own, withPlace(paths, args, 0), target);
  const confined = new Proxy(DatabaseSync, { construct });
  // The class has two names, except in the first releases of Node.js 26.
  for (const name of ['Database', 'DatabaseSync'] as const) if (name in sqlite) replace(sqlite, name, confined);
  replace(sqlite, 'backup', (...args) => backup(...withPlace(paths, args, 1)));
}

/** Replaces the location of a database, which is a path or a URI with parameters. See sqlite.org/uri.html. */
function withPlace(paths: PodPaths, args: readonly unknown[], index: number): readonly unknown[] {
  const given = args[index] instanceof URL ? args[index].href : textOf(args[index]);
  if (/^(?:file:)?(?::memory:)?(?:\?|$)|^file:.*[?&]mode=memory/.test(given)) return args;
  const uri = given.startsWith('file:') ? new URL(given, pathToFileURL(`${paths.workingDirectory}/`)) : null;
  const path = uri === null ? given : fileURLToPath(uri);
  // Even a reader can write to the files beside a database, so all of them are copied from the image.
  const [found] = ['', '-wal', '-journal'].map((end) => paths.find(path + end, { access: 'writes' }));
  if (!found) return args;
  const place = pathToFileURL(found.host);
  place.search = uri?.search ?? '';
  if (found.isReadOnly || paths.refusal(found, 'write') !== null) place.searchParams.set('mode', 'ro');
  if (found.isOriginal) place.searchParams.set('immutable', '1');
  return args.with(index, place.search === '' ? found.host : place.href);
}
