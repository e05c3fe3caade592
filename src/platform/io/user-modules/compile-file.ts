/**
 * Compiles one TypeScript or JavaScript file of the user for our module loader (compile.ts), and resolves its imports.
 */

import { relative } from 'node:path';
import type { TransformFailure } from 'esbuild';
import { fnv1a } from '../../../base/hash.ts';
import type { CompiledFile, Link, StaticImport } from '../../../runtime/ports/modules-port.ts';
import type { Transforming } from './esbuild.ts';
import type { ImportStatement } from './module-syntax.ts';
import { pathOf, sourceOf } from './module-url.ts';
import { isEsModule, settingsOf, versionOf } from './project.ts';
import { type ImportKind, resolveLink } from './resolve.ts';
import { asPlainCommonJs, type Transformed, transformFile } from './transform.ts';

/** For each path that a compilation depends on, a string that changes when the file does (its ctime and size). */
export type Versions = ReadonlyMap<string, string>;

export interface FileCompilation {
  readonly file: CompiledFile;
  readonly versions: Versions;
}

const transformations = new Map<string, { readonly transformed: Transformed; readonly versions: Versions }>();

export function areCurrent(versions: Versions): boolean {
  for (const [path, version] of versions) if (versionOf(path) !== version) return false;
  return true;
}

/** Throws an error that names the line which cannot be compiled. */
export function* compileFile(url: string): Transforming<FileCompilation> {
  const path = pathOf(url);
  const { transformed, versions } = yield* transformIfChanged(url, path);
  return { file: linkedFile(url, transformed, () => sourceOf(url)), versions };
}

/** Compiles source text that is not on the machine's disk, such as a file in a simulated container's volume. */
export function* compileSource(url: string, source: string): Transforming<CompiledFile> {
  const path = pathOf(url);
  return plainFile(url, () => source) ?? linkedFile(url, yield* transform(path, source), () => source);
}

/** Throws an error that names the line of the first import which leads nowhere. */
export function checkImports({ imports }: CompiledFile): void {
  const problem = imports.find((link) => link.problem !== undefined)?.problem;
  if (problem !== undefined) throw Object.assign(new Error(problem.message), { code: problem.code });
}

function linkedFile(url: string, transformed: Transformed, source: () => string): CompiledFile {
  const path = pathOf(url);
  const { format, code, syntax } = transformed;
  const hasCommonJsImports = !isEsModule(path);
  const map = JSON.parse(transformed.sourceMap);
  // The first line belongs to the wrapper.
  const sourceMap = JSON.stringify({ version: 3, sources: [url], names: map.names, mappings: `;${map.mappings}` });
  const kind = hasCommonJsImports ? 'import as require' : 'import';
  return {
    url,
    name: `${path}.compiled-${fnv1a(code + sourceMap)}`,
    format,
    hasCommonJsImports,
    code,
    sourceMap,
    imports: syntax.imports.map((each) => linkImport(each, url, kind, source)),
    dynamicImports: resolvable(syntax.dynamicImports, url, 'import'),
    requires: resolvable(syntax.requires, url, 'require'),
  };
}

/** Most files of packages are CommonJS, and run as they are. */
export function* compilePackageFile(url: string): Transforming<CompiledFile> {
  return plainFile(url, () => sourceOf(url)) ?? (yield* compileFile(url)).file;
}

function plainFile(url: string, source: () => string): CompiledFile | null {
  const path = pathOf(url);
  const code = /\.c?js$/.test(path) && !isEsModule(path) ? asPlainCommonJs(source()) : null;
  if (code === null) return null;
  const links = { imports: [], dynamicImports: [], requires: [] };
  return { url, name: path, format: 'commonjs', hasCommonJsImports: true, code, sourceMap: '', ...links };
}

function* transformIfChanged(
  url: string,
  path: string,
): Transforming<{ transformed: Transformed; versions: Versions }> {
  const known = transformations.get(path);
  if (known !== undefined && areCurrent(known.versions)) return known;
  const versions = new Map([path, ...settingsOf(path)].map((each) => [each, versionOf(each)]));
  const transformation = { transformed: yield* transform(path, sourceOf(url)), versions };
  transformations.set(path, transformation);
  return transformation;
}

function* transform(path: string, source: string): Transforming<Transformed> {
  try {
    return yield* transformFile(path, source);
  } catch (failure) {
    const [first] = (failure as Partial<TransformFailure>).errors ?? [];
    if (first === undefined) throw failure;
    throw new SyntaxError(`${relative('', path)}:${first.location?.line ?? 1}: ${first.text}`, { cause: failure });
  }
}

function linkImport(
  { specifier, bindings, exportsAll }: ImportStatement,
  url: string,
  kind: ImportKind,
  source: () => string,
): StaticImport {
  const names = [...bindings.values()];
  try {
    return { names, exportsAll, ...resolveLink(specifier, url, kind) };
  } catch (cause) {
    const path = pathOf(url);
    const { code, message } = cause as NodeJS.ErrnoException;
    const lines = source().split('\n');
    const line = lines.findIndex((text) => text.replaceAll("'", '"').includes(`"${specifier}"`)) + 1 || 1;
    const reason = code?.endsWith('MODULE_NOT_FOUND') ? '' : `: ${message}`;
    const problem = { message: `${relative('', path)}:${line}: Could not resolve "${specifier}"${reason}`, code };
    return { names, exportsAll, specifier, loader: 'require', url: '', problem };
  }
}

/** Returns the specifiers that resolve. The others fail only if the code imports them. */
function resolvable(specifiers: readonly string[], url: string, kind: ImportKind): readonly Link[] {
  return [...new Set(specifiers)].flatMap((specifier) => {
    try {
      return resolveLink(specifier, url, kind);
    } catch {
      return [];
    }
  });
}
