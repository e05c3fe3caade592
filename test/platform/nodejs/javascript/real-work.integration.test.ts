/** Nothing real enters a simulation without a word: it takes no virtual time, or it is reported with its line. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { join } from 'node:path';
import { setTimeout as realSleep } from 'node:timers/promises';
import { filter, firstValueFrom } from 'rxjs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { stress } from '../../../../src/lab.ts';
import { escapes, finite, useLocks, warned } from './real-work-actor.mjs';

const bare = { kubernetes: false, masters: 1, simulated: { seed: 1 } } as const;
const module = join(import.meta.dirname, 'real-work-actor.mjs');

async function start() {
  const warnings: string[] = [];
  const warn = vi
    .spyOn(process, 'emitWarning')
    .mockImplementation((text, type) => type === 'SimulationWarning' && warnings.push(text));
  const cluster = await Cluster.start(bare);
  onTestFinished(() => cluster.stop().finally(() => warn.mockRestore()));
  return { cluster, warnings, actor: await cluster.spawn('actor', module) };
}

async function serverPort(): Promise<number> {
  const server = createServer((_, response) => response.end()).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close().closeAllConnections());
  await once(server, 'listening');
  return server.address().port;
}

test.each(Object.keys(finite))('%s has the result of Node.js, and takes no virtual time', async (name) => {
  const { actor, warnings } = await start();
  expect(await actor.ask('finite', name)).toEqual([await finite[name](), 0]);
  expect(warnings).toEqual([]);
});

test('results have the order of their calls, and a loop of them lets a timer fire', async () => {
  const { actor } = await start();
  expect([await actor.ask('race'), await actor.ask('hashUntilTimeout')]).toEqual([100_000, 'ended']);
});

test('the clocks that Node.js reads natively are simulated, and each thread has its own marks', async () => {
  const { cluster, actor } = await start();
  for (const each of [actor, await cluster.spawn('other', module)])
    expect(await each.ask('clocks', null, { timeoutMs: 20_000 })).toEqual([Array(8).fill(10), 3]);
});

test.each(Object.keys({ ...escapes, ...warned }))('the verdict names the line that calls %s', async (name) => {
  const port = await serverPort();
  const workloads = [{ rate: 10, clients: 1, run: ({ cluster }) => cluster.actor('actor').ask('leak', [name, port]) }];
  const verdict = await stress({
    ...bare,
    seconds: 0.2,
    setup: (cluster) => cluster.spawn('actor', module),
    workloads,
  });
  expect(verdict.text).toMatch(new RegExp(`real-work-actor\\.mjs:\\d+ calls ${name}, which is (a )?real`));
  expect(verdict.outcome).toBe('unknown');
  expect(verdict.text.includes('add accept:'), 'only an escape cannot be accepted').toBe(!(name in escapes));
});

test('a workload that uses a socket from before the test is undecided', async () => {
  const socket = connect(await serverPort(), '127.0.0.1');
  onTestFinished(() => void socket.destroy());
  await once(socket, 'connect');
  const verdict = await stress({ ...bare, seconds: 0.2, workloads: [{ rate: 10, run: () => socket.write('\r\n') }] });
  expect(verdict).toMatchObject({ outcome: 'unknown', warning: expect.stringContaining('calls write') });
});

test('Web Locks work as in Node.js, and end with their thread or run', async () => {
  const { cluster, actor } = await start();
  expect(await actor.ask('useLocks')).toEqual(await useLocks());
  const rival = await cluster.spawn('rival', module);
  await actor.ask('lead');
  const waiting = rival.ask('lead');
  expect(await Promise.race([waiting, cluster.sleep(1_000)])).toBeUndefined();
  await actor.kill();
  expect([await waiting, await (await start()).actor.ask('lead')]).toEqual(['leads', 'leads']);
});

test('time that passes for a subscription gets a warning, unless the program has waited for it', async () => {
  const { cluster, warnings } = await start();
  const logging = cluster.events$.subscribe();
  await cluster.store.put('key', 'value', { lease: await cluster.store.grantLease(5) });
  await firstValueFrom(cluster.store.watch('key').pipe(filter(({ type }) => type === 'delete')));
  await cluster.sleep(1);
  expect(warnings).toEqual([]);
  const beforeMs = cluster.nowMs();
  await expect.poll(() => cluster.nowMs()).toBeGreaterThan(beforeMs);
  logging.unsubscribe();
  expect(warnings).toEqual([expect.stringContaining('while your program waited for something real')]);
});

test('a real timer of the program gets a warning once the cluster has outrun it', async () => {
  const { cluster, warnings } = await start();
  await realSleep(1);
  const timer = setTimeout(() => {}, 100_000);
  onTestFinished(() => clearTimeout(timer));
  await cluster.sleep(90_000);
  expect(warnings).toEqual([]);
  await cluster.sleep(20_000);
  expect(warnings).toEqual([expect.stringMatching(/test\.ts:\d+ calls setTimeout for a real timer of 100000 ms/)]);
});
