/**
 * Builds the bundles of actor threads so that the package has their code once. esbuild splits them into modules, each
 * with the code that the same bundles need. This file turns each module into a part of a script, and
 * src/platform/threads/bundle.ts joins the parts of a bundle when a thread starts.
 */
import { mkdir, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { type BuildOptions, build, transform } from 'esbuild';

/** esbuild writes each of these statements at the start of a line. */
const importStatement = /^import (?:([^;"]+) from )?"([^"]+)";$/gm;
const exportStatement = /^export (\{[^}]*\});$/m;

/** Writes `parts/*.js` into the folder, and `NAME.json` with the parts of each entry point in their order. */
export async function writeBundles(
  options: BuildOptions,
  entryPoints: string[],
  folder: string,
  lineLimit: number,
): Promise<void> {
  const { outputFiles, metafile } = await build({
    ...options,
    entryPoints,
    format: 'esm',
    splitting: true,
    sourcemap: false,
    define: { 'import.meta.url': 'bundleUrl' },
    outdir: '.',
    entryNames: '[name]',
    write: false,
    metafile: true,
  });
  const { outputs } = metafile;
  const importsOf = (file: string, kind = 'import-statement') =>
    outputs[file]?.imports.filter((each) => each.kind === kind) ?? [];
  const partsOf = (file: string): string[] => [
    ...new Set([...importsOf(file).flatMap(({ path, external }) => (external ? [] : partsOf(path))), file]),
  ];
  await mkdir(join(folder, 'parts'), { recursive: true });
  const written = outputFiles.map(async ({ path, text }) => {
    const file = basename(path);
    if (
      importsOf(file, 'dynamic-import').some(({ path: later }) => !later.startsWith('node:')) ||
      text.includes('__esm(')
    ) {
      throw new Error(`${file} loads a module later, which a script cannot do: use loadModule or a static import`);
    }
    if (text.match(importStatement)?.length !== (importsOf(file).length || undefined)) {
      throw new Error(`${file} has a text with a line that looks like an import`);
    }
    const small = { minifyWhitespace: true, minifySyntax: true, lineLimit };
    await writeFile(join(folder, 'parts', file), (await transform(asPart(file, text), small)).code);
    if (outputs[file]?.entryPoint === undefined) return;
    await writeFile(join(folder, file.replace(/js$/, 'json')), JSON.stringify(partsOf(file)));
  });
  await Promise.all(written);
}

/** Imports become constants, so calls between parts cost the same as calls within one. */
function asPart(file: string, module: string): string {
  const body = module
    .replace(importStatement, (_, names: string | undefined, from: string) => {
      const source = from.startsWith('.') ? `__parts['${basename(from)}']` : `require('${from}')`;
      if (names === undefined) return `${source};`;
      const patterns = names.match(/\{[^}]*\}|[\w$]+(?=,|$)/g) ?? [];
      return patterns.map((pattern) => `const ${pattern.replaceAll(' as ', ': ')} = ${source};`).join('');
    })
    .replaceAll('import("node:', 'importModule("node:')
    .replace(exportStatement, (_, names: string) => `return ${names.replace(/([\w$]+) as ([\w$]+)/g, '$2: $1')};`);
  return `__parts['${file}'] = (() => {\n${body}\n})();`;
}
