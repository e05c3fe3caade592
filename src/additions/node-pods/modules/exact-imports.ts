/**
 * Finds the imports that work with our module loader, but not with plain Node.js, for example because they do not name
 * their file exactly, and the TypeScript that Node.js cannot run. The errors are those of Node.js.
 */

import { statSync } from 'node:fs';
import { createRequire, stripTypeScriptTypes } from 'node:module';
import { basename, dirname, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Resolver } from '../../../kubernetes/ports/container-thread.ts';
import { aliasesOf, readText } from '../../../platform/io/user-modules/project.ts';
import { exactImportOf, notFound } from '../../../platform/io/user-modules/resolve.ts';
import { asLoader } from '../../../platform/nodejs/loader-reads.ts';
import { unscoped } from '../../../platform/nodejs/scopes/scope.ts';
import type { Link, ModuleScript } from '../../../runtime/ports/modules-port.ts';
import type { ImportError } from './import-error.ts';

type Kind = 'import' | 'require';

const pathForm = /^(?:\.\.?(?:\/|$)|\/|file:)/;
const typeScript = /\.(?:[cm]?ts|[jt]sx)$/;
/** Only a file that looks as if it had more than types pays for the parser of Node.js. */
const mayNeedTransform =
  /(?<!declare )\b(?:enum|namespace)\s+[\w$.]+\s*\{|\bconstructor\s*\([^{]*\b(?:private|protected|public|readonly)\s|^(?:import\s+[\w$]+|export)\s*=/m;
/** Each restart of a pod imports the same files again. */
const exactUrls = new Map<string, string | undefined>();

/** Returns the error with which Node.js would refuse a link of our loader, if nothing else resolves it. */
export const plainNodeError = asLoader(
  (link: Link, parent: string, kind: Kind, resolver: Resolver): ImportError | null => {
    if (!resolver.startsWith('node') || !link.url.startsWith('file:') || !parent.startsWith('file:')) return null;
    const ofAlias = aliasError(link, parent, kind);
    if (kind === 'require') return ofAlias ?? sourceError(link, parent);
    return ofAlias ?? inexactImportError(link, parent) ?? attributeError(link, parent);
  },
);

/** Throws the error of a Node.js that only strips types. */
export const checkStrippable = asLoader((url: string, resolver: Resolver): void => {
  if (resolver !== 'node' || !/^file:.*\.[cm]?ts$/.test(url)) return;
  const source = readText(fileURLToPath(url));
  try {
    if (mayNeedTransform.test(source)) unscoped(() => stripTypeScriptTypes(source));
  } catch (cause) {
    const { code, message } = cause as ImportError;
    if (code !== 'ERR_UNSUPPORTED_TYPESCRIPT_SYNTAX') return;
    const remedy = 'Compile the file, or start it with tsx';
    throw Object.assign(new SyntaxError(`${fileURLToPath(url)}: ${message}\n${remedy}`), { code });
  }
});

function aliasError({ specifier, loader }: Link, parent: string, kind: Kind): ImportError | null {
  if (loader !== 'own' || pathForm.test(specifier) || aliasesOf(specifier, fileURLToPath(parent)).length === 0)
    return null;
  if (kind === 'import' ? exactUrlOf(specifier, parent) !== undefined : canRequire(specifier, parent)) return null;
  return missing(
    specifier,
    parent,
    kind,
    'Node.js ignores the paths and the baseUrl of tsconfig.json: let the build rewrite them',
  );
}

function canRequire(specifier: string, parent: string): boolean {
  try {
    return unscoped(() => createRequire(parent).resolve(specifier)) !== '';
  } catch {
    return false;
  }
}

/** `require` guesses extensions, too, but not those of TypeScript. */
function sourceError({ specifier, url }: Link, parent: string): ImportError | null {
  if (!pathForm.test(specifier) || !typeScript.test(url) || typeScript.test(specifier)) return null;
  const found = fileURLToPath(url);
  const isBuilt = ['.js', '.cjs', '.mjs', '.json'].some((each) => isFile(found.replace(typeScript, each)));
  return isBuilt
    ? null
    : missing(specifier, parent, 'require', `Only ${basename(found)} exists: build it, or name it with its extension`);
}

function missing(specifier: string, parent: string, kind: Kind, remedy: string): ImportError {
  const { message, code } = notFound(specifier, parent, kind) as ImportError;
  return Object.assign(new Error(`${message}\n${remedy}`), { code });
}

/** The compiler drops the attributes, so they are looked up in the source. */
function attributeError({ specifier, url }: Link, parent: string): ImportError | null {
  if (!url.endsWith('.json') || !isFile(fileURLToPath(parent))) return null;
  const [, ...afterEach] = readText(fileURLToPath(parent)).replace(/['`]/g, '"').split(`"${specifier}"`);
  if (afterEach.length === 0 || afterEach.some((text) => /^\s*(?:,|with\b|assert\b)/.test(text))) return null;
  const message = `Module "${url}" needs an import attribute of "type: json"`;
  return Object.assign(new TypeError(message), { code: 'ERR_IMPORT_ATTRIBUTE_MISSING' });
}

function isFile(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isFile() === true;
}

/** Returns an error if our loader has found the file of an `import` only by guessing its extension or an index. */
function inexactImportError({ specifier, url }: Link, parent: string): ImportError | null {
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
}

/** Throws the first such error among the static imports of a program. */
export function checkExactImports({ entry, files }: ModuleScript, resolver: Resolver): void {
  const reached = new Set([entry.url]);
  for (const url of reached) {
    checkStrippable(url, resolver);
    for (const link of files.find((file) => file.url === url)?.imports ?? []) {
      const error = plainNodeError(link, url, 'import', resolver);
      if (error !== null) throw error;
      reached.add(link.url);
    }
  }
}

function exactUrlOf(specifier: string, parent: string): string | undefined {
  const key = `${parent} ${specifier}`;
  if (!exactUrls.has(key)) exactUrls.set(key, exactImportOf(specifier, parent));
  return exactUrls.get(key);
}
