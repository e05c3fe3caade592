/** Programs that were written against a release keep working. */
import { expect, test } from 'vitest';
import { publicSurface, recordedSurface } from '../../scripts/public-surface.ts';

test('no export, member, command, flag or variable has disappeared', () => {
  const present = new Set(publicSurface('reachable'));
  const recorded = recordedSurface();
  expect(recorded).toContain('type threemaster FaultPlans.isRunning');
  expect(recorded.filter((line) => !present.has(line))).toEqual([]);
});
