/**
 * Writes dist/types: only the declarations that the entry points of the package need. The compiler writes one for every
 * source file, and keeps the file names of the sources, which only newer compilers understand.
 */
import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { dirname, join, posix } from 'node:path';
import { promisify } from 'node:util';
import { entryPoints } from './entry-points.ts';

const entries = Object.values(entryPoints).map((file) => file.replace(/ts$/, 'd.ts'));
/** Newer compilers load the types of Node.js only if a file refers to them. */
const nodeTypes = '/// <reference types="node" />\n';
/**
 * Matches `from './x.ts'`, `declare module './x.ts'`, and `import("./x.ts")`, which the compiler adds for types that the
 * source does not name.
 */
const relativeImport = /(?<before>\bfrom |\bmodule |\bimport\()['"](?<path>\.{1,2}\/[^'"]+)\.ts['"]/g;

/** Matches imports for side effects. They have no declarations. */
const effectImport = /^import '[^']+';\n/gm;

/** The compiler indents by four spaces. Tabs make the package smaller. */
const indentation = /^(?: {4})+/gm;

/**
 * Compiles into a temporary folder and resolves when dist/types is complete. Throws with the output of the compiler.
 */
export async function writeTypes(folder: string): Promise<void> {
  const all = await mkdtemp('.run-types-');
  try {
    await compile(all);
    const waiting = [...entries];
    const taken = new Set(waiting);
    for (const file of waiting) {
      const text = await readFile(join(all, file), 'utf8');
      for (const { groups } of text.matchAll(relativeImport)) {
        const found = posix.join(dirname(file), `${groups?.['path']}.d.ts`);
        if (!taken.has(found)) waiting.push(found);
        taken.add(found);
      }
      await mkdir(join(folder, dirname(file)), { recursive: true });
      await writeFile(
        join(folder, file),
        (entries.includes(file) ? nodeTypes : '') +
          text
            .replace(effectImport, '')
            .replace(relativeImport, "$<before>'$<path>.js'")
            .replace(indentation, (spaces) => '\t'.repeat(spaces.length / 4)),
      );
    }
  } finally {
    await rm(all, { recursive: true, force: true });
  }
}

async function compile(folder: string): Promise<void> {
  const compiler = join(dirname(createRequire(import.meta.url).resolve('typescript/package.json')), 'bin', 'tsc');
  const given = [compiler, '-p', 'tsconfig.build.json', '--outDir', folder];
  await promisify(execFile)(process.execPath, given).catch((error: { readonly stdout?: string }) => {
    throw new Error(`the declarations cannot be made:\n${error.stdout || String(error)}`);
  });
}
