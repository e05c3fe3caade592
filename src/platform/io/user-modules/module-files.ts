/**
 * Holds the compiled files of a user's module on one thread, and compiles further ones on demand. All instances of the
 * module (module-graph.ts) share this code, but not their variables.
 */
import { runInThisContext } from 'node:vm';
import type { CompiledFile, Link, ModuleScript } from '../../../runtime/ports/modules-port.ts';
import { resolveEntry } from './compile.ts';
import { compileFile, compilePackageFile } from './compile-file.ts';
import { type Transforming, transformAsync, transformSync } from './esbuild.ts';
import { withGeneratedImports } from './generated-code.ts';
import { pathOf } from './module-url.ts';
import { resolveLink } from './resolve.ts';
import { mapStackTraces } from './source-maps.ts';
import { dataUrlOf, moduleHead } from './transform.ts';
import { startCounting } from './vitest/thread-counts.ts';

/** A file from which specifiers are resolved. */
export type Parent = Pick<CompiledFile, 'url'> & Partial<Pick<CompiledFile, 'dynamicImports' | 'requires'>>;

export type FileFunction = (...scope: readonly unknown[]) => unknown;

const filesByScript = new Map<string, ModuleFiles>();
const functions = new WeakMap<CompiledFile, FileFunction>();
const strictFiles = new WeakMap<CompiledFile, CompiledFile>();
const loadedPaths = new Set<string>();

export function filesOfModule(script: ModuleScript): ModuleFiles {
  const moduleFiles = filesByScript.get(script.name) ?? new ModuleFiles(script);
  filesByScript.set(script.name, moduleFiles);
  return moduleFiles;
}

/** Returns the function that transform.ts has made of a file. Debuggers find the source through its source map. */
export function functionOf(file: CompiledFile): FileFunction {
  const known = functions.get(file);
  if (known !== undefined) return known;
  const { sourceMap, name: filename } = file;
  const code = withGeneratedImports(file.code);
  const created: FileFunction =
    sourceMap === ''
      ? runInThisContext(code, { filename, lineOffset: -1 })
      : runInThisContext(`${code}\n//# sourceMappingURL=${dataUrlOf(sourceMap)}`, { filename });
  functions.set(file, created);
  loadedPaths.add(filename).add(pathOf(file.url));
  return created;
}

/** Returns an ES module as Node.js has it, without `require` and `__dirname`. All its positions stay the same. */
export function withoutCommonJs(file: CompiledFile): CompiledFile {
  const head = moduleHead.replace(/require|module|__dirname|__filename/g, (name) => `$${name.slice(0, -2)}$`);
  const strict =
    strictFiles.get(file) ??
    (hasCommonJsNames(file) ? { ...file, code: file.code.replace(moduleHead, () => head) } : file);
  strictFiles.set(file, strict);
  return strict;
}

function hasCommonJsNames({ code }: CompiledFile): boolean {
  return /\b(require|module|__dirname|__filename)\b/.test(code.slice(code.indexOf('\n')));
}

/** Returns whether a file runs through this loader, and not through that of Node.js. */
export function isLoadedFile(path: string): boolean {
  return loadedPaths.has(path);
}

/** The files that a module graph instantiates. */
export interface Files {
  /** Resolves the argument of an `import()` or a `require` in a file. */
  resolve(specifier: string, file: Parent, kind: 'import' | 'require'): Link;
  /** Compiles a file and its static imports without blocking the thread. Returns undefined if that is done. */
  prepare(url: string): Promise<void> | undefined;
  /** Returns a file. Blocks the thread to compile it, if necessary. */
  file(url: string): CompiledFile;
}

const packageCode = new Map<string, CompiledFile>();
const packageLinks = new Map<string, Link>();

/** As in Node.js, a thread reads each file of a package once, when it is first needed. */
export const packageFiles: Files = {
  resolve(specifier, { url }, kind) {
    const key = `${kind} ${url} ${specifier}`;
    const link = packageLinks.get(key) ?? resolveLink(specifier, url, kind);
    packageLinks.set(key, link);
    return link;
  },
  prepare: () => undefined,
  file(url) {
    const file = packageCode.get(url) ?? transformSync(compilePackageFile(url));
    packageCode.set(url, file);
    if (file.sourceMap !== '') mapStackTraces(file);
    return file;
  },
};

export class ModuleFiles implements Files {
  readonly #files: Map<string, CompiledFile>;
  readonly #entries: Map<string, Link>;

  constructor({ entry, files, coverageChannel }: ModuleScript) {
    if (coverageChannel !== undefined) startCounting(files, coverageChannel);
    this.#files = new Map(files.map((file) => [file.url, file]));
    const links = files.flatMap((file) => [...file.requires, ...file.dynamicImports, ...file.imports]);
    this.#entries = new Map([...links.map((link) => [link.url, link] as const), [entry.specifier, entry]]);
  }

  /** Returns how the module at a URL is loaded. */
  entryAt(url: string): Link {
    const entry = this.#entries.get(url) ?? resolveEntry(url);
    this.#entries.set(url, entry);
    return entry;
  }

  resolve(specifier: string, file: Parent, kind: 'import' | 'require'): Link {
    const literals = kind === 'import' ? file.dynamicImports : file.requires;
    return literals?.find((link) => link.specifier === specifier) ?? resolveLink(specifier, file.url, kind);
  }

  prepare(url: string): Promise<void> | undefined {
    return this.#files.has(url) ? undefined : transformAsync(this.#compile(url));
  }

  file(url: string): CompiledFile {
    if (!this.#files.has(url)) transformSync(this.#compile(url));
    const file = this.#files.get(url) as CompiledFile;
    mapStackTraces(file);
    return file;
  }

  *#compile(url: string): Transforming<void> {
    const { file } = yield* compileFile(url);
    this.#files.set(url, file);
    for (const link of file.imports)
      if (link.loader === 'own' && !this.#files.has(link.url)) yield* this.#compile(link.url);
  }
}
