/** Each program in benchmarks/user-bugs has a real bug: its faults show it, and its fixed variant survives them. */
import { expect, test } from 'vitest';
import { loadUserBug, userBugNames } from '../../../../benchmarks/user-bugs.ts';
import { stress } from '../../../../src/lab.ts';

/** A change of the cluster gives each seed another run, so the test also tries the following seeds. */
const seedsMax = 20;

test.for(userBugNames())('%s', async (name) => {
  const { buggy, fixed, faults, symptom, seconds, seed: first, needsFaults = true } = await loadUserBug(name);
  const run = (module: string, seed: number) =>
    stress({ module, faults, ...(seconds && { seconds }), simulated: { seed } });
  const showsBug = ({ outcome, text }): boolean => outcome === 'violated' && symptom.test(text);
  let seed = first;
  while (!showsBug(await run(buggy, seed))) {
    seed += 1;
    expect(seed, 'no seed shows the bug').toBeLessThan(first + seedsMax);
  }
  expect((await run(fixed, seed)).outcome).toBe('ok');
  const calm = await stress({ module: buggy, simulated: { seed } });
  expect(showsBug(calm) ? 'bug' : calm.outcome, calm.text).toBe(needsFaults ? 'ok' : 'bug');
});
