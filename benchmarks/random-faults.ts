/** The baseline for `fuzz`: the loop of random faults that a user could write, which learns nothing from its runs. */

import { resolve } from 'node:path';
import { Random } from '../src/base/random.ts';
import type { FaultAction, FaultStep } from '../src/cluster/faults/core/plan.ts';
import { type Trial, withNeededLayers, withoutFaults } from '../src/lab/engine/core/trial.ts';
import { TrialPool } from '../src/lab/engine/trial-pool.ts';
import { completeTest } from '../src/lab/stress/workloads-subject.ts';

/** As long as the shortest runs of `fuzz`. */
const secondsOfPods = 8;

/** Resolves with the number of the first run with a violation, or with null. */
export async function runsWithRandomFaults(file: string, seed: number, runsMax: number): Promise<number | null> {
  const module = resolve(file);
  const test = await completeTest(module, {});
  const { seconds = test.runtime === 'worker' ? secondsOfPods : 4 } = test;
  const random = new Random(seed, 'baseline');
  using pool = new TrialPool(1);
  const options = { seconds, faults: null, endsEarly: true, layers: 'store' };
  const quiet: Trial = { seed, subject: 'workloads', module, options, steps: [] };
  // This run does not count, because a user knows whether the test has actors.
  const first = await pool.run({ trial: quiet, record: 'coverage' });
  const actors = first.coverage?.actors.length ?? 0;
  const hasPods = first.coverage?.seen?.places.some(({ type }) => type === 'pod') === true;
  for (let run = 1; run <= runsMax; run += 1) {
    const steps = Array.from({ length: random.integer(1, 6) }, (): FaultStep => {
      const forMs = random.integer(100, seconds * 400);
      return {
        at: `${random.integer(0, seconds * 850)}ms`,
        ...random.pick(hasPods ? faultsOfPods({ for: forMs }) : faultsFor(actors, { for: forMs })),
      };
    });
    const trial = withoutFaults(
      { ...withNeededLayers(quiet, first), seed: random.integer(1, 2 ** 31), steps },
      test.excludeFaults,
    );
    if ((await pool.run({ trial })).verdict.outcome === 'violated') return run;
  }
  return null;
}

function faultsOfPods(lasts: { readonly for: number }): readonly FaultAction[] {
  return [
    ...['random pod', 'random node'].flatMap((target): FaultAction[] => [
      { kill: target, ...lasts },
      { pause: target, ...lasts },
      { isolate: target, ...lasts },
    ]),
    { drop: 'random pod', chance: 0.3, ...lasts },
    { partition: ['random pod', 'every pod'], ...lasts },
  ];
}

/** Faults hit the actors of a test, half of them as partitions, or else its clients and the masters. */
function faultsFor(actors: number, lasts: { readonly for: number }): readonly FaultAction[] {
  const targets = actors > 0 ? ['random actor'] : ['random client', 'random master'];
  const single = targets.flatMap((target): FaultAction[] => [
    ...(target === 'random client' ? [] : [{ kill: target, ...lasts }]),
    { pause: target, ...lasts },
    { isolate: target, ...lasts },
    { drop: target, chance: 0.3, ...lasts },
  ]);
  const partition = { partition: ['random actor', 'every actor'], ...lasts };
  return actors > 1 ? single.flatMap((fault) => [fault, partition]) : single;
}
