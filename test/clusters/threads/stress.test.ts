/** The second use of the README: stress concurrency and failover. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { replay, stress } from '../../../src/lab.ts';

test('registers stay linearizable, and locks exclusive, while the leader is killed on real threads', async () => {
  const faults = { steps: [{ at: '1s', kill: 'leader', for: '1s' }] };
  const workloads = [
    { run: 'registers', rate: 50 },
    { run: 'locks', rate: 20 },
  ] as const;
  const verdict = await stress({
    masters: 3,
    nodes: 0,
    controllers: [],
    scheduler: false,
    seconds: 4,
    workloads,
    faults,
  });
  expect(verdict.faults?.faults).toMatchObject([{ fault: 'kill', prevented: null }]);
  expect(verdict.text).toMatch(/^OK/);
});

test('slow links show a race in a program, and its file reproduces the failure', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'smoke-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const failureFile = join(folder, 'failure.json');
  const module = 'examples/concurrency/check-then-act.mjs';
  const faults = { steps: [{ delay: 'every master', by: ['50ms', '100ms'], for: '3s' }] } as const;
  const { text } = await stress({ module, faults, seconds: 3, simulated: { seed: 1 }, failureFile });
  expect(text).toMatch(/VIOLATED.*one guest at a time/);
  using run = await replay(failureFile);
  expect(run.isSame).toBe(true);
});
