import { transformSync } from 'esbuild';
import { expect, onTestFinished } from 'vitest';
import { Cluster } from '../../../../src/index.ts';

/** Runs the text of an exported test as a part of the current one. */
export async function runExported(source: string): Promise<void> {
  let body;
  const modules = {
    threemaster: { Cluster },
    vitest: { expect, onTestFinished, test: (_name, _options, given) => (body = given) },
  };
  new Function('require', transformSync(source, { loader: 'ts', format: 'cjs' }).code)((name) => modules[name]);
  await body();
}
