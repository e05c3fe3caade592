/** Shrinking on several threads gives the result of one thread, in fewer rounds. */
import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random.ts';
import type { Trial } from '../../../src/lab/engine/core/trial.ts';
import { reduceTrial } from '../../../src/lab/engine/reduce.ts';
import { bareVerdict, findingOf } from '../../../src/lab/stress/core/verdict.ts';

const violation = { claim: 'a: b', text: '', atMs: null, names: [] };

/** A trial fails if it has each of some steps, for long enough. All runs of a round end together. */
async function shrink(seed: number, threads: number) {
  const random = new Random(seed, 'plan');
  const steps = Array.from({ length: random.integer(4, 12) }, (_, index) => ({ pause: `node-${index}`, for: '800ms' }));
  const needed = steps.filter(() => random.chance(0.3)).map(({ pause }) => [pause, random.integer(10, 800)] as const);
  const plans: string[] = [];
  const waiting: (() => void)[] = [];
  let rounds = 0;
  const endRound = () => {
    expect(waiting.length).toBeLessThanOrEqual(threads);
    rounds += 1;
    for (const end of waiting.splice(0)) end();
  };
  const run = async (trial) => {
    plans.push(JSON.stringify(trial.steps));
    await new Promise<void>((resolve) => waiting.push(resolve) === 1 && setImmediate(endRound));
    const fails = needed.every(([name, ms]) =>
      trial.steps.some((step) => step.pause === name && Number.parseInt(step.for, 10) >= ms),
    );
    return { trace: '', verdict: bareVerdict([findingOf('a', 'b', fails ? ['no'] : [])], 1, 0) };
  };
  const trial: Trial = { seed, subject: 'workloads', module: null, options: {}, steps };
  const smallest = await reduceTrial({ trial, trace: '', violation }, run, { threads });
  expect(new Set(plans).size, 'no plan runs twice').toBe(plans.length);
  return { smallest, rounds };
}

test('the result does not depend on the number of threads', async () => {
  const rounds = { one: 0, four: 0 };
  for (let seed = 1; seed <= 30; seed += 1) {
    const [one, four] = [await shrink(seed, 1), await shrink(seed, 4)];
    expect(four.smallest).toEqual(one.smallest);
    rounds.one += one.rounds;
    rounds.four += four.rounds;
  }
  expect(rounds.four).toBeLessThan(rounds.one * 0.7);
});
