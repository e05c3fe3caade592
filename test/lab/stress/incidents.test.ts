/** The rule that each incident needs a fault that explains it, or an allowance. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { explain, type Incident } from '../../../src/lab/stress/core/incidents.ts';

const topic = { about: 'shop', claim: 'only faults make it fail', outcome: 'unknown' } as const;
const at = (atMs: number, more: Partial<Incident> = {}): Incident => ({
  topic,
  name: 'failed',
  error: '',
  atMs,
  healthyMs: atMs,
  excuse: 'fault',
  ...more,
});
const areExplained = (
  incidents: readonly Incident[],
  faultsMs = [10_000, 11_000],
  accepted: string[] = [],
): boolean[] =>
  explain(incidents, { faultsMs, loadMs: 1_000, recoveryMs: 7_000, startupMs: 7_000, accepted }).map(
    (each) => each !== null,
  );

test.each([
  ['before the fault', [at(9_000)], [false]],
  ['just before the event of the fault', [at(9_900)], [true]],
  ['within the recovery time', [at(18_000)], [true]],
  ['after it', [at(18_001)], [false]],
  ['while the system keeps failing', [at(17_000), at(23_000), at(29_000), at(37_000)], [true, true, true, false]],
  ['after an incident that has no explanation', [at(19_000), at(20_000)], [false, false]],
  ['of a request that has waited since the fault', [at(70_000, { healthyMs: 10_500 })], [true]],
  ['that is a bug', [at(10_500, { excuse: 'none' })], [false]],
  ['after an allowed one', [at(17_000, { excuse: 'allowed' }), at(23_000)], [true, false]],
  ['of the first starts', [at(500, { excuse: 'start' }), at(600), at(7_000, { excuse: 'start' })], [true, false, true]],
  ['of a start long after them', [at(9_000, { excuse: 'start' })], [false]],
])('an incident %s', (_, incidents, expected) => {
  expect(areExplained(incidents)).toEqual(expected);
});

test('without a fault, only an allowance explains an incident of a running system', async () => {
  const incident = fc.record({
    atMs: fc.nat(100_000),
    healthyMs: fc.oneof(fc.constant(-Infinity), fc.nat(100_000)),
    name: fc.constantFrom('failed', 'accepted'),
    excuse: fc.constantFrom('fault', 'none', 'allowed'),
  });
  await fc.assert(
    fc.property(fc.array(incident), (drawn) => {
      const incidents = drawn.map((each) => at(each.atMs, each)).sort((one, other) => one.atMs - other.atMs);
      const expected = incidents.map(({ name, excuse }) => name === 'accepted' || excuse === 'allowed');
      expect(areExplained(incidents, [], ['accepted'])).toEqual(expected);
    }),
  );
});
