/**
 * Programs that are paused while they hold a lock, in simulation. They sleep through the lease, another client takes
 * the lock, and then the late write is sent. The fence must refuse it.
 */
import { expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { type KeyChange, keys$, never, type OwnWorkload, stress } from '../../../../src/lab.ts';

const options = { masters: 3, nodes: 0, controllers: [], simulated: { seed: 5 } };

test('a client paused past its lease cannot write under its lock', async () => {
  await using cluster = await Cluster.start(options);
  const lock = await cluster.acquireLock('printer', { ttlSeconds: 1 });
  await lock.put('user', 'ann');
  let isLost = false;
  lock.lost$.subscribe(() => (isLost = true));
  await cluster.pause('program', { forMs: 4_000 });
  const beganMs = cluster.nowMs();
  await expect(lock.put('user', 'ann, late')).rejects.toMatchObject({ code: 'lockLost', definite: true });
  expect(cluster.nowMs() - beganMs).toBeGreaterThan(4_000);
  expect(new TextDecoder().decode((await cluster.store.get('user'))?.value)).toBe('ann');
  await cluster.sleep(1_000);
  expect(isLost).toBe(true);
  await cluster.pause('program');
  const reading = cluster.store.get('user');
  const sleeping = cluster.sleep(10).then(() => cluster.nowMs());
  expect((await cluster.status()).ready).toBe(true);
  const resumedMs = cluster.nowMs();
  await cluster.resume('program');
  await reading;
  expect(await sleeping).toBeGreaterThanOrEqual(resumedMs);
});

test('a short pause only delays a client', async () => {
  await using cluster = await Cluster.start(options);
  await using lock = await cluster.acquireLock('printer', { ttlSeconds: 3 });
  const faults = cluster.faults.run({ steps: [{ pause: 'program', for: '1s' }] });
  await cluster.sleep(10);
  await lock.put('user', 'ann');
  expect((await faults).faults).toMatchObject([{ targets: ['program'], prevented: null }]);
});

/** Increases a number under a lock. */
function counting(isFenced: boolean): OwnWorkload {
  return async ({ cluster }) => {
    const lock = await cluster.acquireLock('number', { ttlSeconds: 1 });
    try {
      const before = await cluster.store.get('number');
      const next = String(1 + (before === undefined ? 0 : Number(new TextDecoder().decode(before.value))));
      await cluster.sleep(20);
      await (isFenced ? lock.put('number', next) : cluster.store.put('number', next));
    } finally {
      await lock.release().catch(() => {});
    }
  };
}

/** A change that does not increase the number by one comes from a client that had lost its lock. */
function isLost(): (change: KeyChange) => boolean {
  let last = 0;
  return ({ value }) => {
    const former = last;
    last = Number(value);
    return last !== former + 1;
  };
}

test('fenced writes lose no increment when clients are paused past their leases', async () => {
  const faults = { steps: [{ at: '500ms', every: '1500ms', times: 8, pause: '50% of clients', for: '1400ms' }] };
  const count = (isFenced: boolean) =>
    stress({
      ...options,
      seconds: 14,
      faults,
      workloads: [{ run: counting(isFenced), clients: 4 }, 'locks'],
      invariants: (cluster) => ({ 'no increase is lost': never(keys$(cluster, 'number'), isLost()) }),
    });
  const careful = await count(true);
  expect(careful.findings.filter(({ outcome }) => outcome === 'violated')).toEqual([]);
  expect(careful.workloads[0]?.outcomes.refused?.count).toBeGreaterThan(0);
  const careless = await count(false);
  const violated = careless.findings.filter(({ outcome }) => outcome === 'violated');
  expect(violated.map(({ claim }) => claim)).toEqual(['no increase is lost']);
});

test('only a pause can have clients as targets', async () => {
  await using cluster = await Cluster.start(options);
  const run = (step: object) => cluster.faults.run({ steps: [step as never] });
  await expect(run({ kill: 'program', for: '1s' })).rejects.toThrow('a member of the cluster');
  const { faults } = await run({ pause: 'random client', for: '1s' });
  expect(faults[0]?.prevented).toBe('there is no client to choose from');
});
