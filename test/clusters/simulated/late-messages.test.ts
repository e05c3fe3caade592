/** A message that has been sent outlives its sender, and a plan can delay or duplicate a single request. */
import { expect, test } from 'vitest';
import { parseFaultPlan } from '../../../src/cluster/faults/core/parse-plan.ts';
import { Cluster, type FaultStep } from '../../../src/index.ts';

const module = new URL('messenger.ts', import.meta.url);
const slowLink = { delay: 'actor a', oneWay: true, by: '500ms', for: '100ms' };
const kill = { at: '200ms', kill: 'actor a', for: '10ms' };
const held = { when: 'actor a sends put key/*', delay: 'that request', by: '500ms' } as const;

/** Starts the actors `a` and `b`, and then a plan. */
async function start(...steps: FaultStep[]): Promise<Cluster> {
  const cluster = await Cluster.start({ kubernetes: false, masters: 1, simulated: { seed: 1 } });
  for (const name of ['a', 'b']) await cluster.spawn(name, module);
  await cluster.actor('b').ask('watch', 'a');
  await cluster.sleep(20);
  await cluster.actor('b').ask('take');
  void cluster.faults.run({ steps });
  await cluster.sleep(20);
  return cluster;
}

async function notesAfter(cluster: Cluster, waitMs: number, name = 'b'): Promise<unknown> {
  await cluster.sleep(waitMs);
  return cluster.actor(name).ask('take');
}

async function keysAfter(cluster: Cluster, waitMs: number): Promise<string[]> {
  await cluster.sleep(waitMs);
  return (await cluster.store.range({ start: 'key/', end: 'key0' })).keyValues.map(({ key }) => key);
}

test('the write of a dead incarnation arrives after that of its successor', async () => {
  await using cluster = await start(slowLink, kill);
  cluster.actor('a').tell('put', 'key/1');
  await cluster.sleep(300);
  cluster.actor('a').tell('put', 'key/2');
  expect(await keysAfter(cluster, 100)).toEqual(['key/2']);
  expect(await keysAfter(cluster, 200)).toEqual(['key/1', 'key/2']);
});

test('tells, replies and items arrive in order, and the news of the death follows them', async () => {
  await using cluster = await start(slowLink, kill);
  cluster.actor('a').tell('forward', 'tell');
  await cluster.sleep(10);
  cluster.actor('b').tell('call', { to: 'a', text: 'reply', afterMs: 0 });
  cluster.actor('b').tell('call', { to: 'a', text: 'never sent', afterMs: 300 });
  await cluster.sleep(10);
  cluster.actor('b').tell('follow', 'a');
  expect(await notesAfter(cluster, 400)).toEqual([]);
  const notes = (await notesAfter(cluster, 200)) as string[];
  expect(notes.slice(0, 3)).toEqual(['tell', 'reply', 'item']);
  expect(notes.slice(3).toSorted()).toEqual(['peerFailed', 'running', 'stream failed', 'terminated']);
});

test('a successor does not get the reply to an ask of its predecessor', async () => {
  await using cluster = await start(slowLink, kill);
  cluster.actor('a').tell('call', { to: 'b', text: 'old', afterMs: 0 });
  await cluster.sleep(300);
  cluster.actor('a').tell('call', { to: 'b', text: 'new', afterMs: 400 });
  expect(await notesAfter(cluster, 500, 'a')).toEqual(['new']);
});

test('a tell arrives although both ends have restarted', async () => {
  await using cluster = await start(slowLink, { ...kill, kill: 'every actor' });
  cluster.actor('a').tell('forward', 'late');
  expect(await notesAfter(cluster, 600)).toEqual(['late']);
});

test('a plan holds back only the request that it names, also in a fork', async () => {
  await using cluster = await start({ ...held, skip: 1 });
  for (const key of ['key/other', 'key/1', 'key/2']) cluster.actor('a').tell('put', key);
  expect(await keysAfter(cluster, 400)).toEqual(['key/1', 'key/other']);
  await using fork = await cluster.fork();
  expect(await cluster.faults.ended()).toMatchObject([
    { faults: [{ fault: 'delay', targets: ['a'], prevented: null }] },
  ]);
  for (const each of [cluster, fork]) expect(await keysAfter(each, 200)).toContain('key/2');
});

test.each([
  ['duplicate', [1, 2, 2, 3, 3, 4]],
  ['drop', [1, 4]],
])('%s hits only the tells that its trigger names', async (kind, notes) => {
  await using cluster = await start({
    when: 'any actor sends tell note',
    skip: 1,
    times: 2,
    [kind]: 'that request',
  });
  for (const number of [1, 2, 3, 4]) cluster.actor('a').tell('forward', number);
  expect(await notesAfter(cluster, 50)).toEqual(notes);
});

test('a message of an actor to itself is left alone', async () => {
  await using cluster = await start({ when: 'any actor sends tell note', duplicate: 'that request' });
  const ended = cluster.faults.ended();
  cluster.actor('b').tell('forward', 1);
  expect(await notesAfter(cluster, 50)).toEqual([1]);
  expect((await ended)[0].faults[0].prevented).toContain('to itself');
});

test.each([
  [true, [4, 5, 6]],
  [false, [3, 5, 6]],
])('with overlap: %s, two partitions let the tells %j through', async (overlap, later) => {
  const cut = { partition: ['actor a', 'actor b'], for: '150ms' };
  await using cluster = await start({ when: 'actor a sends tell note', times: 2, overlap, ...cut });
  for (const number of [1, 2, 3, 4, 5, 6]) {
    cluster.actor('a').tell('forward', number);
    await cluster.sleep(100);
  }
  expect(await notesAfter(cluster, 0)).toEqual([1, ...later]);
});

test.each([
  [{ ...held, when: undefined }, 'steps[0].when'],
  [{ ...held, when: 'leaderElected' }, 'a request such as'],
  [{ ...held, at: '1s' }, 'one of the fields'],
  [{ when: held.when, duplicate: 'that request' }, 'never duplicated'],
  [{ ...kill, overlap: false }, 'the trigger that overlap refers to'],
])('%j is refused', (step, message) => {
  expect(() => parseFaultPlan({ steps: [step] })).toThrow(message);
});
