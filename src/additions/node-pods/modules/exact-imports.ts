/**
 * Finds the imports that work with our module loader, but not with plain Node.js, because they do not name their file
 * exactly. The errors are those of Node.js.
 */

import { statSync } from 'node:fs';
import { basename, dirname, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { exactImportOf } from '../../../platform/io/user-modules/resolve.ts';
import { asLoader } from '../../../platform/nodejs/loader-reads.ts';
import type { Link, ModuleScript } from '../../../runtime/ports/modules-port.ts';
import type { ImportError } from './import-error.ts';

const pathForm = /^(?:\.\.?(?:\/|$)|\/|file:)/;
/** Each restart of a pod imports the same files again. */
const exactUrls = new Map<string, string | undefined>();

/** Returns an error if our loader has found the file of an `import` only by guessing its extension or an index. */
export const inexactImportError = asLoader(({ specifier, url }: Link, parent: string): ImportError | null => {
  if (!url.startsWith('file:') || !parent.startsWith('file:')) return null;
  const nameIn = (text: string): string => basename(text.replace(/(?<=.)[?#].*/, ''));
  if (nameIn(specifier) === nameIn(url)) return null;
  const isPath = pathForm.test(specifier);
  if (!isPath && !specifier.includes('/')) return null;
  const named = isPath ? new URL(specifier, parent).href : exactUrlOf(specifier, parent);
  if (named === undefined || nameIn(named) === nameIn(url)) return null;
  const path = fileURLToPath(named);
  const stats = statSync(path, { throwIfNoEntry: false });
  // A link can have another name than its file.
  if (stats?.isFile() === true) return null;
  const importer = fileURLToPath(parent);
  const found = fileURLToPath(url);
  const way = isPath
    ? relative(dirname(importer), found).replace(/^(?!\.\.)/, './')
    : found.replace(/.*node_modules./, '');
  const advice = `imported from ${importer}\nDid you mean to import "${way.replaceAll(sep, '/')}"?`;
  if (stats === undefined)
    return Object.assign(new Error(`Cannot find module '${path}' ${advice}`), { code: 'ERR_MODULE_NOT_FOUND' });
  const message = `Directory import '${path}' is not supported resolving ES modules ${advice}`;
  return Object.assign(new Error(message), { code: 'ERR_UNSUPPORTED_DIR_IMPORT' });
});

/** Throws the first such error among the static imports of a program. */
export function checkExactImports({ entry, files }: ModuleScript): void {
  const reached = new Set([entry.url]);
  for (const url of reached)
    for (const link of files.find((file) => file.url === url)?.imports ?? []) {
      const error = inexactImportError(link, url);
      if (error !== null) throw error;
      reached.add(link.url);
    }
}

function exactUrlOf(specifier: string, parent: string): string | undefined {
  const key = `${parent} ${specifier}`;
  if (!exactUrls.has(key)) exactUrls.set(key, exactImportOf(specifier, parent));
  return exactUrls.get(key);
}
