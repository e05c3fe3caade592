/**
 * Goal: for each known bug, the trace of its failure has the message or the decision at the bug's switch, and a correct
 * cluster gets no remark. Method: a short test for each bug, with seeds until it fails. The trace does not know the
 * bug.
 */
import { afterAll, expect, test } from 'vitest';
import { type BugName, bugNames } from '../../../../src/base/bugs.ts';
import { violationsOf } from '../../../../src/lab/engine/core/violation.ts';
import { TrialPool } from '../../../../src/lab/engine/trial-pool.ts';
import { rules } from '../../../../src/lab/replay/core/selection.ts';
import { traceOf } from '../../../../src/lab/replay/core/trace.ts';
import { atSwitch, testFor } from './planted-runs.ts';

const seedsMax = 20;
const linesMax = 45;
const pool = new TrialPool(1);

afterAll(() => pool[Symbol.dispose]());

async function storyWith(bug: BugName): Promise<string> {
  for (let seed = 1; seed <= seedsMax; seed += 1) {
    const { verdict, log } = await pool.run({ trial: testFor(bug, seed), record: 'messages' });
    const [violation] = violationsOf(verdict);
    const story = violation && traceOf(log, violation);
    // A trace shows the fences of requests to the store, and not those of requests to an API server.
    if (bug === 'no-fence' && violation?.text.includes('/registry/')) continue;
    // The messages prove a lost event only if the watch has shown the key before, and goes on after it.
    if (story && (bug !== 'lost-event' || story.remarks.length > 0)) return story.text;
  }
  throw new Error(`none of ${seedsMax} seeds fails`);
}

test.for(bugNames)('the trace of %s shows what went wrong', async (bug) => {
  const story = await storyWith(bug);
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
  const { log } = await pool.run({ trial: testFor(bug, 1, false), record: 'messages' });
  expect(rules.flatMap((rule) => rule({ messages: log?.messages ?? [] }))).toEqual([]);
});
