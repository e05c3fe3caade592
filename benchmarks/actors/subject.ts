/** The built package and the actor that the benchmark `actors` measures. */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

export const { Cluster }: typeof import('../../src/index.ts') = await import(
  pathToFileURL(resolve('dist/index.js')).href
);

export const counterModule = resolve('benchmarks/actors/counter.ts');

/** The smallest cluster, so that its own work hides little. */
export const smallCluster = { masters: 1, nodes: 0 } as const;
