/** What a simulation adds to Redis: faults of its disk, a seed that repeats it, and the limits of lockstep. */

import dns from 'node:dns';
import { readdirSync } from 'node:fs';
import { promisify } from 'node:util';
import { describe, expect, test } from 'vitest';
import type { Cluster } from '../../../src/index.ts';
import { installedRedis } from '../../support/installed-redis.ts';
import { allLost, decidePowerFailures } from '../../support/power-failures.ts';
import { childProcesses } from '../../support/server-leftovers.ts';
import { inSimulation } from './modes.ts';
import { command, deploy, image, session, until } from './store.mjs';

/** As ioredis does, this keeps the function that it finds when it is loaded. */
const earlyLookup = promisify(dns.lookup);
const withLog = (fsync: string) => ({ args: ['--appendonly', 'yes', '--appendfsync', fsync] });

/** Resolves with the number of acknowledged writes that a fault has cost. */
async function lostWrites(cluster: Cluster, fsync: string, target: string): Promise<number> {
  await deploy(cluster, withLog(fsync));
  const send = session();
  for (let count = 0; count < 40; count++) await send('RPUSH', 'writes', 'x'.repeat(700));
  await cluster.kill(target);
  if (target === 'node-0') await cluster.restart(target);
  await cluster.sleep(1_000);
  const [length] = await until(cluster, async () => [await command('redis', 'LLEN', 'writes')]);
  return 40 - length;
}

describe.runIf(installedRedis !== null)('a simulated Redis', () => {
  test.for([
    ['always', 'node-0', false],
    ['everysec', 'pod/redis-0', false],
    ['everysec', 'node-0', true],
  ] as const)(
    'with appendfsync %s, starts again after a kill of %s. It can lose writes: %s',
    async ([fsync, target, canLose]) => {
      const losses: number[] = [];
      const run = (seed: number) =>
        inSimulation(async (cluster) => losses.push(await lostWrites(cluster, fsync, target)), { simulated: { seed } });
      // Without the rules of ext4, some of these seeds leave zeros in the log, which Redis refuses to load.
      for (let seed = 1; seed <= (canLose ? 20 : 3); seed++) await run(seed);
      decidePowerFailures(allLost);
      await run(1);
      if (canLose) expect(losses.at(-1)).toBeGreaterThan(0);
      else expect(new Set(losses)).toEqual(new Set([0]));
    },
  );

  test('meets a full disk, and the clock of its node', () =>
    inSimulation(async (cluster) => {
      await deploy(cluster, withLog('everysec'));
      const send = session();
      await send('SET', 'lease', 'x', 'PX', 2_000);
      const steps = [
        { fullDisk: 'node-0', for: '1s' },
        { skewClock: 'node-0', by: '3s', for: '1s' },
      ] as const;
      void cluster.faults.run({ steps });
      await cluster.sleep(100);
      expect(await send('GET', 'lease')).toBeNull();
      await send('SET', 'large', 'x'.repeat(10_000)).catch(() => {});
      await expect(send('SET', 'a', '1')).rejects.toThrow('No space left on device');
      await until(cluster, () => send('SET', 'a', '1'));
    }));

  test('repeats its time, IDs and random choices with the seed, and leaves nothing behind', async () => {
    const values: unknown[] = [];
    const work = async (cluster: Cluster) => {
      await deploy(cluster, withLog('everysec'));
      const send = session();
      await send('SADD', 'set', ...Array.from({ length: 600 }, (_, index) => `member-${index}`));
      await send('BGREWRITEAOF');
      const script = 'return { tostring({}), tostring(type), math.random(1e9) }';
      const calls = [
        ['SPOP', 'set', 3],
        ['TIME'],
        ['XADD', 'log', '*', 'a', 1],
        ['EVAL', script, 0],
        ['INFO', 'everything'],
      ];
      values.push(await Promise.all(calls.map((words) => send(...words))));
    };
    // The servers of earlier tests on threads can stay zombies.
    const servers = () => childProcesses().filter(({ name }) => name.endsWith('-server'));
    const earlier = new Set(servers().map(({ pid }) => pid));
    const first = await inSimulation(work);
    await expect.poll(() => servers().filter(({ pid }) => !earlier.has(pid))).toEqual([]);
    const descriptors = readdirSync('/proc/self/fd').length;
    expect(await inSimulation(work)).toEqual(first);
    await inSimulation(work, { simulated: { seed: 2 } });
    expect(values[1]).toEqual(values[0]);
    expect(values[2]).not.toEqual(values[0]);
    await expect.poll(() => readdirSync('/proc/self/fd').length).toBeLessThanOrEqual(descriptors);
  });

  test('is found by a client that has kept the dns.lookup of the machine', () =>
    inSimulation(async (cluster) => {
      const [address] = await deploy(cluster);
      expect(await earlyLookup('redis-0.redis')).toEqual({ address, family: 4 });
      await expect(earlyLookup('redis-1.redis')).rejects.toMatchObject({ code: 'ENOTFOUND' });
    }));

  test('warns of another major version, and of a call that it has refused', async () => {
    const { warning } = await inSimulation(async (cluster) => {
      await deploy(cluster, { image: `${image}:6`, args: ['--enable-module-command', 'yes'] });
      expect(await cluster.podLog('pod/redis-0')).toContain(`${installedRedis?.version}: install version 6`);
      await expect(command('redis', 'MODULE', 'LOAD', 'libm.so.6')).rejects.toThrow('Error loading the extension');
    });
    expect(warning).toContain('-server needs a module');
  });

  test('is stopped if a script never ends', () =>
    inSimulation(async (cluster) => {
      await deploy(cluster);
      await expect(command('redis', 'EVAL', 'while true do end', 0)).rejects.toThrow();
      await until(cluster, async () => (await cluster.podLog('pod/redis-0')).includes('a script did not end'));
    }));
});
