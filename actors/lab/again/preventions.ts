/** Finds out which single message would have prevented a violation, by trying. */
import { changesText, type MessageChange, messageOf } from '../../../src/tools/lab/again/change.ts';
import type { Conditions } from '../../../src/tools/lab/again/conditions.ts';
import type { PlainTest } from '../../../src/tools/lab/again/failure.ts';
import { isProgram } from '../../../src/tools/lab/again/places.ts';
import type { RunMessage } from '../../../src/tools/lab/again/run-message.ts';
import { hasViolation, type RunViolation } from '../../../src/tools/lab/again/violation.ts';
import { type Runner, unlessEndless } from './runner.ts';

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
  readonly text: string;
}

export interface PreventionTask {
  readonly runner: Runner;
  /** Returns the test with changes. */
  readonly changed: (changes: readonly MessageChange[]) => PlainTest;
  readonly violation: RunViolation;
  /** The messages that led to the violation. */
  readonly messages: readonly RunMessage[];
  readonly conditions: Conditions;
}

const runsMaxUsual = 40;
const lateMs = 100;

export async function findPreventions(
  { runner, changed, violation, messages, conditions }: PreventionTask,
  { runsMax = runsMaxUsual, onProgress = () => {} }: PreventionOptions,
): Promise<Prevention> {
  const tries = changesOf(messages).slice(0, runsMax);
  let done = 0;
  const results = await Promise.all(
    tries.map(async (changes) => {
      const task = { test: changed(changes), conditions, withMessages: false };
      // A changed run that does not end prevents nothing.
      const run = await runner.repeat(task).catch(unlessEndless);
      done += 1;
      onProgress({ done, runs: tries.length });
      const isPrevented = run !== null && !hasViolation(run.verdict, violation);
      return { changes, isPrevented, isOk: run?.verdict.outcome === 'ok' };
    }),
  );
  const found = results.filter(({ isPrevented }) => isPrevented);
  const changes = withoutMore(found.map((each) => each.changes));
  const passes = found.length > 0 && found.every(({ isOk }) => isOk);
  return { changes, runs: tries.length, text: textOf(changes, tries.length, passes) };
}

/** The last messages come first, because they are the nearest to the violation. */
function changesOf(messages: readonly RunMessage[]): readonly (readonly MessageChange[])[] {
  return messages.toReversed().flatMap((message): readonly (readonly MessageChange[])[] => {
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

function textOf(changes: Prevention['changes'], runs: number, passes: boolean): string {
  if (changes.length === 0) return `No change of a single message prevents it (${runs} runs).`;
  const ordered = changes.toSorted(([one], [other]) => numberOf(one) - numberOf(other));
  const texts = ordered.map(changesText);
  return `${passes ? 'It passes' : 'This violation does not happen'} if ${texts.join(', or if ')}.`;
}

function numberOf(change: MessageChange | undefined): number {
  return change === undefined ? 0 : messageOf(change);
}
