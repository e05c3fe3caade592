/** `fuzz` finds a bug that needs a fault at the right message, and reduces the faults. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { quoted } from '../../../../src/base/shell-word.ts';
import type { Trial } from '../../../../src/lab/engine/core/trial.ts';
import { reduceTrial } from '../../../../src/lab/engine/reduce.ts';
import { runTrial } from '../../../../src/lab/engine/run-trial.ts';
import { bareCluster } from '../../../../src/lab/stress/catalog.ts';
import { bareVerdict, findingOf } from '../../../../src/lab/stress/core/verdict.ts';
import { fuzz, replay } from '../../../../src/lab.ts';

const module = new URL('seats.mjs', import.meta.url);

test('fuzz finds a write without a reply, and its file repeats the failure', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'fuzz-'));
  try {
    const report = await fuzz(module, { minutes: 5, runsMax: 20, threads: 1, folder });
    const [failure] = report.failures;
    expect(failure?.claim).toBe('buy: it throws no error');
    // A lost reply, or a kill and perhaps faults that delay the reply until then.
    expect.soft(failure?.placed?.steps.length).toBeLessThanOrEqual(3);
    expect(report.text).not.toContain('Shrinking stopped');
    // This cluster has no nodes, and some run has a kill during a request.
    expect(report.neverTried).not.toContain('kill of a node');
    expect(report.neverReached).not.toContain('a request whose receiver died');
    expect(report.text).toContain(`again: threemaster lab replay ${quoted(join(folder, 'seats-1.json'))}`);
    using run = await replay(failure?.file ?? '');
    expect(run.isSame).toBe(true);
    expect(run.violation?.text).toMatch(/customer-\d+ has seat/);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test('fuzz finds the fault that a controller does not survive, and its file repeats the failure', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'fuzz-'));
  try {
    const report = await fuzz(new URL('pages.mjs', import.meta.url), { runsMax: 5, threads: 1, folder });
    // A crash and a lost reply have the same effect, so they are one failure.
    expect(report.failures).toMatchObject([{ runs: 2, wrong: '2 pages' }]);
    expect(report.text).toMatch(
      /^2 pages\n  at .*pages.mjs:\d+\n[^]*it survives '(crash after|lost answer to) request 1' \(2 runs\)/,
    );
    expect(report.neverReached).toEqual([]);
    using run = await replay(report.failures[0]?.file ?? '');
    expect(run.isSame).toBe(true);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test('faults are left out as long as the run fails in the same way', async () => {
  const steps = Array.from({ length: 12 }, (_, index) => ({ message: index + 1, kill: 'leader', for: '1s' }));
  const needed = steps.filter(({ message }) => message === 2 || message === 9);
  const run = async (trial: Trial) => {
    const fails = needed.every((step) => trial.steps.includes(step));
    return {
      trace: 'smaller',
      verdict: bareVerdict([findingOf('a', fails ? 'seat 7' : 'another claim', ['no'])], 1, 0),
    };
  };
  const trial: Trial = { seed: 1, subject: 'workloads', module: null, options: {}, steps };
  const violation = { claim: 'a: seat 1', text: '', atMs: null, names: [] };
  const smallest = await reduceTrial({ trial, trace: '', violation }, run);
  expect(smallest).toMatchObject({ trace: 'smaller', trial: { steps: needed } });
});

test.each([
  { mayShorten: true, atMs: 150_000, neededSeconds: 15, seconds: 20 },
  { mayShorten: true, atMs: 150_000, neededSeconds: 1, seconds: 10 },
  { mayShorten: true, atMs: 30_000, neededSeconds: 1, seconds: 40 },
  { mayShorten: false, atMs: 150_000, neededSeconds: 1, seconds: 80 },
])('a failing run of 80 s is shortened if the search chose its length: %j', async (given) => {
  const steps = [{ kill: 'leader', for: '10ms' }];
  const run = async (trial: Trial) => {
    const fails = trial.steps.length > 0 && Number(trial.options['seconds']) >= given.neededSeconds;
    return { trace: '', verdict: bareVerdict([findingOf('a', 'b', fails ? ['no'] : [])], 1, 0) };
  };
  const trial: Trial = { seed: 1, subject: 'workloads', module: null, options: { seconds: 80 }, steps };
  const violation = { claim: 'a: b', text: '', atMs: given.atMs, names: [] };
  const smallest = await reduceTrial({ trial, trace: '', violation }, run, given);
  expect(smallest.trial).toMatchObject({ steps, options: { seconds: given.seconds } });
});

test('a run of a search ends at its first violation, and its clients do nothing more', async () => {
  let calls = 0;
  const failThird = async (): Promise<void> => {
    calls += 1;
    if (calls === 3) throw new Error('wrong');
  };
  const workloads = [
    { run: failThird, rate: 10 },
    { run: 'watchers', clients: 4 },
  ] as const;
  const options = { ...bareCluster, seconds: 60, workloads, endsEarly: true };
  const { verdict } = await runTrial({ seed: 1, subject: 'workloads', module: null, options, steps: [] });
  expect(verdict.findings).toMatchObject([{ about: 'failThird', outcome: 'violated', details: ['Error: wrong'] }]);
  expect(calls).toBe(3);
});

test('fuzz with the built-in workloads finds a write without a fence', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'fuzz-'));
  try {
    const { failures } = await fuzz(null, { bugs: ['no-fence'], runsMax: 99, failuresMax: 1, threads: 1, folder });
    expect(failures).toMatchObject([{ claim: expect.stringContaining('agree with the committed log') }]);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test('fuzz refuses unknown bugs, and modules without a test', async () => {
  await expect(fuzz(null, { bugs: ['nosuch' as 'lost-event'] })).rejects.toThrow(
    'bugs[0] must be one of stale-follower,',
  );
  await expect(fuzz('no-such-file.mjs')).rejects.toThrow('cannot be imported');
});
