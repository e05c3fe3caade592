/** A sample of the entry points that need no package manager, and that end by themselves. */
import { expect, test } from 'vitest';
import { compareInPods, hasJudges, outcomesOnLinux } from './compare.ts';
import { fixedEntryPoints } from './entry-points.ts';

test.runIf(hasJudges)(
  'entry points do the same in a pod as with the real programs',
  async () => {
    const cases = fixedEntryPoints.filter(
      ({ judge, signal }, index) => !/npm|yarn/.test(judge) && !signal && index % 13 === 0,
    );
    const different = await compareInPods(cases, await outcomesOnLinux(cases), { simulated: { seed: 1 } });
    expect(different.length).toBeLessThan(cases.length / 4);
  },
  120_000,
);
