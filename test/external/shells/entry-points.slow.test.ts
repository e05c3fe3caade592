/**
 * The real shells, package managers and inits, as PID 1 of a namespace, are the judges of how a container starts and
 * stops. The stage `launchers` installs the package managers in the versions that are modelled.
 */
import { expect, test } from 'vitest';
import { findProgram } from '../../support/installed.ts';
import { compareInPods, hasJudges, outcomesOnLinux } from './compare.ts';
import { differences } from './differences.ts';
import { titleOf } from './entry-point.ts';
import { drawnEntryPoints, fixedEntryPoints } from './entry-points.ts';

const hasManagers = ['pnpm', 'yarn'].every((name) => findProgram(name, '.ci/run launchers') !== null);
const seed = Number(process.env['PROPERTY_SEED'] ?? 1);

test.runIf(hasJudges && hasManagers)(
  `entry points, also those of the seed ${seed}, do the same in simulation and on threads as with the real programs`,
  async () => {
    const cases = [...fixedEntryPoints, ...drawnEntryPoints(seed, 60)];
    const expected = await outcomesOnLinux(cases);
    const different = await compareInPods(cases, expected, { simulated: { seed: 1 } });
    const shares = [...new Set(cases.map(({ judge }) => judge))].map((judge) => {
      const count = (some: typeof different): number => some.filter((each) => each.judge === judge).length;
      return `${judge} ${count(cases) - count(different)} of ${count(cases)}`;
    });
    console.log(`The pods agree with ${shares.join(', ')}.`);
    const outdated = differences.filter(({ title }) => !different.some((each) => title.test(titleOf(each))));
    expect.soft(outdated, 'differences that no longer exist').toEqual([]);
    const isOfSample = (_: unknown, index: number): boolean => (index + seed) % 15 === 0;
    await compareInPods(cases.filter(isOfSample), expected.filter(isOfSample), { profile: 'kubernetes' });
  },
  1_800_000,
);
