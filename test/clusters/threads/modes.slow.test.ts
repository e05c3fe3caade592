/** Every public call, with and without Kubernetes, on threads and in simulation; see test/support/cases/deadlines/modes.ts. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { violationsOfMode } from '../../support/cases/deadlines/modes.ts';

const simulated = { seed: 1 };

test.each([
  { registry: true },
  { simulated },
  { kubernetes: false },
  { kubernetes: false, serveEtcd: true, profile: 'kubernetes', mastersPerThread: 3 },
  { kubernetes: false, simulated },
])('with %j, each call works or says what it needs', async (options) => {
  const folder = mkdtempSync(join(tmpdir(), 'modes-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  expect(await violationsOfMode(options, folder)).toEqual([]);
});
