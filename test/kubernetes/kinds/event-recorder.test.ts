/** The first occurrence of an event creates an object. Repeated ones increase its count. */
import { expect, test } from 'vitest';
import type { WallMs } from '../../../src/base/brand.ts';
import { Random } from '../../../src/base/random.ts';
import { EventCorrelator, type Occurrence } from '../../../src/kubernetes/kinds/event/event-correlator.ts';
import { EventRecorder } from '../../../src/kubernetes/kinds/event/event-recorder.ts';

const object = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web', namespace: 'default', uid: 'u1' } };
const occurrence = (message: string): Occurrence => ({
  object,
  fieldPath: '',
  type: 'Normal',
  reason: 'Started',
  message,
});
const at = (seconds: number) => (1_700_000_000_000 + seconds * 1_000) as WallMs;

test('a repeated event increments the count of the first', () => {
  const recorder = new EventRecorder({ component: 'kubelet', host: 'node-0' }, new Random(1));
  const first = recorder.record(occurrence('a'), at(0));
  expect(first.patch).toBeNull();
  expect(first.event).toMatchObject({
    metadata: { name: expect.stringMatching(/^web\.[0-9a-f]{16}$/), namespace: 'default' },
    involvedObject: { kind: 'Pod', name: 'web', namespace: 'default', uid: 'u1' },
    source: { component: 'kubelet', host: 'node-0' },
    count: 1,
  });
  expect(recorder.record(occurrence('b'), at(1))?.patch).toBeNull();
  expect(recorder.record(occurrence('a'), at(60))).toEqual({
    event: { ...first.event, count: 2, lastTimestamp: '2023-11-14T22:14:20Z' },
    namespace: 'default',
    name: first.event.metadata.name,
    patch: { count: 2, lastTimestamp: '2023-11-14T22:14:20Z', message: 'a' },
  });
});

test('events about objects of cluster scope live in the default namespace', () => {
  const recorder = new EventRecorder({ component: 'kubelet', host: 'node-0' }, new Random(1));
  const node = { apiVersion: 'v1', kind: 'Node', metadata: { name: 'node-0' } };
  const write = recorder.record({ ...occurrence('a'), object: node }, at(0));
  expect(write.namespace).toBe('default');
  expect(write.event.involvedObject).not.toHaveProperty('namespace');
});

test('names of events within one second sort in recording order', () => {
  const recorder = new EventRecorder({ component: 'kubelet', host: 'node-0' }, new Random(1));
  const names = Array.from({ length: 50 }, (_, index) => {
    const pod = { ...object, metadata: { ...object.metadata, uid: String(index) } };
    const write = recorder.record({ ...occurrence('a'), object: pod }, at(Math.floor(index / 20) / 1_000));
    return write.name;
  });
  expect(new Set(names).size).toBe(50);
  expect(names.toSorted()).toEqual(names);
});

test('from the tenth on, different messages of one kind are combined', () => {
  const recorder = new EventRecorder({ component: 'replicaset-controller', host: '' }, new Random(1));
  const writes = Array.from({ length: 12 }, (_, index) => recorder.record(occurrence(`pod ${index}`), at(index)));
  expect(writes.slice(0, 10).map((write) => write.patch)).toEqual(Array(10).fill(null));
  const tenth = writes[9].event;
  expect(tenth?.message).toBe('(combined from similar events): pod 9');
  expect(writes.slice(10)).toMatchObject([
    {
      name: tenth?.metadata.name,
      patch: { count: 2, message: '(combined from similar events): pod 10' },
    },
    {
      name: tenth?.metadata.name,
      patch: { count: 3, message: '(combined from similar events): pod 11' },
    },
  ]);
  expect(recorder.record(occurrence('pod 3'), at(12))).toMatchObject({ patch: { count: 2 } });
  // Ten quiet minutes later, they are no longer similar.
  expect(recorder.record(occurrence('another'), at(700))?.patch).toBeNull();
});

test('an object has 25 event writes at once, and one more every five minutes', () => {
  const recorder = new EventRecorder({ component: 'kubelet', host: 'node-0' }, new Random(1));
  const writes = (count: number, seconds: number): number =>
    Array.from({ length: count }, () => recorder.record(occurrence('back-off'), at(seconds))).filter(Boolean).length;
  expect(writes(100, 0)).toBe(25);
  expect(writes(3, 299)).toBe(0);
  expect(writes(3, 300)).toBe(1);
  expect(writes(3, 1_000)).toBe(2);
  // Warnings have a budget of their own.
  expect(recorder.record({ ...occurrence('failed'), type: 'Warning' }, at(1_000))).not.toBeNull();
  // An event that was held back is first written with its whole count.
  expect(recorder.record(occurrence('new'), at(1_000))).toBeNull();
  expect(recorder.record(occurrence('new'), at(1_200))).toMatchObject({ patch: null, event: { count: 2 } });
  const other = { ...occurrence('back-off'), object: { ...object, metadata: { name: 'other' } } };
  expect(recorder.record(other, at(1_000))?.patch).toBeNull();
});

test('objects are forgotten when their events no longer limit later ones', () => {
  const correlator = new EventCorrelator();
  const tell = (uid: string, seconds: number): boolean => {
    const pod = { ...object, metadata: { ...object.metadata, uid } };
    correlator.correlate({ ...occurrence('a'), object: pod }, at(seconds));
    return correlator.mayWrite({ ...occurrence('a'), object: pod }, at(seconds));
  };
  for (let index = 0; index < 100; index += 1) tell(`quiet-${index}`, 0);
  for (let index = 0; index < 25; index += 1) tell('noisy', 0);
  tell('late', 601);
  // Both entries of the late pod, and the budget of the noisy one, which has regained two writes.
  expect(correlator.size).toBe(3);
  expect([1, 2, 3].map(() => tell('noisy', 601))).toEqual([true, true, false]);
});
