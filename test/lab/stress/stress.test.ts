/**
 * The pure parts of `stress`: quantiles, lock holders and watchers, each with errors that it must find and correct
 * cases that it must accept.
 */
import { expect, test } from 'vitest';
import {
  boundOnce,
  oneLeaderATerm,
  ordinalOnce,
  revisionsRise,
} from '../../../src/lab/checks/core/invariants/built-in.ts';
import { Latencies } from '../../../src/lab/reports/core/latencies.ts';
import { checkHoldings, type Holding } from '../../../src/lab/stress/core/holdings.ts';
import { LongestGap } from '../../../src/lab/stress/core/longest-gap.ts';
import { SeenVersions } from '../../../src/lab/stress/core/seen-versions.ts';
import { findingOf, unknownFinding, verdictOf } from '../../../src/lab/stress/core/verdict.ts';

test('quantiles are right to 5 %, whatever the number of latencies', () => {
  const latencies = new Latencies();
  for (let ms = 1; ms <= 10_000; ms += 1) latencies.add(ms);
  const { count, p50Ms, p99Ms, maxMs } = latencies.summary();
  expect([count, maxMs]).toEqual([10_000, 10_000]);
  expect(Math.abs(p50Ms / 5_000 - 1)).toBeLessThan(0.05);
  expect(Math.abs(p99Ms / 9_900 - 1)).toBeLessThan(0.05);
  expect(new Latencies().summary()).toEqual({ count: 0, p50Ms: 0, p99Ms: 0, maxMs: 0 });
});

const holding = (fence: number, fromMs: number, untilMs: number, first: number, last: number): Holding => ({
  lock: 'l',
  holder: `h${fence}`,
  fence,
  fromMs,
  untilMs,
  firstRevision: first,
  lastRevision: last,
});

test.each<[string, readonly Holding[], number]>([
  ['one after another', [holding(1, 0, 10, 2, 4), holding(5, 10, 20, 6, 8)], 0],
  ['at once, by time', [holding(1, 0, 10, 2, 4), holding(5, 9, 20, 6, 8)], 1],
  ['writes that interleave', [holding(1, 0, 10, 2, 7), holding(5, 10, 20, 6, 8)], 1],
  ['a long one around a short one', [holding(1, 0, 50, 2, 20), holding(5, 10, 20, 6, 8)], 2],
  ['one that got the lock too late and proved nothing', [holding(1, 15, 15, 0, 0), holding(5, 10, 20, 6, 8)], 0],
])('holders: %s', (_case, holdings, violations) => {
  expect(checkHoldings(holdings)).toHaveLength(violations);
  expect(checkHoldings(holdings.toReversed())).toHaveLength(violations);
});

test.each<[string, readonly (readonly [number, boolean])[], string | null]>([
  [
    'every version once',
    [
      [1, false],
      [2, false],
      [3, false],
    ],
    null,
  ],
  [
    'a state, then what follows',
    [
      [4, true],
      [5, false],
    ],
    null,
  ],
  [
    'the state once more after an interruption',
    [
      [1, false],
      [2, false],
      [4, true],
      [5, false],
    ],
    null,
  ],
  [
    'a gap',
    [
      [1, false],
      [3, false],
    ],
    'k: version 3 came after 1',
  ],
  ['a gap at the beginning', [[2, false]], 'k: version 2 came after none'],
  [
    'one twice',
    [
      [1, false],
      [1, false],
    ],
    'k: version 1 came twice',
  ],
  [
    'one out of order',
    [
      [4, true],
      [3, false],
    ],
    'k: version 3 came after 4',
  ],
])('watchers: %s', (_case, sightings, fault) => {
  const seen = new SeenVersions();
  const faults = sightings.flatMap(([number, isListed]) => seen.take({ key: 'k', number, isListed }) ?? []);
  expect(faults).toEqual(fault === null ? [] : [fault]);
  expect(seen.difference(new Map([['k', 9]]))).toContain('k: the current version is 9, but');
});

test('the built-in invariants detect their violations', () => {
  const leads = oneLeaderATerm();
  expect(leads({ leader: 'a', term: 1 }) ?? leads({ leader: 'b', term: 2 }) ?? leads({ leader: 'a', term: 1 })).toBe(
    null,
  );
  expect(leads({ leader: 'b', term: 1 })).toBe('a and b are both leader in term 1');
  const bound = boundOnce();
  const pod = (nodeName: string) => ({
    type: 'put' as const,
    object: { metadata: { name: 'p', uid: 'u' }, spec: { nodeName } },
  });
  expect(bound(pod('')) ?? bound(pod('n1')) ?? bound(pod('n1'))).toBe(null);
  expect(bound(pod('n2'))).toBe("p was bound to n1, and now to 'n2'");
  const running = { containerStatuses: [{ state: { running: {} } }] };
  expect(ordinalOnce({ ...pod('n1'), type: 'delete' })).toBe(null);
  expect(ordinalOnce({ type: 'delete', object: { ...pod('n1').object, status: running } })).toContain(
    'while its containers ran',
  );
  const rise = revisionsRise();
  expect([2, 2, 3].map((revision) => rise({ revision }))).toEqual([null, null, null]);
  expect(rise({ revision: 2 })).toBe('revision 2 came after 3');
});

test('a verdict is ok only when everything was decided', () => {
  const run = { seed: 1, seconds: 1, workloads: [], faults: undefined, history: [], slowMasters: [] };
  const holds = findingOf('a', 'x', []);
  const violated = findingOf('a', 'y', ['this']);
  const unknown = unknownFinding('a', 'z', 'that');
  const outcomes = [[holds], [holds, unknown], [unknown, violated]].map((findings) => verdictOf({ ...run, findings }));
  expect(outcomes.map(({ ok, outcome }) => [ok, outcome])).toEqual([
    [true, 'ok'],
    [false, 'unknown'],
    [false, 'violated'],
  ]);
  expect(outcomes[2]?.text).toContain('VIOLATED  a: y\n            this');
});

test('the verdict tells what a fault plan did, and leaves what a function gave to its user', () => {
  const run = { seed: 1, seconds: 2, workloads: [], findings: [], history: [], slowMasters: [] };
  const fault = (index: number) => ({
    step: 0,
    fault: 'kill',
    targets: [`master-${index}`],
    fromMs: 1_500,
    untilMs: 3_000,
  });
  const faults = [
    { ...fault(0), prevented: null },
    { ...fault(1), prevented: 'it is gone' },
    ...Array.from({ length: 20 }, () => ({ ...fault(2), prevented: null })),
  ];
  const { text } = verdictOf({ ...run, faults: { seed: 1, fromMs: 1_000, untilMs: 9_000, isAborted: false, faults } });
  expect(text).toContain('fault     kill master-0, 0.5 s after the start, for 1.5 s\n');
  expect(text).toContain('kill master-1, 0.5 s after the start, prevented: it is gone\n');
  expect(text).toMatch(/\n {10}and 2 more faults$/);
  expect(verdictOf({ ...run, faults: { killed: 3 } }).text).toBe('OK after 2.0 s, seed 1');
});

test('the longest downtime includes an ongoing outage', () => {
  const gap = new LongestGap(100);
  gap.note(150);
  gap.note(400);
  gap.note(450);
  expect([gap.upTo(460), gap.upTo(900)]).toEqual([250, 450]);
});
