/**
 * Compiles a module of the user, in TypeScript or JavaScript, into one script with all the user's modules that it
 * imports. Unlike an ES module, a script can run many times, each time with new variables that can be collected.
 * Packages stay outside, so all instances share them. See docs/internals/adr/0032-one-loader.md.
 */
import { existsSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { BuildFailure } from 'esbuild';
import { fnv1a } from '../../../base/hash.ts';
import type { CompiledModule } from '../../../runtime/ports/modules-port.ts';
import { loadModule } from '../load-module.ts';
import { fileVariables, userFiles } from './user-files.ts';

interface Compilation {
  readonly module: CompiledModule;
  /** The versions of its files, by path. */
  readonly versions: ReadonlyMap<string, string>;
}

const compilations = new Map<string, Compilation>();

/**
 * Compiles a path, a URL or the name of a package, unless its files are the same as at the last call. Rejects with an
 * error that names the line which cannot be compiled.
 */
export async function compileModule(specifier: string): Promise<CompiledModule> {
  const isPath = specifier.startsWith('.') || (/\.[cm]?[jt]sx?$/.test(specifier) && existsSync(specifier));
  const url = isPath ? pathToFileURL(specifier).href : specifier;
  const known = compilations.get(url);
  if (known !== undefined && [...known.versions].every(([path, version]) => versionOf(path) === version))
    return known.module;
  const compilation = await compile(url);
  compilations.set(url, compilation);
  return compilation.module;
}

/** Ends the process of the compiler. Other users of esbuild on this thread would lose their work. */
export async function stopCompiler(): Promise<void> {
  await (await compiler()).stop();
}

function compiler(): Promise<typeof import('esbuild')> {
  return loadModule('esbuild') as Promise<typeof import('esbuild')>;
}

async function compile(url: string): Promise<Compilation> {
  const file = url.startsWith('file:') ? fileURLToPath(url) : null;
  if (file !== null && !existsSync(file)) throw new Error('the file does not exist');
  const outfile = `${file ?? resolve('module')}.compiled`;
  const packages = new Set<string>();
  const versions = new Map<string, string>();
  const contents = `import * as exported from ${JSON.stringify(file ?? url)}; __host.exported = exported;`;
  const { build } = await compiler();
  const { outputFiles } = await build({
    stdin: { contents, resolveDir: process.cwd() },
    outfile,
    write: false,
    bundle: true,
    format: 'esm',
    platform: 'node',
    target: `node${process.versions.node}`,
    // Packages are found as Node.js finds them.
    conditions: [],
    mainFields: ['main'],
    ignoreAnnotations: true,
    // Workloads are named after their functions.
    keepNames: true,
    banner: { js: "(async (__host, require) => { 'use strict';" },
    footer: { js: '})' },
    define: fileVariables,
    sourcemap: 'external',
    sourcesContent: false,
    logLevel: 'silent',
    plugins: [
      userFiles({ onPackage: (each) => packages.add(each), onFile: (path) => versions.set(path, versionOf(path)) }),
    ],
  }).catch(rethrowFirst);
  const [sourceMap = '', code = ''] = outputFiles.map(({ text }) => text);
  const name = `${outfile}-${fnv1a(code + sourceMap)}`;
  return { module: { url, script: { name, code, sourceMap, packages: [...packages].toSorted() } }, versions };
}

function versionOf(path: string): string {
  const stats = statSync(path, { throwIfNoEntry: false });
  return `${stats?.ctimeMs} ${stats?.size}`;
}

function rethrowFirst(failure: Partial<BuildFailure>): never {
  const [first] = failure.errors ?? [];
  if (first === undefined) throw failure;
  const { text, location } = first;
  const isInFile = location !== null && location.file !== '<stdin>';
  throw new SyntaxError(isInFile ? `${location.file}:${location.line}: ${text}` : text);
}
