/** The calls that a simulated cluster does not have end at their deadlines, too; see test/support/cases/deadlines. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'vitest';
import { rowsOnThreads } from '../../support/cases/deadlines/calls.ts';
import { conditions, violations } from '../../support/cases/deadlines/run.ts';

test.concurrent.for(conditions)(
  '%s: each call ends as the deadline table specifies',
  async (condition, { expect, onTestFinished }) => {
    const folder = mkdtempSync(join(tmpdir(), 'deadlines-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    // Real time is not judged. The test's own timeout finds a call that hangs, and the messages name the deadlines.
    const setting = { options: { registry: true }, toleranceMs: Infinity, given: { folder } };
    expect(await violations(rowsOnThreads, condition, setting)).toEqual([]);
  },
);
