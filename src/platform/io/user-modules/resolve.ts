/**
 * Resolves import specifiers for our module loader, by the rules of tsx. The resulting `Link` has the URL and says who
 * loads it. The user's files (`own`) are evaluated anew on each actor start. Packages are loaded once for each thread,
 * real or simulated, except for shared packages, which outlive a simulation.
 */

import { realpathSync, statSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { dirname, extname, isAbsolute, join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Link } from '../../../runtime/ports/modules-port.ts';
import { asLoader } from '../../nodejs/loader-reads.ts';
import { isLibraryFile, isThreemasterFile } from '../../system/library-files.ts';
import { libraries } from './libraries.ts';
import { isInline, pathOf } from './module-url.ts';
import { aliasesOf, isEsModule, sharedPackagesOf } from './project.ts';

/** `import as require` is an `import` statement that TypeScript would turn into a `require` call. */
export type ImportKind = 'import' | 'require' | 'import as require';

interface Found {
  readonly path: string;
  readonly isInPackage: boolean;
}

/** Threemaster exchanges objects with these packages, so it and the user's code must use the same instance. */
const alwaysShared = ['threemaster', 'rxjs', 'vitest', '@kubernetes/client-node'];
const importConditions = new Set(['node', 'import', 'module-sync', 'node-addons']);
const impliedExtensions = ['.ts', '.tsx', '.jsx', '.js', '.json'];
const sourceExtensions: Readonly<Record<string, readonly string[]>> = {
  '.js': ['.ts', '.tsx', '.jsx'],
  '.jsx': ['.tsx', '.ts'],
  '.cjs': ['.cts'],
  '.mjs': ['.mts'],
};

/** Resolves a specifier in the file at the URL `parent`. Throws an error with the `code` of Node.js. */
export const resolveLink = asLoader(linkOf);

function linkOf(specifier: string, parent: string, kind: ImportKind): Link {
  if (isBuiltin(specifier)) return { specifier, loader: 'require', url: specifier.replace(/^(node:)?/, 'node:') };
  if (isInline(specifier)) return { specifier, loader: 'own', url: specifier };
  if (/^(?!file:)[a-z][\w+.-]+:/i.test(specifier)) return { specifier, loader: 'import', url: specifier };
  const [, name = specifier, query = ''] = /^(.+?)(\?.*)?$/.exec(specifier) ?? [];
  const found = find(name, pathOf(parent), kind);
  if (found === undefined) throw notFound(specifier, parent, kind);
  const path = realpathSync(found.path);
  const url = pathToFileURL(path).href + query;
  if (path.endsWith('.node')) return { specifier, loader: 'require', url };
  const isPackage = /\.[cm]?js$/.test(path) && (found.isInPackage || isLibraryFile(path));
  if (!isPackage) return { specifier, loader: 'own', url };
  const isImported = kind === 'import' || (kind === 'import as require' && isEsModule(path));
  const link = { specifier, loader: isImported ? 'import' : 'require', url } as const;
  const importer = pathOf(parent);
  if (isThreemasterFile(path) || isThreemasterFile(importer) || isAmong(['threemaster'], name, path)) return link;
  if (isAmong(alwaysShared, name, path)) return { ...link, isPerProcess: true };
  return isAmong(sharedPackagesOf(importer), name, path)
    ? { ...link, isShared: true, isPerProcess: true }
    : { ...link, isPerSimulation: true };
}

export function notFound(specifier: string, parent: string, kind: ImportKind): Error {
  const code = kind === 'import' ? 'ERR_MODULE_NOT_FOUND' : 'MODULE_NOT_FOUND';
  return Object.assign(new Error(`Cannot find module '${specifier}' imported from ${pathOf(parent)}`), { code });
}

/** Returns the URL at which Node.js itself looks for an `import` of a package, even if that is no file. */
export function exactImportOf(specifier: string, parent: string): string | undefined {
  try {
    return libraries().moduleResolve(specifier, new URL(parent), importConditions).href;
  } catch (error) {
    return (error as { readonly url?: string }).url;
  }
}

function isAmong(packages: readonly string[], name: string, path: string): boolean {
  const installed = path.replaceAll('\\', '/').split('/node_modules/').at(-1) ?? '';
  return packages.some((shared) => [name, installed].some((each) => `${each}/`.startsWith(`${shared}/`)));
}

/** Returns whether a file belongs to Threemaster or to `alwaysShared`, which need no entry in `sharedPackages`. */
export function isAlwaysShared(path: string): boolean {
  return isThreemasterFile(path) || isAmong(alwaysShared, '', path);
}

function find(name: string, importer: string, kind: ImportKind): Found | undefined {
  const ownFile = (path: string | undefined) => (path === undefined ? undefined : { path, isInPackage: false });
  if (name.startsWith('file:')) return ownFile(findFile(fileURLToPath(name), importer));
  // The JavaScript of a package follows the rules of Node.js alone.
  const isInPackage = /[/\\]node_modules[/\\].*\.[cm]?js$/.test(importer) && isLibraryFile(importer);
  if (!isInPackage && (isAbsolute(name) || /^\.\.?([/\\]|$)/.test(name))) {
    const path = resolve(dirname(importer), name);
    if (/(^|\/)\.{0,2}$/.test(name)) return ownFile(findIndex(path));
    return ownFile(
      findFile(path, importer) ?? findFile(fileURLToPath(new URL(name, pathToFileURL(importer))), importer),
    );
  }
  // The `paths` of a tsconfig.json must not lead to a second copy of this package.
  const hasAliases = !/^threemaster(\/|$)/.test(name) && !/[/\\]node_modules[/\\]/.test(importer);
  for (const alias of hasAliases ? aliasesOf(name, importer) : []) {
    const path = findFile(alias, importer);
    if (path !== undefined) return ownFile(path);
  }
  const path = findInPackage(name, importer, kind);
  // A linked package is outside of node_modules, but has a name.
  return path === undefined ? undefined : { path, isInPackage: !name.startsWith('#') };
}

function findInPackage(name: string, importer: string, kind: ImportKind): string | undefined {
  const { moduleResolve } = libraries();
  const required = () => createRequire(importer).resolve(name);
  const imported = () => fileURLToPath(moduleResolve(name, pathToFileURL(importer), importConditions));
  const problems = [];
  for (const attempt of kind === 'import' ? [imported, required] : [required, imported]) {
    try {
      return attempt();
    } catch (error) {
      const problem = error as NodeJS.ErrnoException & { readonly url?: string };
      const source = problem.url === undefined ? undefined : findFile(fileURLToPath(problem.url), importer);
      if (source !== undefined) return source;
      problems.push(problem);
    }
  }
  if (problems[0]?.code?.endsWith('MODULE_NOT_FOUND')) return undefined;
  throw problems[0];
}

/** In TypeScript, `./job.js` means `./job.ts` even if both exist. */
function findFile(path: string, importer: string): string | undefined {
  const extension = extname(path);
  const sources = (sourceExtensions[extension] ?? []).map((each) => path.slice(0, -extension.length) + each);
  const named = /\.[cm]?tsx?$/.test(importer) ? [...sources, path] : [path, ...sources];
  return [...named, ...impliedExtensions.map((each) => path + each)].find(isFile) ?? findIndex(path);
}

function findIndex(folder: string): string | undefined {
  if (isFile(join(folder, 'package.json'))) {
    try {
      return createRequire(join(folder, 'package.json')).resolve('./');
    } catch {
      // The folder has no `main`, and its index is TypeScript.
    }
  }
  return impliedExtensions.map((each) => join(folder, `index${each}`)).find(isFile);
}

function isFile(path: string): boolean {
  try {
    return statSync(path, { throwIfNoEntry: false })?.isFile() === true;
  } catch {
    return false;
  }
}
