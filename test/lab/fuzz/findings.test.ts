/** What a search learns from its failures: which steps they need, and whether they need any. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Findings } from '../../../src/lab/fuzz/findings.ts';
import { bareVerdict, findingOf } from '../../../src/lab/stress/core/verdict.ts';

const resultOf = (details) => ({ verdict: bareVerdict([findingOf('a', 'claim', details)], 1, 0), trace: 'same' });
const failing = resultOf(['wrong']);
const trialOf = (...targets) => {
  return {
    subject: 'workloads',
    seed: 1,
    module: null,
    options: {},
    steps: targets.map((kill) => ({ kill, for: '10ms' })),
  };
};

function findingsWith(fails, options = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'findings-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const run = async ({ trial }) => (fails(trial.steps) ? failing : resultOf([]));
  return new Findings({ files: join(folder, 'a') }, { threads: 1, run }, options);
}

test('the first failure of a kind is shrunk, and later ones are counted', async () => {
  const shrunk = [];
  const onShrunk = (...plans) => shrunk.push(plans);
  const findings = findingsWith((steps) => steps.some(({ kill }) => kill === 'master-1'), { onShrunk });
  const first = trialOf('master-0', 'master-1');
  findings.add(first, failing, 1);
  findings.add(trialOf('master-1', 'master-2'), failing, 2);
  await findings.reduced();
  const steps = [{ kill: 'master-1', for: '10ms' }];
  expect([...findings.violated.values()]).toMatchObject([{ runs: 2, firstRun: 1, placed: { steps } }]);
  expect(shrunk).toEqual([[first.steps, steps]]);
  expect(findings.failsWithoutFaults).toBe(false);
});

test('shrinking can show that a failure needs no fault', async () => {
  const findings = findingsWith(() => true);
  findings.add(trialOf('master-0'), failing, 1);
  await findings.reduced();
  expect(findings.failsWithoutFaults).toBe(true);
});

test('a failure without a fault is reported although the same one has happened with a fault', async () => {
  const findings = findingsWith((steps) => steps.length > 0);
  findings.add(trialOf('master-0'), failing, 1);
  findings.add(trialOf(), failing, 2);
  expect(findings.failsWithoutFaults).toBe(true);
  await findings.reduced();
  expect([...findings.violated.values()].map(({ placed }) => placed?.steps.length ?? 0)).toEqual([1, 0]);
});
