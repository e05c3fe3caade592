/**
 * Makes a file count in Vitest's coverage. Vitest reads V8's counts as offsets in the code that Vite has made of the
 * file, so that code must run in place of ours, under the name of the file and with each character at the same offset.
 */

import { fileURLToPath } from 'node:url';
import { Script } from 'node:vm';
import type { CompiledFile, Link } from '../../../../runtime/ports/modules-port.ts';
import { isInline } from '../module-url.ts';
import { resolveLink } from '../resolve.ts';
import { fileVariables, moduleHead } from '../transform.ts';
import type { VitestWorker } from './vitest-worker.ts';

const staticImport = /await __vite_ssr_import__\("(?:[^"\\]|\\.)*"(?:, \{.*?\})?\)/g;
const dynamicImport = /__vite_ssr_dynamic_import__\("([^"\\]+)"/g;

/** The variables that Vite's code expects. They are declared after the code, because it must keep its offset. */
const viteScope = `
  const __vite_ssr_exports__ = (__host.exports = { __proto__: null }), __vite_ssr_import_meta__ = __host.meta;
  const __vite_ssr_exportName__ = (name, get) => Object.defineProperty(__vite_ssr_exports__, name, { get, enumerable: true });
  const __vite_ssr_exportAll__ = () => {}, __vite_ssr_dynamic_import__ = __load;
  ${fileVariables}`;

/** Returns the file with Vite's code, or unchanged if that does not fit into our module graph. */
export async function coveredFile(file: CompiledFile, vitest: VitestWorker): Promise<CompiledFile> {
  if (file.format === 'commonjs' || file.url.includes('?')) return file;
  if (isInline(file.url)) return file;
  const name = fileURLToPath(file.url).replaceAll('\\', '/');
  try {
    const { code: original, sourceMap: originalMap } = await vitest.codeOf(name);
    if (!originalMap || (original.match(staticImport) ?? []).length !== file.imports.length) return file;
    const code = wrap(original, file, vitest.startOffset);
    // Vite leaves syntax, such as decorators, that this version of Node.js may not have.
    void new Script(code);
    const { names, mappings } = JSON.parse(originalMap);
    const sourceMap = JSON.stringify({ version: 3, sources: [file.url], names, mappings });
    const dynamicImports = [...original.matchAll(dynamicImport)].map(([, id = '']) => linkOf(id, file, vitest));
    return { ...file, name, code, sourceMap, dynamicImports };
  } catch {
    return file;
  }
}

/**
 * Wraps Vite's code in a two-step generator, as transform.ts does: the first step ends at the first import, and the
 * second runs the module body. Replacements are padded so that no character moves.
 */
function wrap(original: string, { format, imports }: CompiledFile, startOffset: number): string {
  let count = 0;
  const body = original.replace(staticImport, (call) =>
    `(${count === 0 ? 'yield,' : ''}__imports.m${count++})`.padEnd(call.length),
  );
  const generator = `${format === 'async module' ? 'async ' : ''}function* __steps() {${imports.length > 0 ? '' : 'yield;'}`;
  const head = `(${moduleHead} { 'use strict'; ${generator}`;
  if (head.length > startOffset) throw new RangeError(`Vitest's wrapper has only ${startOffset} characters`);
  return `${head.padEnd(startOffset)}${body}\n}${viteScope} return __steps })`;
}

function linkOf(id: string, { url, dynamicImports }: CompiledFile, vitest: VitestWorker): Link {
  const resolved = resolveLink(vitest.specifierOf(id), url, 'import');
  return { ...(dynamicImports.find((link) => link.url === resolved.url) ?? resolved), specifier: id };
}
