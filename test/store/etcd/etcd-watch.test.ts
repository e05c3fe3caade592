/** Watches of an etcd: where they continue after an interruption, and how events are divided into items. */
import { expect, test } from 'vitest';
import { utf8 } from '../../../src/base/bytes.ts';
import { Incoming } from '../../../src/store/etcd/client/incoming.ts';
import { KeySpace } from '../../../src/store/etcd/client/key-space.ts';
import { EtcdWatch } from '../../../src/store/etcd/client/watch.ts';
import { watchRequest, watchResponse } from '../../../src/store/etcd/watch-messages.ts';
import { everyKey, prefixRange } from '../../../src/store/mvcc/key-range.ts';
import type { Revision } from '../../../src/store/mvcc/key-value.ts';
import type { WatchOptions } from '../../../src/store/mvcc/watcher.ts';

const space = new KeySpace('/registry');

function watchOf(options: Partial<WatchOptions> = {}): EtcdWatch {
  const asked = { range: everyKey, startRevision: 0 as Revision, ...options };
  const range = space.range(asked.range) ?? space.everything;
  return new EtcdWatch(asked, range, new Incoming(space, (_key, value) => value));
}

/** Returns a message with one event for each revision. */
function events(revisions: readonly number[], value = 'x'): Uint8Array {
  return watchResponse.encode({
    header: { revision: 1_000 },
    events: revisions.map((modRevision, index) => ({
      keyValue: { key: `/registry/pods/a/${index}`, modRevision, value: utf8(value), version: 1 },
    })),
  });
}

function created(revision: number): Uint8Array {
  return watchResponse.encode({ header: { revision }, created: true });
}

const startOf = (watch: EtcdWatch): number => watchRequest.decode(watch.request()).create?.startRevision ?? -1;

test('a watch continues behind the last event, and reports its start once', () => {
  const watch = watchOf();
  expect(startOf(watch)).toBe(0);
  expect(watch.take(created(7))).toEqual({ type: 'watching', revision: 7 });
  expect(startOf(watch)).toBe(8);
  watch.take(events([9, 11]));
  expect(startOf(watch)).toBe(12);
  expect(watch.take(created(30))).toEqual({ type: 'events' });
  expect(startOf(watch)).toBe(12);
  // An event that arrives twice is passed on once.
  watch.take(events([11, 12]));
  expect(watch.next()).toMatchObject({ throughRevision: 12, fragment: false, events: { length: 3 } });
  expect(watch.next()).toBeNull();
});

test('a revision is divided only if the subscriber allows fragments', () => {
  const large = [...Array(600).fill(5), 6];
  const whole = watchOf();
  const divided = watchOf({ fragment: true });
  for (const watch of [whole, divided]) watch.take(events(large));
  expect(whole.next()).toMatchObject({ throughRevision: 5, fragment: false, events: { length: 600 } });
  expect(whole.next()).toMatchObject({ throughRevision: 6, fragment: false, events: { length: 1 } });
  expect(divided.next()).toMatchObject({ throughRevision: 4, fragment: true, events: { length: 500 } });
  expect(divided.next()).toMatchObject({ throughRevision: 6, fragment: false, events: { length: 101 } });
});

test('large values fill an item, and too many of them interrupt the watch', () => {
  const watch = watchOf();
  watch.take(events([2, 3, 4], 'x'.repeat(40_000)));
  expect(watch.next()).toMatchObject({ throughRevision: 3, events: { length: 2 } });
  expect(watch.isFull).toBe(false);
  watch.take(events([5], 'x'.repeat(17 * 1024 * 1024)));
  expect(watch.isFull).toBe(true);
  while (watch.next() !== null);
  expect(watch.isFull).toBe(false);
});

test('values are omitted where the subscriber does not need them', () => {
  const watch = watchOf({ valuesOf: prefixRange('/threemaster/') });
  watch.take(events([2]));
  expect(watch.next()?.events[0]?.keyValue.value.length).toBe(0);
});

test('compaction and refusals end the watch', () => {
  const end = { header: { revision: 9 }, canceled: true };
  expect(watchOf().take(watchResponse.encode({ ...end, compactRevision: 5 }))).toEqual({
    type: 'compacted',
    compactRevision: 5,
  });
  const cancelReason = 'permission denied';
  expect(watchOf().take(watchResponse.encode({ ...end, created: true, cancelReason }))).toEqual({
    type: 'cancelled',
    reason: cancelReason,
  });
});
