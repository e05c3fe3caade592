/** Bundles the code for browsers. */
import { existsSync, readdirSync } from 'node:fs';
import { type BuildOptions, build } from 'esbuild';

const common: BuildOptions = { bundle: true, minify: true, platform: 'browser', target: 'es2025', logLevel: 'warning' };

/** Writes a script and a style sheet for each page of src/additions/pages/browser, the worker of the playground, and the library. */
export async function writeBrowserBundles(): Promise<void> {
  const mainOf = (name: string): string => `src/additions/pages/browser/${name}/main.tsx`;
  const names = readdirSync('src/additions/pages/browser').filter((name) => existsSync(mainOf(name)));
  const pages = names.map((name) => ({ in: mainOf(name), out: name }));
  const worker = { in: 'actors/entries/browser/playground.ts', out: 'playground-worker' };
  const library = { browser: 'actors/entries/browser/library.ts' };
  await Promise.all([
    build({ ...common, entryPoints: [...pages, worker], outdir: 'dist/pages' }),
    // Names are kept for stack traces.
    build({
      ...common,
      minify: false,
      minifyWhitespace: true,
      minifySyntax: true,
      format: 'esm',
      entryPoints: library,
      outdir: 'dist',
    }),
  ]);
}
