/** History is compacted once in each interval, up to the revision that was current one interval ago. */
import { expect, test } from 'vitest';
import type { MonotonicMs } from '../../../src/base/brand.ts';
import type { Revision } from '../../../src/store/mvcc/key-value.ts';
import { Retention } from '../../../src/store/replica/retention.ts';

test('once per interval, the revision of one interval ago is due for compaction, even if it is still the last', () => {
  const retention = new Retention(100);
  const due = (nowMs: number, revision: number): number | null =>
    retention.due(nowMs as MonotonicMs, revision as Revision);
  expect([due(0, 5), due(99, 7), due(100, 8), due(150, 9), due(200, 9), due(300, 9)]).toEqual([
    null,
    null,
    5,
    null,
    8,
    9,
  ]);
});

test('a revision that was marked without space is due early, although there is space by then', () => {
  const retention = new Retention(300_000);
  const due = (seconds: number, revision: number, hasSpace: boolean): number | null =>
    retention.due((seconds * 1_000) as MonotonicMs, revision as Revision, hasSpace);
  expect([due(0, 5, false), due(10, 9, false), due(20, 12, true), due(30, 15, true)]).toEqual([null, 5, 9, null]);
});
