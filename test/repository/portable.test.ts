/** Follows the imports of a simulated cluster, also lazy ones and those of packages, as a bundler for browsers does. */
import { builtinModules } from 'node:module';
import { buildSync } from 'esbuild';
import { rule } from './rule.ts';

function nodeImports(entryPoints: string[]): string[] {
  const { metafile } = buildSync({
    entryPoints,
    bundle: true,
    platform: 'browser',
    format: 'esm',
    external: ['node:*', ...builtinModules],
    metafile: true,
    write: false,
    outdir: 'dist',
  });
  const isOfNode = (path: string): boolean => path.startsWith('node:') || builtinModules.includes(path);
  return Object.entries(metafile.inputs).flatMap(([file, { imports }]) =>
    imports.filter(({ path }) => isOfNode(path)).map(({ path }) => `${file} imports ${path}`),
  );
}

rule('a simulated cluster reaches no module of Node.js', {
  inputs: () => [['src/cluster/cluster.ts', 'src/platform/web/web-platform.ts', 'actors/entries/simulation.ts']],
  problems: nodeImports,
  bad: [['actors/entries/store.ts']],
});
