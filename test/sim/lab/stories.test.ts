/**
 * Goal: for each known bug, the story of its failure has the message or the decision at the bug's switch, and a correct
 * cluster gets no remark. Method: a short test for each bug, with seeds until it fails. The story does not know the bug.
 */
import { afterAll, expect, test } from 'vitest';
import { Runner } from '../../../actors/lab/again/runner.ts';
import { type BugName, bugNames } from '../../../src/base/bugs.ts';
import { brokenPromises } from '../../../src/tools/lab/again/remarks/rules.ts';
import { storyOf } from '../../../src/tools/lab/again/story.ts';
import { violationsOf } from '../../../src/tools/lab/again/violation.ts';
import { testFor } from './planted-runs.ts';

const seedsMax = 20;
const linesMax = 45;
const runner = new Runner(1);

afterAll(() => runner.close());

const atSwitch: Readonly<Record<BugName, RegExp>> = {
  'stale-follower': /(master-\d) +> client +answer to .*\n.*out of date.* \1 answered from its own copy/,
  'stale-api': /(master-\d\/apiserver) +> client +.*\n.*out of date.* \1 answered from its own copy/,
  'own-writes': /replicaset-controller +> .* create pods.*\n.*older than its own last writes/,
  'stuck-lease': /with (lease \d+).*\n.*although \1 was last renewed .* No master has ended the lease/,
  'early-lease': /append .*the end of (lease \d+).*\n.*Nobody asked to end \1/,
  'no-fence': /if (\S+) still exists[^]*written.*\n.*the condition of \d+ was false: \1 was deleted/,
  'two-leaders': /gives its vote in (term \d+).*\n.*had already voted in \1/,
  'lost-event': /master-\d +> .* watch \d+: .*\n.*never shows that change/,
  'unseen-deletion': /MODIFIED .*\n.*does not show it as a deletion/,
  'early-answer': /answer to \d+.*\n.*acknowledged this write before any other master had confirmed/,
  'lost-update': /update .* (based on revision \d+)[^]*written.*\n.*was \1, but .* without a conflict/,
  // The decision is to send nothing: the collector sees the object and another owner of the same name.
  'old-owner':
    /owned by Secret (\S+) with (uid \w{4})[^]*delete secrets\/default\/\1[^]*garbage-collector +watch \d+: ADDED secrets\/default\/\1, (?!\2)/,
};

async function storyWith(bug: BugName): Promise<string> {
  for (let seed = 1; seed <= seedsMax; seed += 1) {
    const { verdict, log } = await runner.repeat({ test: testFor(bug, seed), conditions: null, withMessages: true });
    const [violation] = violationsOf(verdict);
    if (violation !== undefined && log !== null) return storyOf(log, violation).text;
  }
  throw new Error(`none of ${seedsMax} seeds fails`);
}

test.for(bugNames)('the story of %s shows what went wrong', async (bug) => {
  const story = await storyWith(bug);
  expect(story).toMatch(atSwitch[bug]);
  expect(story.split('\n').length).toBeLessThan(linesMax);
});

test.for<BugName>(['stale-api', 'no-fence', 'two-leaders', 'unseen-deletion', 'early-answer', 'lost-update'])(
  'without %s, the same test has no message with a remark',
  async (bug) => {
    const { log } = await runner.repeat({ test: testFor(bug, 1, false), conditions: null, withMessages: true });
    expect(brokenPromises({ messages: log?.messages ?? [], matters: () => true }).flat()).toEqual([]);
  },
);
