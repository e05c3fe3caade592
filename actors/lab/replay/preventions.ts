/** Finds out which single message would have prevented a violation, by trying. */

import { type MessageChange, messageOf } from '../../../src/tools/lab/engine/message-change.ts';
import type { RecordedDelays } from '../../../src/tools/lab/engine/recorded-delays.ts';
import type { Trial } from '../../../src/tools/lab/engine/trial.ts';
import { hasViolation, type RunViolation } from '../../../src/tools/lab/engine/violation.ts';
import { isProgram } from '../../../src/tools/lab/replay/places.ts';
import { bySuspicion, preventionText } from '../../../src/tools/lab/replay/prevention-text.ts';
import type { RunMessage } from '../../../src/tools/lab/replay/run-message.ts';
import type { Story } from '../../../src/tools/lab/replay/story.ts';
import { Subject } from '../../../src/tools/lab/replay/subject.ts';
import { runEach } from '../engine/search.ts';
import { TrialPool } from '../engine/trial-pool.ts';

export interface PreventionOptions {
  /** The largest number of runs. Default: 40. */
  readonly runsMax?: number;
  /** Is called after each run. It must not throw. */
  readonly onProgress?: (progress: { readonly done: number; readonly runs: number }) => void;
}

export interface Prevention {
  /** Each of these prevents the violation. If there are several changes in one, they are needed together. */
  readonly changes: readonly (readonly MessageChange[])[];
  readonly runs: number;
  /** Names up to three of the changes: those that most likely point at the cause. */
  readonly text: string;
}

export interface PreventionTask {
  readonly pool: TrialPool;
  /** Returns the test with changes. */
  readonly changed: (changes: readonly MessageChange[]) => Trial;
  readonly violation: RunViolation;
  /** The messages that led to the violation. */
  readonly story: Story;
  readonly delays: RecordedDelays;
}

const runsMaxUsual = 40;
const lateMs = 100;

export async function findPreventions(
  { pool, changed, violation, story, delays }: PreventionTask,
  { runsMax = runsMaxUsual, onProgress = () => {} }: PreventionOptions,
): Promise<Prevention> {
  const tries = changesOf(story).slice(0, runsMax);
  let done = 0;
  const tryOne = async (changes: readonly MessageChange[]) => {
    const { verdict, trace } = await pool.run({ trial: changed(changes), delays });
    done += 1;
    onProgress({ done, runs: tries.length });
    // A changed run that does not end prevents nothing.
    return { changes, isPrevented: trace !== null && !hasViolation(verdict, violation), isOk: verdict.ok };
  };
  const results = await runEach(tries, tryOne, { threads: pool.threads });
  const found = results.filter(({ isPrevented }) => isPrevented);
  const changes = withoutMore(found.map((each) => each.changes));
  const subject = new Subject(violation.names, story.messages);
  return { changes, runs: tries.length, text: preventionText(found, story, subject, tries.length) };
}

/** The likeliest causes come first, because the number of runs is limited. */
function changesOf(story: Story): readonly (readonly MessageChange[])[] {
  const { messages } = story;
  return bySuspicion(story).flatMap((message): readonly (readonly MessageChange[])[] => {
    const { number, from } = message;
    // Without the requests of the program there would be no test.
    if (isProgram(from)) return [[{ first: number }]];
    const copies = messages.filter((other) => isCopy(other, message)).map((copy) => ({ lose: copy.number }));
    // A write is lost only if no other master gets it.
    const together = copies.length > 1 && copies[0]?.lose === number ? [copies] : [];
    return [[{ lose: number }], ...together, [{ first: number }], [{ late: number, byMs: lateMs }]];
  });
}

/** If it is enough to lose one message, a delay or the loss of others tells nothing new. */
function withoutMore(found: Prevention['changes']): Prevention['changes'] {
  const lost = new Set(
    found.flatMap(([change, ...others]) => {
      return change !== undefined && 'lose' in change && others.length === 0 ? [change.lose] : [];
    }),
  );
  return found.filter((changes) => {
    const [first] = changes;
    const isMore = changes.length > 1 || (first !== undefined && 'late' in first);
    return !isMore || !changes.some((change) => lost.has(messageOf(change)));
  });
}

/** Returns whether two messages tell different members the same at the same time. */
function isCopy(one: RunMessage, other: RunMessage): boolean {
  const isAlike = one.from === other.from && one.type === other.type && one.atMs === other.atMs;
  return isAlike && one.names.join() === other.names.join();
}
