/** The time at which a key can be reconciled again after its last plan. */
import { expect, test } from 'vitest';
import type { MonotonicMs } from '../../../src/base/brand.ts';
import { utf8 } from '../../../src/base/bytes.ts';
import { create, remove, removeAll } from '../../../src/control-plane/controllers/plan.ts';
import { podResource, serviceResource } from '../../../src/control-plane/controllers/resources.ts';
import { RevisionBarrier, requirementsOf } from '../../../src/control-plane/work-loop/revision-barrier.ts';
import { Informer } from '../../../src/kubernetes/informers/informer.ts';
import { Memo } from '../../../src/runtime/actor/memo.ts';
import { pod } from '../../control-plane/controllers/builders.ts';

const at = (ms: number): MonotonicMs => ms as MonotonicMs;

function pods(): { readonly informer: Informer; readonly show: (type: string, object: object) => void } {
  const informer = new Informer({ resource: podResource }, new Memo());
  const show = (type: string, object: object): void => {
    informer.read(utf8(`${JSON.stringify({ type, object })}\n`), []);
  };
  informer.begin(300);
  const annotations = { 'k8s.io/initial-events-end': 'true' };
  show('BOOKMARK', { metadata: { resourceVersion: '10', annotations } });
  return { informer, show };
}

const versioned = (name: string, resourceVersion: string, extra: object = {}) => ({
  ...pod(name),
  metadata: { ...pod(name).metadata, resourceVersion, ...extra },
});

test('a key is requeued once the cache reaches the revision of its write', () => {
  const { informer, show } = pods();
  const barrier = new RevisionBarrier((resource) => (resource === '/pods' ? informer : undefined));
  barrier.hold('a', requirementsOf(create(podResource, pod('x')), versioned('x', '12')), at(0));
  expect(barrier.mustWait('a', at(1))).toBe(true);
  show('ADDED', versioned('other', '11'));
  expect(barrier.released(at(2))).toEqual([]);
  show('ADDED', versioned('x', '12'));
  expect(barrier.released(at(3))).toEqual(['a']);
  expect(barrier.mustWait('a', at(4))).toBe(false);
});

test('after the deletion of a collection, an object that the cache has never had does not count as gone', () => {
  const { informer, show } = pods();
  const barrier = new RevisionBarrier(() => informer);
  barrier.hold('a', requirementsOf(removeAll(podResource, 'default'), { items: [versioned('x', '12')] }), at(0));
  expect(barrier.mustWait('a', at(1))).toBe(true);
  show('ADDED', versioned('x', '12'));
  expect(barrier.released(at(2))).toEqual(['a']);
});

test('a key is not requeued unless it was requested while blocked', () => {
  const { informer, show } = pods();
  const barrier = new RevisionBarrier((resource) => (resource === '/pods' ? informer : undefined));
  barrier.hold('a', requirementsOf(create(podResource, pod('x')), versioned('x', '12')), at(0));
  show('ADDED', versioned('x', '12'));
  expect(barrier.released(at(1))).toEqual([]);
});

test.each([
  ['gone', (show: (type: string, object: object) => void) => show('DELETED', versioned('x', '13'))],
  [
    'marked',
    (show: (type: string, object: object) => void) =>
      show('MODIFIED', versioned('x', '13', { deletionTimestamp: 'now' })),
  ],
  [
    'another one',
    (show: (type: string, object: object) => void) => show('ADDED', versioned('x', '14', { uid: 'other' })),
  ],
])('after a deletion a key waits until the object is %s', (_what, happen) => {
  const { informer, show } = pods();
  const barrier = new RevisionBarrier((resource) => (resource === '/pods' ? informer : undefined));
  show('ADDED', versioned('x', '12'));
  barrier.hold('a', requirementsOf(remove(podResource, pod('x')), { kind: 'Status' }), at(0));
  expect(barrier.mustWait('a', at(1))).toBe(true);
  happen(show);
  expect(barrier.mustWait('a', at(2))).toBe(false);
});

test('writes to unwatched resources block no key', () => {
  const { informer } = pods();
  const barrier = new RevisionBarrier((resource) => (resource === '/pods' ? informer : undefined));
  barrier.hold('a', requirementsOf(create(serviceResource, pod('x')), versioned('x', '99')), at(0));
  expect(barrier.mustWait('a', at(1))).toBe(false);
});

test('a key does not wait forever', () => {
  const { informer } = pods();
  const barrier = new RevisionBarrier((resource) => (resource === '/pods' ? informer : undefined));
  barrier.hold('a', requirementsOf(create(podResource, pod('x')), versioned('x', '99')), at(0));
  expect(barrier.mustWait('a', at(9_000))).toBe(true);
  expect(barrier.released(barrier.nextAtMs() ?? at(0))).toEqual(['a']);
});
