/** Runs simulated clusters in Chromium, bundled from the sources with nothing replaced. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json, text } from 'node:stream/consumers';
import { build } from 'esbuild';
import { expect, onTestFinished, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { findPackaged } from '../../installed.ts';
import { traceHashes } from './scenario.ts';

const chromium = findPackaged('chromium');

const flags = [
  '--headless',
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  '--no-proxy-server',
  '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1',
  // Chromium has no sandbox for root.
  ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
];

const page = `<!doctype html><script type="module">
  const result = await import('/script.js').then((module) => module.default, (error) => String(error.stack ?? error));
  await fetch('/', { method: 'POST', body: JSON.stringify(result) });
</script>`;

/** Resolves with the default export of a module that runs in a page, or with its error. */
async function runInBrowser(program: string, module: string): Promise<unknown> {
  const { outputFiles } = await build({
    entryPoints: [module],
    bundle: true,
    platform: 'browser',
    format: 'esm',
    write: false,
  });
  const server = createServer(async (request, response) => {
    if (request.method === 'POST') server.emit('result', await json(request));
    const isScript = request.url === '/script.js';
    response.setHeader('content-type', isScript ? 'text/javascript' : 'text/html');
    response.end(isScript ? outputFiles[0]?.contents : page);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const profile = await mkdtemp(join(tmpdir(), 'chromium-'));
  const browser = spawn(program, [...flags, `--user-data-dir=${profile}`, url], {
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const ended = text(browser.stderr).then((errors) => `Chromium has ended: ${errors}`);
  onTestFinished(async () => {
    browser.kill();
    await ended;
    server.close();
    await rm(profile, { recursive: true, force: true, maxRetries: 5 });
  });
  return Promise.race([once(server, 'result').then(([result]) => result), ended]);
}

test.skipIf(chromium === null)('a seed gives the same trace hash in Chromium as in Node.js', async () => {
  const hashes = await traceHashes(Cluster.start);
  expect(new Set(hashes).size).toBe(4);
  expect(await runInBrowser(chromium ?? '', join(import.meta.dirname, 'page.ts'))).toEqual({
    hashes,
    onThreads: expect.stringContaining('ClusterOptionsError: a cluster without the option simulated needs Node.js'),
  });
});
