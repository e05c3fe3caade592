/** Bundles each page of src/pages into a script and a style sheet. */
import { existsSync, readdirSync } from 'node:fs';
import { build } from 'esbuild';

export async function writePages(outdir: string): Promise<void> {
  const mainOf = (name: string): string => `src/pages/${name}/main.tsx`;
  const names = readdirSync('src/pages').filter((name) => existsSync(mainOf(name)));
  await build({
    bundle: true,
    minify: true,
    platform: 'browser',
    target: 'es2022',
    logLevel: 'warning',
    entryPoints: names.map((name) => ({ in: mainOf(name), out: name })),
    outdir,
  });
}
