/** The queue of virtual time, with all delays that user code can request. */
import { expect, test } from 'vitest';
import { Universe } from '../../../src/runtime/sim/universe.ts';

test('a delay below zero, or none at all, counts as zero, and time never goes back', () => {
  const universe = new Universe({ seed: 1 });
  const seen: string[] = [];
  const note = (name: string) => (): void => void seen.push(`${name} at ${universe.nowMs}`);
  universe.schedule(5, () => {
    universe.schedule(0, note('zero'));
    universe.schedule(-3, note('negative'));
    universe.schedule(Number.NaN, note('NaN'));
    universe.schedule(1, note('one'));
  });
  universe.runFor(10);
  expect(seen).toEqual(['zero at 5', 'negative at 5', 'NaN at 5', 'one at 6']);
});
