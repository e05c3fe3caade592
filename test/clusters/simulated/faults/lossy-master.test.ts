/** A master that loses a part of its messages can still renew its leases, but cannot do the work of a leader. */
import { filter, firstValueFrom } from 'rxjs';
import { expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import type { FaultRule } from '../../../../src/runtime/host/faults/link-faults.ts';

/** Returns who has stepped down for lossy links within a time, while master-0 leads all but the store. */
async function stepDowns(rules: readonly FaultRule[], forMs: number, seed = 1): Promise<readonly string[]> {
  const options = { masters: 3, nodes: 0, controllers: ['replicaset-controller'], timing: { roleLeaseSeconds: 15 } };
  await using cluster = await Cluster.start({ simulated: { seed }, ...options });
  await cluster.kill('master-0/store');
  await cluster.store.put('elected', 'another');
  await cluster.restart('master-0/store');
  const rivals = ['master-1', 'master-2'].flatMap((master) => [`${master}/controllers`, `${master}/scheduler`]);
  for (const rival of rivals) await cluster.kill(rival);
  for (const role of ['controllers', 'scheduler'] as const)
    await firstValueFrom(cluster.roleLeader$(role).pipe(filter((found) => found?.leader === 'master-0')));
  for (const rival of rivals) await cluster.restart(rival);
  const actors: string[] = [];
  cluster.inspection.logs$.subscribe(({ actor, fields }) => {
    if (String(fields?.['reason']).includes('lose messages')) actors.push(actor);
  });
  await cluster.disturb(...rules);
  await cluster.sleep(forMs);
  return actors.toSorted();
}

function around(master: string, fault: Partial<FaultRule>): readonly FaultRule[] {
  return [
    { from: master, to: '*', ...fault },
    { from: '*', to: master, ...fault },
  ];
}

test.each([
  // A leader probes its links after a slow renewal. With a delay, each renewal is slow.
  [{ drop: 0.2, delayMinMs: 110 }, 25_000],
  [{ drop: 0.5, delayMinMs: 110 }, 25_000],
  [{ drop: 0.2 }, 120_000],
])('the leaders on a master whose links have the fault %j step down within %d ms', async (fault, forMs) => {
  for (const seed of [1, 2, 3]) {
    const actors = new Set(await stepDowns(around('master-0', fault), forMs, seed));
    expect.soft([...actors], `seed ${seed}`).toEqual(['master-0/controllers', 'master-0/scheduler']);
  }
});

test('leaders stay if their links are only slow, or if another master loses messages', async () => {
  expect(await stepDowns(around('master-0', { delayMinMs: 100, delayMaxMs: 600 }), 20_000)).toEqual([]);
  const slow = around('master-0', { delayMinMs: 150 });
  expect(await stepDowns([...slow, ...around('master-2', { drop: 0.5 })], 20_000)).toEqual([]);
});

test('if all masters lose messages, each leader steps down only once in a while', async () => {
  const actors = await stepDowns([{ from: '*', to: '*', drop: 0.2, delayMinMs: 110 }], 29_000);
  expect(actors.length).toBeGreaterThan(0);
  expect(actors).toEqual([...new Set(actors)]);
});
