/**
 * An informer with scripted API servers in a simulated universe: streams are interrupted, histories compacted, and
 * servers die.
 */
import { expect, test } from 'vitest';
import { objectKey } from '../../../src/kubernetes/api/object-meta.ts';
import type { Change } from '../../../src/kubernetes/informers/informer.ts';
import { startWatching } from './watching-actor.ts';

const told = (changes: readonly Change[]): string[] =>
  changes.map((change) => `${change.type} ${objectKey(change.object)}@${change.object.metadata.resourceVersion}`);

test('the first list arrives whole and is followed by what changes', () => {
  const { universe, store, changes, informer } = startWatching(1);
  store.put('a');
  store.put('b');
  expect(informer().hasSynced).toBe(false);
  universe.runFor(20);
  expect(informer().hasSynced).toBe(true);
  store.put('a');
  store.remove('b');
  universe.runFor(20);
  expect(told(changes)).toEqual([
    'added default/a@2',
    'added default/b@3',
    'updated default/a@4',
    'deleted default/b@5',
  ]);
  expect([...informer().indexer.keys()]).toEqual(['default/a']);
});

test('an update has the old and the new object', () => {
  const { universe, store, changes } = startWatching(1);
  const old = store.put('a');
  universe.runFor(20);
  const object = store.put('a', { labels: { color: 'red' } });
  universe.runFor(20);
  expect(changes.at(-1)).toEqual({ type: 'updated', old, object });
});

test('cached objects are deeply frozen', () => {
  const { universe, store, informer } = startWatching(1);
  store.put('a', { labels: { color: 'red' } });
  universe.runFor(20);
  const object = informer().get('default/a');
  expect(Object.isFrozen(object)).toBe(true);
  expect(Object.isFrozen(object?.metadata.labels)).toBe(true);
});

test('an ended watch resumes after the last revision, without lost or duplicate events', () => {
  const { universe, store, changes, opened, order } = startWatching(1);
  store.put('a');
  universe.runFor(20);
  order('refuse');
  universe.runFor(20);
  store.put('a');
  store.put('b');
  order('accept');
  universe.runFor(200);
  expect(told(changes)).toEqual(['added default/a@2', 'updated default/a@3', 'added default/b@4']);
  expect(opened[0]?.parameters['sendInitialEvents']).toBe('true');
  expect(opened.slice(1).map(({ parameters }) => parameters['sendInitialEvents'])).not.toContain('true');
  expect(opened.at(-1)?.parameters['resourceVersion']).toBe('2');
});

test('bookmarks advance the revision', () => {
  const { universe, store, informer, order } = startWatching(1);
  store.put('a');
  universe.runFor(20);
  store.revision = 40;
  order('bookmark');
  universe.runFor(20);
  expect(informer().revision).toBe(40);
});

test('relists after a compaction and reports missed deletions', () => {
  const { universe, store, changes, opened, order } = startWatching(1);
  store.put('a');
  store.put('b');
  universe.runFor(20);
  order('refuse');
  universe.runFor(20);
  store.remove('a');
  store.put('c');
  store.compact();
  store.put('d');
  order('accept');
  universe.runFor(500);
  expect(told(changes).slice(2).sort()).toEqual(['added default/c@5', 'added default/d@6', 'deleted default/a@2']);
  expect(opened.at(-1)?.parameters).toMatchObject({ sendInitialEvents: 'true', resourceVersion: '3' });
});

test('an object recreated during a watch gap is reported as a deletion and an addition', () => {
  const { universe, store, changes, order } = startWatching(1);
  store.put('a');
  universe.runFor(20);
  order('refuse');
  universe.runFor(20);
  store.remove('a');
  store.put('a');
  store.compact();
  order('accept');
  universe.runFor(500);
  expect(told(changes)).toEqual(['added default/a@2', 'deleted default/a@2', 'added default/a@4']);
});

test('fails over to the next server when its server dies', () => {
  const { universe, store, changes } = startWatching(3);
  store.put('a');
  universe.runFor(20);
  universe.killThread('m-0');
  universe.runFor(10);
  store.put('b');
  universe.runFor(50);
  expect(told(changes)).toEqual(['added default/a@2', 'added default/b@3']);
});

test('fails over from a server that is silent for too long', () => {
  const { universe, store, changes } = startWatching(2);
  store.put('a');
  universe.runFor(20);
  universe.pauseThread('m-0');
  store.put('b');
  universe.runFor(600);
  expect(told(changes)).toEqual(['added default/a@2', 'added default/b@3']);
});

test('without any server it keeps trying, and catches up when one is back', () => {
  const { universe, store, changes, opened } = startWatching(2);
  store.put('a');
  universe.runFor(20);
  universe.pauseThread('m-0');
  universe.pauseThread('m-1');
  store.put('b');
  universe.runFor(60_000);
  universe.resumeThread('m-1');
  universe.runFor(15_000);
  expect(told(changes)).toEqual(['added default/a@2', 'added default/b@3']);
  expect(opened.length).toBeLessThan(40);
});

test('a watch stays with its server while that is on the list, and continues elsewhere when it is not', () => {
  const { universe, store, changes, opened, replaceServers } = startWatching(3);
  store.put('a');
  universe.runFor(20);
  replaceServers(['m-2/api', 'm-0/api']);
  store.put('b');
  universe.runFor(20);
  expect(opened).toHaveLength(1);
  replaceServers(['m-2/api']);
  universe.killThread('m-0');
  universe.runFor(20);
  store.put('c');
  universe.runFor(20);
  expect(opened).toHaveLength(2);
  expect(told(changes)).toEqual(['added default/a@2', 'added default/b@3', 'added default/c@4']);
});

test('watches that fail together are opened again at different times within their spread', () => {
  const pausesMs = Array.from({ length: 20 }, (_, seed) => {
    const { universe, opened } = startWatching(2, seed, 10_000, 1_000);
    universe.runFor(50);
    universe.killThread('m-0');
    const killedAtMs = universe.nowMs;
    while (opened.length < 2) universe.runFor(10);
    return universe.nowMs - killedAtMs;
  });
  expect(Math.max(...pausesMs)).toBeLessThan(1_050);
  expect(Math.max(...pausesMs) - Math.min(...pausesMs)).toBeGreaterThan(500);
});

test('with a spread, few watches leave a server that stalls briefly, and all leave one that hangs', () => {
  const movedAfter = (stallMs: number): number =>
    Array.from({ length: 20 }, (_, seed) => {
      const { universe, opened } = startWatching(2, seed, 60_000, 5_000);
      universe.runFor(50);
      universe.pauseThread('m-0');
      universe.runFor(stallMs);
      universe.resumeThread('m-0');
      universe.runFor(10_000);
      return opened.length;
    }).filter((count) => count > 1).length;
  expect(movedAfter(3_000)).toBeLessThan(10);
  expect(movedAfter(8_000)).toBe(20);
});
