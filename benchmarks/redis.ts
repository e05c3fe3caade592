/** Measures what the image `redis` adds to a warm simulated run of a service. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { assert } from '../src/base/assert.ts';
import { stress } from '../src/lab.ts';
import { childProcesses } from '../test/support/server-leftovers.ts';
import { childrenCpuMs } from './postgres.ts';
import { needProgram } from './programs.ts';
import { type Figure, median, processorMsOf } from './statistics.ts';

const storeUrl = pathToFileURL('test/external/redis/store.mjs').href;
const requests = 40;
const rounds = { warming: 5, measured: 15 };

/** Counts its requests in Redis, or without REDIS in a variable. */
const service = `import { createServer } from 'node:http';
  import { connect } from 'node:net';
  import { createInterface } from 'node:readline';
  const waiting = [];
  const redis = process.env.REDIS && connect(6379, 'redis');
  if (redis) createInterface(redis).on('line', (reply) => waiting.shift().end(reply));
  let count = 0;
  createServer((_, response) => {
    if (!redis) return response.end(String(++count));
    waiting.push(response);
    redis.write('*2\\r\\n$4\\r\\nINCR\\r\\n$5\\r\\ncount\\r\\n');
  }).listen(80);`;

export async function benchRedis(): Promise<Figure[]> {
  for (const name of ['redis-server', 'redis-cli', 'cc'] as const) needProgram(name);
  const folder = mkdtempSync(join(tmpdir(), 'threemaster-bench-'));
  const module = join(folder, 'counter.mjs');
  writeFileSync(module, service);
  const samples = { without: [] as number[], with: [] as number[] };
  try {
    for (let seed = 1; seed <= rounds.warming + rounds.measured; seed += 1)
      for (const [name, all] of Object.entries(samples)) {
        const before = childrenCpuMs();
        const ownMs = await processorMsOf(() => run(module, seed, name === 'with'));
        // The time of a process counts once its parent has waited for it.
        while (childProcesses().some(({ name }) => /-(?:server|cli)$/.test(name))) await sleep(1);
        if (seed > rounds.warming) all.push(ownMs + childrenCpuMs() - before);
      }
  } finally {
    rmSync(folder, { recursive: true });
  }
  const unit = 'ms of CPU time';
  return [
    { name: `a run with ${requests} requests, without Redis`, value: median(samples.without), unit },
    { name: 'with Redis, appendfsync always and a probe each 5 s', value: median(samples.with), unit },
    { name: 'ratio', value: median(samples.with) / median(samples.without), unit: 'times' },
  ];
}

async function run(module: string, seed: number, hasRedis: boolean): Promise<void> {
  const { deploy } = await import(storeUrl);
  const verdict = await stress({
    runtime: 'worker',
    images: { counter: module },
    simulated: { seed },
    seconds: requests / 5,
    async setup(cluster) {
      const args = ['--appendonly', 'yes', '--appendfsync', 'always'];
      const readinessProbe = { exec: { command: ['redis-cli', 'ping'] }, periodSeconds: 5 };
      if (hasRedis) await deploy(cluster, { args, readinessProbe });
      const env = [{ name: 'REDIS', value: hasRedis ? 'yes' : '' }];
      const ready = { tcpSocket: { port: 80 }, periodSeconds: 5 };
      await deploy(cluster, { name: 'counter', image: 'counter', env, readinessProbe: ready });
    },
    workloads: [{ rate: 5, run: async () => (await fetch('http://counter')).text() }],
  });
  assert(verdict.ok && (verdict.workloads[0]?.outcomes.done?.count ?? 0) >= 0.95 * requests, verdict.text);
}
