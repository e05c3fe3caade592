/** Compiles one file of the user, and resolves its imports. */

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

/** The versions of files, by path. */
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
  const { format, code, syntax } = transformed;
  const hasCommonJsImports = !isEsModule(path);
  const map = JSON.parse(transformed.sourceMap);
  // The first line belongs to the wrapper.
  const sourceMap = JSON.stringify({ version: 3, sources: [url], names: map.names, mappings: `;${map.mappings}` });
  const file: CompiledFile = {
    url,
    name: `${path}.compiled-${fnv1a(code + sourceMap)}`,
    format,
    hasCommonJsImports,
    code,
    sourceMap,
    imports: syntax.imports.map((each) => linkImport(each, url, hasCommonJsImports ? 'import as require' : 'import')),
    dynamicImports: resolvable(syntax.dynamicImports, url, 'import'),
    requires: resolvable(syntax.requires, url, 'require'),
  };
  return { file, versions };
}

/** Most files of packages are CommonJS, and run as they are. */
export function* compilePackageFile(url: string): Transforming<CompiledFile> {
  const path = pathOf(url);
  const code = /\.c?js$/.test(path) && !isEsModule(path) ? asPlainCommonJs(sourceOf(url)) : null;
  if (code === null) return (yield* compileFile(url)).file;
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
  try {
    const transformation = { transformed: yield* transformFile(path, sourceOf(url)), versions };
    transformations.set(path, transformation);
    return transformation;
  } catch (failure) {
    const [first] = (failure as Partial<TransformFailure>).errors ?? [];
    if (first === undefined) throw failure;
    throw new SyntaxError(`${relative('', path)}:${first.location?.line ?? 1}: ${first.text}`);
  }
}

function linkImport({ specifier, bindings, exportsAll }: ImportStatement, url: string, kind: ImportKind): StaticImport {
  try {
    return { names: [...bindings.values()], exportsAll, ...resolveLink(specifier, url, kind) };
  } catch (cause) {
    const path = pathOf(url);
    const { code, message } = cause as NodeJS.ErrnoException;
    const lines = sourceOf(url).split('\n');
    const line = lines.findIndex((text) => text.replaceAll("'", '"').includes(`"${specifier}"`)) + 1 || 1;
    const reason = code?.endsWith('MODULE_NOT_FOUND') ? '' : `: ${message}`;
    throw Object.assign(new Error(`${relative('', path)}:${line}: Could not resolve "${specifier}"${reason}`), {
      code,
    });
  }
}

/** The others fail if they are ever called. */
function resolvable(specifiers: readonly string[], url: string, kind: ImportKind): readonly Link[] {
  return [...new Set(specifiers)].flatMap((specifier) => {
    try {
      return resolveLink(specifier, url, kind);
    } catch {
      return [];
    }
  });
}
