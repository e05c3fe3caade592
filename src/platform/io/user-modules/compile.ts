/**
 * Compiles a module of the user, in TypeScript or JavaScript, with all the user's files that it imports. Each file
 * becomes a function, which unlike an ES module can run many times, each time with new variables that can be collected.
 * Packages stay outside, so all instances share them. See docs/internals/adr/0032-one-loader.md.
 */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { fnv1a } from '../../../base/hash.ts';
import type { CompiledFile, CompiledModule, Link, ModuleScript } from '../../../runtime/ports/modules-port.ts';
import { areCurrent, checkImports, compileFile, type Versions } from './compile-file.ts';
import { transformAsync } from './esbuild.ts';
import { resolveLink } from './resolve.ts';
import { coveredFile } from './vitest/covered-file.ts';
import { receiveCounts } from './vitest/thread-counts.ts';
import { VitestWorker } from './vitest/vitest-worker.ts';

interface Compilation {
  readonly module: CompiledModule;
  readonly versions: Versions;
}

const compilations = new Map<string, Compilation>();
/** Many actors of one module can be spawned at once. */
const underway = new Map<string, Promise<Compilation>>();

/**
 * Compiles a path, a URL or the name of a package, unless its files are the same as at the last call. Rejects with an
 * error that names the line which cannot be compiled. With `toleratesMissing`, an import that leads nowhere fails only
 * when its file is loaded.
 */
export async function compileModule(specifier: string, { toleratesMissing = false } = {}): Promise<CompiledModule> {
  const isPath = specifier.startsWith('.') || (/^(?!file:).*\.[cm]?[jt]sx?$/.test(specifier) && existsSync(specifier));
  const url = isPath ? pathToFileURL(specifier).href : specifier;
  const key = `${toleratesMissing} ${url}`;
  const known = compilations.get(key);
  if (known !== undefined && areCurrent(known.versions)) return known.module;
  const compiling = underway.get(key) ?? compile(url, toleratesMissing).finally(() => underway.delete(key));
  underway.set(key, compiling);
  const compilation = await compiling;
  if (compilation.module.script?.files.every(hasAllImports)) compilations.set(key, compilation);
  return compilation.module;
}

/** Resolves the URL of a module, or the name of a package in the working directory. */
export function resolveEntry(url: string): Link {
  try {
    return resolveLink(url, pathToFileURL(resolve('module')).href, 'import');
  } catch (cause) {
    throw url.startsWith('file:') ? new Error('the file does not exist', { cause }) : cause;
  }
}

function hasAllImports({ imports }: CompiledFile): boolean {
  return imports.every(({ problem }) => problem === undefined);
}

async function compile(url: string, toleratesMissing: boolean): Promise<Compilation> {
  const entry = resolveEntry(url);
  const files = new Map<string, CompiledFile>();
  const versions = new Map<string, string>();
  const add = async ({ loader, url: next }: Link): Promise<void> => {
    if (loader !== 'own' || files.has(next)) return;
    const compiled = await transformAsync(compileFile(next));
    if (!toleratesMissing) checkImports(compiled.file);
    files.set(next, compiled.file);
    for (const [path, version] of compiled.versions) versions.set(path, version);
    for (const link of compiled.file.imports) await add(link);
  };
  await add(entry);
  // The loop also visits the files that it adds. One that cannot be compiled fails only if it is ever loaded.
  for (const file of files.values())
    for (const link of [...file.requires, ...file.dynamicImports]) await add(link).catch(() => {});
  const script = { entry, ...(await withCoverage([...files.values()])) };
  return {
    module: { url, script: { name: `${url} ${fnv1a(JSON.stringify(script))}`, ...script } },
    versions,
  };
}

async function withCoverage(files: readonly CompiledFile[]): Promise<Pick<ModuleScript, 'files' | 'coverageChannel'>> {
  const vitest = VitestWorker.measuring();
  if (vitest === undefined) return { files };
  return { files: await Promise.all(files.map((file) => coveredFile(file, vitest))), coverageChannel: receiveCounts() };
}
