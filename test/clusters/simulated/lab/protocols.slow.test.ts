/** The search finds bugs in protocols among the user's actors, and reports them in about one screen. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { loadUserBug } from '../../../../benchmarks/user-bugs.ts';
import { recordTrial } from '../../../../src/lab/engine/recorded-trial.ts';
import { fuzz, replay } from '../../../../src/lab.ts';
import { temporaryProject } from '../../../platform/io/user-modules/projects.ts';

test('a Raft with a wrong election rule loses a committed entry', async () => {
  const folder = mkdtempSync('.run-protocols-');
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const { buggy } = await loadUserBug('raft');
  const { text } = await fuzz(buggy, { runs: 300, failuresMax: 1, threads: 1, folder });
  expect(text).toMatch(/has committed[^]*Minimal fault plan[^]*tell requestVote[^]*lab replay/);
  expect(text).not.toMatch(/never tried|never reached|coverage|For speed/i);
  expect(text.split('\n').length).toBeLessThan(70);
}, 240_000);

test('the trace of a Raft has one line for the heartbeats of a leader that has lasted', async () => {
  const module = new URL('lasting-leader.mjs', import.meta.url);
  const { text } = await fuzz(module, { runs: 1, threads: 1, folder: temporaryProject({}) });
  expect(text).toMatch(/tell append.*\(periodic, \d+ times/);
});

test.each(['twophase', 'paxos'])('the bug of %s, which needs two faults, is found and replayed', async (name) => {
  const folder = mkdtempSync('.run-protocols-');
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const { buggy, symptom } = await loadUserBug(name);
  const [failure] = (await fuzz(buggy, { runs: 300, failuresMax: 1, threads: 1, folder })).failures;
  expect(failure?.error).toMatch(symptom);
  using run = await replay(failure.file);
  expect(run.isSame).toBe(true);
});

test.each([
  [[], 'violated'],
  [['pause'], 'ok'],
])('with excludeFaults: %j, a saved pause is %s', async (excludeFaults, outcome) => {
  const run = async ({ cluster }) => {
    const fromMs = cluster.nowMs();
    await cluster.store.put('a', 'b');
    assert(cluster.nowMs() - fromMs < 100);
  };
  const options = { kubernetes: false, seconds: 0.5, workloads: [{ run, rate: 20 }], excludeFaults };
  const steps = [{ at: '100ms', pause: 'master-0', for: '200ms' }];
  const { verdict } = await recordTrial({ trial: { seed: 1, subject: 'workloads', module: null, options, steps } });
  expect(verdict.outcome).toBe(outcome);
});
