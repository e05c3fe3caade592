/**
 * Goal: for each known bug, the trace of its failure has the message or the decision at the bug's switch, and a correct
 * cluster gets no remark. Method: a short test that causes the situation of each bug. The trace does not know the bug.
 */
import { expect, test } from 'vitest';
import { type BugName, bugNames } from '../../../../src/base/bugs.ts';
import { violationsOf } from '../../../../src/lab/engine/core/violation.ts';
import { recordTrial } from '../../../../src/lab/engine/recorded-trial.ts';
import { rules } from '../../../../src/lab/replay/core/selection.ts';
import { traceOf } from '../../../../src/lab/replay/core/trace.ts';
import { atSwitch, testFor } from './planted-runs.ts';

const linesMax = 45;

test.for(bugNames)('the trace of %s shows what went wrong', async (bug) => {
  const { verdict, log } = await recordTrial({ trial: testFor(bug, 1), record: 'messages' });
  expect(verdict.outcome, verdict.text).toBe('violated');
  const story = traceOf(log, violationsOf(verdict)[0]).text;
  expect(story).toMatch(atSwitch[bug]);
  expect(story.split('\n').length).toBeLessThan(linesMax);
});

test.for<BugName>([
  'stale-api',
  'no-fence',
  'two-leaders',
  'unseen-deletion',
  'early-answer',
  'lost-update',
  'old-owner',
])('without %s, the same test has no message with a remark', async (bug) => {
  const { log } = await recordTrial({ trial: testFor(bug, 1, false), record: 'messages' });
  expect(rules.flatMap((rule) => rule({ messages: log?.messages ?? [] }))).toEqual([]);
});
