/** Locks and elections keep the same promises to programs and to actors. */
import { firstValueFrom } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { contender, jobRunner } from './lock-actors.ts';

const start = (options = {}) => Cluster.start({ kubernetes: false, simulated: { seed: 1 }, ...options });
const limit = { timeoutMs: 3_000 };
const ofProgram = async (hold) => (await hold).fence.key;
const ofActor = (kind) => (cluster, name) =>
  cluster
    .actor('contender')
    .ask('key', [kind, name], limit)
    .catch((error) => Promise.reject(error.cause ?? error));

describe.each([
  ['acquireLock', (cluster, name) => ofProgram(cluster.acquireLock(name, limit))],
  ['tryLock', (cluster, name) => ofProgram(cluster.tryLock(name, limit))],
  ['winElection', (cluster, name) => ofProgram(cluster.winElection(name, 'ann', limit))],
  ['lock$', ofActor('lock$')],
  ['leadership$', ofActor('leadership$')],
])('%s', (_call, keyOf) => {
  test('stores a name as UTF-8', async () => {
    await using cluster = await start();
    await cluster.spawn('contender', contender);
    for (const name of ['cafe', 'café', '打印机', '🔒']) {
      const key = Buffer.from(await keyOf(cluster, name), 'latin1').toString();
      expect(key.split('/')[1]).toBe(name);
    }
  });

  test('fails if the store refuses the name', async () => {
    await using cluster = await start();
    await cluster.spawn('contender', contender);
    const name = 'StoreRequestError';
    await expect(keyOf(cluster, 'x'.repeat(2_000_000))).rejects.toMatchObject({ name, code: 'requestTooLarge' });
  });
});

test('candidates queue and are observed under a name in any script', async () => {
  await using cluster = await start();
  const first = await cluster.winElection('選挙', 'Zoë', limit);
  const second = cluster.winElection('選挙', '太郎', limit);
  expect(await firstValueFrom(cluster.leaderOf$('選挙'))).toBe('Zoë');
  await first.release();
  await second;
  expect(await firstValueFrom(cluster.leaderOf$('選挙'))).toBe('太郎');
});

test.each(['lock$', 'leadership$'])('an actor that is stopping does not compete again with %s', async (args) => {
  await using cluster = await start();
  const actor = await cluster.spawn('runner', jobRunner, { args });
  await cluster.sleep(1_000);
  const keys = async () => (await cluster.store.range({ start: 'election', end: 'lock0' })).keyValues;
  expect(await keys()).toHaveLength(1);
  const beganMs = cluster.nowMs();
  await actor.stop();
  expect(cluster.nowMs() - beganMs).toBeLessThan(500);
  expect(await keys()).toEqual([]);
});
