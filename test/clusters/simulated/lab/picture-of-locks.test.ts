/** The picture of a run shows who believes that they hold each lock, leadership and Lease. */
import { expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { Timeline } from '../../../../src/lab.ts';
import holder from './lock-holder.ts';

const options = { masters: 3, nodes: 0, controllers: [], scheduler: false } as const;

function holdersIn(timeline: Timeline): Record<string, string[]> {
  const lanes = timeline.picture.recording.lanes.filter(({ type }) => type === 'lock');
  return Object.fromEntries(lanes.map(({ name, states }) => [name, states.map(({ text }) => text)]));
}

test('a paused holder is shown beside its successor, and a dead one is not', async () => {
  await using cluster = await Cluster.start({ ...options, simulated: { seed: 1 } });
  await cluster.spawn('one', holder, { member: 'master-1' });
  await cluster.sleep(500);
  using timeline = new Timeline(cluster);
  await cluster.spawn('two', holder, { member: 'master-2' });
  await cluster.faults.run({ steps: [{ pause: 'master-1', for: '5s' }] });
  await cluster.sleep(1_000);
  await cluster.kill('master-2');
  await cluster.sleep(5_000);
  const course = ['one', 'one and two', 'two', 'nobody', 'one'];
  expect(holdersIn(timeline)).toEqual({ 'lock "primary"': course, 'leadership of "boss"': course });
  expect(timeline.toSvg()).toMatch(/class="contested"[^>]*><title>one and two</);
});

test.each([{ simulated: { seed: 1 } }, {}])('the program and the holders of Leases are shown: %o', async (mode) => {
  await using cluster = await Cluster.start({ ...options, ...mode });
  using timeline = new Timeline(cluster);
  const logged: string[] = [];
  cluster.logs$.subscribe(({ actor, message }) => actor === 'one' && logged.push(message));
  const lock = await cluster.acquireLock('primary');
  await cluster.spawn('one', holder);
  await lock.release();
  const lease = { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata: { name: 'operator' } };
  await cluster.apply({ ...lease, spec: { holderIdentity: 'pod-1' } });
  const lastHolders = async () => {
    await cluster.sleep(50);
    return Object.entries(holdersIn(timeline)).map(([name, texts]) => `${name}: ${texts.at(-1)}`);
  };
  const expected = ['lock "primary": one', 'leadership of "boss": one', 'Lease operator: pod-1'];
  await expect.poll(async () => new Set(await lastHolders()), { timeout: 20_000 }).toEqual(new Set(expected));
  expect(holdersIn(timeline)['lock "primary"']).toEqual(['nobody', 'program', 'nobody', 'one']);
  expect(logged).toEqual([]);
});

test('a request that finds no API server is drawn as failed', async () => {
  await using cluster = await Cluster.start({ ...options, masters: 1, simulated: { seed: 1 } });
  using timeline = new Timeline(cluster);
  await cluster.kill('master-0');
  await expect(cluster.api.get('namespace/default', { timeoutMs: 100 })).rejects.toThrow('no API server');
  expect(timeline.toSvg()).toMatch(/class="failed"[^>]*><title>no API server is running</);
});

test('a fork knows the holders, and hundreds of other locks do not hide two of them', async () => {
  await using original = await Cluster.start({ masters: 3, kubernetes: false, simulated: { seed: 1 } });
  await original.spawn('one', holder, { member: 'master-1' });
  await original.sleep(500);
  await using cluster = await original.fork();
  using timeline = new Timeline(cluster);
  for (let index = 0; index < 205; index += 1) await (await cluster.acquireLock(`job-${index}`)).release();
  await cluster.spawn('two', holder, { member: 'master-2' });
  await cluster.faults.run({ steps: [{ pause: 'master-1', for: '5s' }] });
  expect(holdersIn(timeline)['lock "primary"'].slice(0, 2)).toEqual(['one', 'one and two']);
});
