/** A failure that keeps many steps gives way to a second run with fewer, but only to one that is as trustworthy. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { auditClaims } from '../../../src/lab/checks/core/claim.ts';
import { Findings } from '../../../src/lab/fuzz/findings.ts';
import { bareVerdict, findingOf } from '../../../src/lab/stress/core/verdict.ts';

const [auditClaim] = Object.values(auditClaims);
const resultOf = (about, claim, details) => ({
  verdict: bareVerdict([findingOf(about, claim, details)], 1, 0),
  trace: 'same',
});
const failing = resultOf('a', 'claim', ['wrong']);
const passing = resultOf('a', 'claim', []);
const ofAudit = resultOf('cluster', auditClaim, ['lost']);

test.each([
  { name: 'fewer steps win', seed: 2 },
  { name: 'as many steps do not', counts: [3, 3], seed: 1 },
  { name: 'two steps get no rival', counts: [2, 1], seed: 1 },
  { name: 'a failure that does not repeat loses', reruns: [failing, passing], seed: 1 },
  { name: 'a rerun that does not end loses', reruns: [failing, { ...failing, trace: null }], seed: 1 },
  { name: 'a rerun that is interrupted loses', reruns: [failing, null], seed: 1 },
  { name: 'a bug of the cluster stays', reruns: [ofAudit, failing], seed: 1, claim: `cluster: ${auditClaim}` },
])('$name', async ({ counts = [3, 2], reruns = [failing, failing], seed, claim = 'a: claim' }) => {
  const folder = mkdtempSync(join(tmpdir(), 'findings-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const trials = counts.map((length, index) => {
    const steps = Array.from({ length }, (_, number) => ({ kill: `master-${number}` }));
    return { subject: 'workloads', seed: index + 1, module: null, options: {}, steps };
  });
  const interrupt = new AbortController();
  const run = async ({ trial, record }) => {
    if (record !== 'messages') return trial.steps.length === counts[trial.seed - 1] ? failing : passing;
    if (reruns[trial.seed - 1] === null) interrupt.abort();
    interrupt.signal.throwIfAborted();
    return reruns[trial.seed - 1];
  };
  const findings = new Findings({ files: join(folder, 'a') }, { threads: 1, run }, { signal: interrupt.signal });
  for (const [index, trial] of trials.entries()) findings.add(trial, failing, index + 1);
  await findings.reduced();
  const all = [...findings.violated.values()];
  expect(all).toMatchObject([{ claim, runs: 2, firstRun: 1, story: [], placed: { steps: trials[seed - 1].steps } }]);
  expect(JSON.parse(readFileSync(all[0].file, 'utf8')).seed).toBe(seed);
});
