/** The delays between regions, as tables with obvious results. */
import { expect, test } from 'vitest';
import { type Regions, regionLinks, regionsProblem } from '../../../src/lab/designs/core/regions.ts';

const known = ['master-0', 'master-1', 'node-0'];
const members = { eu: ['master-0', 'node-0'], us: ['master-1'] };

test('each direction between two regions takes half of the round trip, and other links stay fast', () => {
  expect(regionLinks({ members, roundTripMs: { us: { eu: 80 } } })).toEqual([
    { from: 'master-0', to: 'master-1', delayMinMs: 40 },
    { from: 'node-0', to: 'master-1', delayMinMs: 40 },
    { from: 'master-1', to: 'master-0', delayMinMs: 40 },
    { from: 'master-1', to: 'node-0', delayMinMs: 40 },
  ]);
});

test.each<[Regions, string]>([
  [{ members: { eu: ['master-7'] }, roundTripMs: {} }, 'regions.members names master-7, which is not in the cluster'],
  [{ members: { eu: ['node-0'], us: ['node-0'] }, roundTripMs: {} }, 'regions.members has node-0 in two regions'],
  [{ members, roundTripMs: {} }, 'must have the milliseconds between eu and us, 0 to 60000, not nothing'],
  [{ members, roundTripMs: { eu: { us: -1 } } }, 'between eu and us, 0 to 60000, not -1'],
  [{ members, roundTripMs: { eu: { us: 1, asia: 2 } } }, 'names asia, which has no members; the regions are eu, us'],
])('%j is wrong', (regions, problem) => {
  expect(regionsProblem(regions, known)).toContain(problem);
});
