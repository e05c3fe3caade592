/** Runs simulated clusters in Chromium with `threemaster/browser`, as it is in the package. */
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { transform } from 'esbuild';
import { expect, onTestFinished } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { browserTest, openUrl } from './browser.ts';
import { traceHashes } from './scenario.ts';

const script = `(async () => {
  const { Cluster, ClusterOptionsError } = await import('/browser.js');
  const { traceHashes } = await import('/scenario.js');
  const onThreads = await Cluster.start().catch((error) => error instanceof ClusterOptionsError && String(error));
  return { hashes: await traceHashes(Cluster.start), onThreads };
})()`;

browserTest('a seed gives the same trace hash in Chromium as in Node.js', async () => {
  const scenario = await transform(await readFile(join(import.meta.dirname, 'scenario.ts')), { loader: 'ts' });
  const library = await readFile(fileURLToPath(new URL('../../../dist/browser.js', import.meta.url)));
  const scripts = { '/scenario.js': scenario.code, '/browser.js': library };
  const server = createServer(({ url }, response) => {
    response.setHeader('content-type', url in scripts ? 'text/javascript' : 'text/html');
    response.end(scripts[url] ?? '');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const page = await openUrl(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
  const inBrowser = page.evaluate(script);
  const hashes = await traceHashes(Cluster.start);
  expect(new Set(hashes).size).toBe(4);
  expect(await inBrowser).toEqual({
    hashes,
    onThreads: expect.stringContaining('ClusterOptionsError: a cluster without the option simulated needs Node.js'),
  });
});
