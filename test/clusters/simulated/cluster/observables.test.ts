/** Programs that wait for an Observable of a simulated cluster, and the time that passes for them. */
import { setTimeout as delay } from 'node:timers/promises';
import { filter, firstValueFrom, lastValueFrom, take, timeout } from 'rxjs';
import { expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';

function start(seed = 1): Promise<Cluster> {
  return Cluster.start({ simulated: { seed }, masters: 3, nodes: 0, controllers: [] });
}

test('a subscription that stays open changes nothing while calls are awaited', async () => {
  const traces: unknown[] = [];
  for (const isObserved of [false, true]) {
    await using cluster = await start();
    if (isObserved) cluster.events$.subscribe(() => {});
    await (await cluster.leader()).kill();
    await cluster.store.put('key', 'value');
    await cluster.sleep(1_000);
    traces.push([cluster.traceHash(), cluster.nowMs()]);
  }
  expect(traces[1]).toEqual(traces[0]);
});

/** Kills the leader and waits for the next one by `storeLeader$` alone. */
async function failOver(seed: number): Promise<object> {
  await using cluster = await start(seed);
  const former = await cluster.leader();
  await former.kill();
  const next = await firstValueFrom(cluster.storeLeader$.pipe(filter(({ leader }) => leader !== former.name)));
  expect([next.atMs, next.wallMs]).toEqual([cluster.nowMs(), 1_700_000_000_000 + cluster.nowMs()]);
  return { next, trace: cluster.traceHash() };
}

test('time passes for a program that awaits a new leader, and equal seeds stay equal', async () => {
  const first = await failOver(1);
  expect(await failOver(1)).toEqual(first);
  expect(await failOver(2)).not.toEqual(first);
});

test.each(['logs$', 'messages$', 'storeLeader$'] as const)('%s can be awaited', async (name) => {
  await using cluster = await start();
  void cluster.leader().then((leader) => leader.kill());
  expect(await firstValueFrom<unknown>(cluster[name])).toBeDefined();
});

test('an event can be awaited that a fault brings later', async () => {
  await using cluster = await start();
  const beganMs = cluster.nowMs();
  await cluster.pause('master-1', { forMs: 5_000 });
  await firstValueFrom(cluster.events$.pipe(filter(({ type }) => type === 'resumed')));
  expect(cluster.nowMs()).toBe(beganMs + 5_000);
});

test("awaiting an event that never occurs does not block the program's timers, and virtual time eventually stops", async () => {
  await using cluster = await start();
  const never$ = cluster.events$.pipe(filter(({ type }) => type === 'masterAdded'));
  await expect(firstValueFrom(never$.pipe(timeout(1_500)))).rejects.toThrow('Timeout');
  const atMs = cluster.nowMs();
  await delay(100);
  expect(cluster.nowMs()).toBe(atMs);
});

test('watches can be awaited, and a timeout around them does not keep time from passing', async () => {
  await using cluster = await start();
  const written = lastValueFrom(cluster.store.watch('key').pipe(take(2), timeout(20_000)));
  cluster.store.put('key-1', 'a').then(() => cluster.store.put('key-2', 'b'));
  expect((await written).type).toBe('put');
});
