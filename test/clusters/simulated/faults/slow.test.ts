/** A master that is slow but not dead: it still leads, requests wait for it, and the status and `stress` say so. */
import { expect, test } from 'vitest';
import { troubleOf } from '../../../../src/cli/core/reports.ts';
import { Cluster } from '../../../../src/index.ts';
import { stress } from '../../../../src/lab.ts';

const options = { masters: 3, nodes: 0, controllers: [], simulated: { seed: 5 } };

/** The longest of some writes, in milliseconds. */
async function longestWriteMs(cluster: Cluster): Promise<number> {
  let longestMs = 0;
  for (let count = 0; count < 10; count += 1) {
    const beganMs = cluster.nowMs();
    await cluster.store.put('key', 'value');
    longestMs = Math.max(longestMs, cluster.nowMs() - beganMs);
  }
  return longestMs;
}

test('a slow leader stays leader, and the status distinguishes it from a dead one', async () => {
  await using cluster = await Cluster.start(options);
  const { name } = await cluster.leader();
  await cluster.slow(name, { runMs: 10, ofMs: 200 });
  await cluster.sleep(2_000);
  expect(await longestWriteMs(cluster)).toBeGreaterThan(100);
  const { leader, masters } = await cluster.status();
  expect(leader).toBe(name);
  const troubles = new Map(masters.map((master) => [master.name, troubleOf(master)]));
  expect(troubles.get(name)).toMatch(/^slow: requests wait \d\d ms$/);
  troubles.delete(name);
  expect([...troubles.values()]).toEqual(['-', '-']);
  await cluster.resume(name);
  expect(await longestWriteMs(cluster)).toBeLessThan(50);
  await cluster.sleep(3_000);
  expect((await cluster.status()).masters.map(troubleOf)).toEqual(['-', '-', '-']);
  await cluster.member(name).slow({ runMs: 10, ofMs: 200, forMs: 500 });
  await cluster.sleep(600);
  expect(await longestWriteMs(cluster)).toBeLessThan(50);
});

test.for([
  { ofMs: 200, stays: true },
  { ofMs: 2_000, stays: false },
])('a leader that runs for 10 of $ofMs ms stays leader: $stays', async ({ ofMs, stays }) => {
  for (let seed = 1; seed <= 5; seed += 1) {
    await using cluster = await Cluster.start({ masters: 3, nodes: 0, simulated: { seed } });
    const before = await cluster.status();
    await cluster.faults.run({ steps: [{ slow: 'leader', run: '10ms', of: ofMs, for: '4s' }] });
    const after = await cluster.status();
    expect([after.leader === before.leader, after.term === before.term], `seed ${seed}`).toEqual([stays, stays]);
  }
});

test('a stress run with a slow leader says which master was slow, and one without does not', async () => {
  const slow = { steps: [{ slow: 'leader', run: '10ms', of: '200ms', for: '3s' }] } as const;
  const run = { ...options, workloads: ['registers'], seconds: 3 } as const;
  const verdict = await stress({ ...run, faults: slow });
  expect(verdict.ok).toBe(true);
  expect(verdict.slowMasters).toMatchObject([{ isLeader: true }]);
  expect(verdict.text).toMatch(/slow {6}master-\d, while it was the store leader: requests waited \d\d ms on average/);
  expect((await stress(run)).slowMasters).toEqual([]);
});

test('an invalid slowdown is rejected', async () => {
  await using cluster = await Cluster.start(options);
  await expect(cluster.slow('master-0', { runMs: 200, ofMs: 200 })).rejects.toThrow(
    'runMs must be above 0 and below ofMs, not 200 of 200',
  );
  await expect(cluster.slow('master-0', {} as never)).rejects.toThrow('runMs');
  const steps = [{ slow: 'leader', run: '300ms', of: '200ms', for: '1s' }] as const;
  await expect(cluster.faults.run({ steps })).rejects.toThrow('steps[0].run');
});
