/** The files of a compiled module on one thread. All its instances share them. */
import { runInThisContext } from 'node:vm';
import type { CompiledFile, Link, ModuleScript } from '../../../runtime/ports/modules-port.ts';
import { resolveEntry } from './compile.ts';
import { compileFile } from './compile-file.ts';
import { type Transforming, transformAsync, transformSync } from './esbuild.ts';
import { resolveLink } from './resolve.ts';
import { mapStackTraces } from './source-maps.ts';
import { dataUrlOf } from './transform.ts';
import { startCounting } from './vitest/thread-counts.ts';

/** A file from which specifiers are resolved. */
export type Parent = Pick<CompiledFile, 'url'> & Partial<Pick<CompiledFile, 'dynamicImports' | 'requires'>>;

type FileFunction = (...scope: readonly unknown[]) => unknown;

const programs = new Map<string, Program>();
const functions = new WeakMap<CompiledFile, FileFunction>();

export function programOf(script: ModuleScript): Program {
  const program = programs.get(script.name) ?? new Program(script);
  programs.set(script.name, program);
  return program;
}

/** Returns the function that transform.ts has made of a file. Debuggers find the source through its source map. */
export function functionOf(file: CompiledFile): FileFunction {
  const known = functions.get(file);
  if (known !== undefined) return known;
  const code = `${file.code}\n//# sourceMappingURL=${dataUrlOf(file.sourceMap)}`;
  const created: FileFunction = runInThisContext(code, { filename: file.name });
  functions.set(file, created);
  return created;
}

export class Program {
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

  /** Resolves the argument of an `import()` or a `require` in a file. */
  resolve(specifier: string, file: Parent, kind: 'import' | 'require'): Link {
    const literals = kind === 'import' ? file.dynamicImports : file.requires;
    return literals?.find((link) => link.specifier === specifier) ?? resolveLink(specifier, file.url, kind);
  }

  /** Returns whether a link can be followed without compiling. */
  has({ loader, url }: Link): boolean {
    return loader !== 'own' || this.#files.has(url);
  }

  /** Compiles a file whose name was computed, and its static imports. */
  add(url: string): Promise<void> {
    return transformAsync(this.#compile(url));
  }

  /** Returns a file. Blocks the thread to compile it, if necessary. */
  file(url: string): CompiledFile {
    if (!this.#files.has(url)) transformSync(this.#compile(url));
    const file = this.#files.get(url) as CompiledFile;
    mapStackTraces(file);
    return file;
  }

  *#compile(url: string): Transforming<void> {
    const { file } = yield* compileFile(url);
    this.#files.set(url, file);
    for (const link of file.imports) if (!this.has(link)) yield* this.#compile(link.url);
  }
}
