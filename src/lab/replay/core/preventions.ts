/**
 * The pure part of `Run.preventions` of `replay`, which asks "which message, if lost or delivered at another time,
 * would have prevented this violation?". It chooses the changes to try, and summarizes those that worked.
 */
import { changesText, type MessageChange, messageOf } from '../../engine/core/message-change.ts';
import { briefText } from './lines.ts';
import { isProgram, programPath } from './participants.ts';
import type { Part, RunMessage } from './run-message.ts';
import type { Topic } from './topic.ts';
import type { Trace } from './trace.ts';

type Changes = readonly MessageChange[];
type Evidence = Pick<Trace, 'messages' | 'remarks'>;

export interface Prevention {
  /** Each of these prevents the violation. If there are several changes in one, they are needed together. */
  readonly changes: readonly Changes[];
  readonly runs: number;
  /** Names up to three of the changes: those that most likely point at the cause. */
  readonly text: string;
}

export interface Preventing {
  readonly changes: Changes;
  /** Whether the changed run has no other violation either. */
  readonly isOk: boolean;
}

const lateMs = 100;
const shownMax = 3;

/**
 * Returns the changes to try. The likeliest causes come first, because the number of runs is limited. The calls of
 * `setup`, up to the message `setupEnd`, are left alone, because it is not under test.
 */
export function changesToTry(trace: Evidence, setupEnd = 0): readonly Changes[] {
  return bySuspicion(trace).flatMap((message): readonly Changes[] => {
    const { number, from, to } = message;
    if (number <= setupEnd && (from === programPath || to === programPath)) return [];
    // The test program's requests are only reordered, because losing one would remove the test itself.
    if (isProgram(from)) return [[{ first: number }]];
    const copies = trace.messages.filter((other) => isCopy(other, message)).map((copy) => ({ lose: copy.number }));
    // The leader sends a write to all followers, so it is only lost if all these copies are.
    const together = copies.length > 1 && copies[0]?.lose === number ? [copies] : [];
    return [[{ lose: number }], ...together, [{ first: number }], [{ late: number, byMs: lateMs }]];
  });
}

/** Sums up the changes that have prevented a violation. Those with which the whole test passes are listed first. */
export function preventionOf(found: readonly Preventing[], trace: Evidence, topic: Topic, runs: number): Prevention {
  if (found.length === 0)
    return { changes: [], runs, text: `No change of a single message prevents it (${runs} runs).` };
  const best = bySuspicion(trace).flatMap((message) => {
    const own = found.filter(({ changes }) => changes.map(messageOf)[0] === message.number);
    const chosen = own.find(({ isOk }) => isOk) ?? own[0];
    return chosen === undefined ? [] : [{ message, ...chosen }];
  });
  const shown = best.toSorted((one, other) => Number(other.isOk) - Number(one.isOk)).slice(0, shownMax);
  const lines = shown.map(({ message, changes, isOk }) => {
    const result = isOk ? 'The test passes' : 'The test fails differently';
    return `${result} if ${changesText(changes)} (${briefText(message, topic, trace.messages)}).`;
  });
  if (found.length > shown.length)
    lines.push(`${found.length} of ${runs} tried changes prevent this violation. Some may only shift the timing.`);
  return { changes: withoutMore(found.map(({ changes }) => changes)), runs, text: lines.join('\n') };
}

/** Returns the messages of a trace, the likeliest causes first: the notable ones, writes, and then the latest. */
function bySuspicion({ messages, remarks }: Evidence): readonly RunMessage[] {
  const marked = new Set(remarks.map(({ about }) => about));
  const cited = new Set(remarks.flatMap(({ cites }) => cites));
  for (const { number, answers, repeats } of messages) {
    if (answers !== undefined && marked.has(number)) marked.add(answers);
    if (answers !== undefined && cited.has(number)) cited.add(answers);
    if (repeats !== undefined) cited.add(number).add(repeats);
  }
  // A client that gets no reply must guess, so the fate of such a write is notable.
  const answered = new Set(messages.map(({ answers }) => answers));
  for (const { number, from, parts } of messages) {
    if (!isProgram(from) || parts[0]?.type !== 'write' || answered.has(number)) continue;
    for (const other of messages) if (other.cause === number) cited.add(other.number);
  }
  const isOfWrite = ({ type }: Part): boolean => type === 'write' || type === 'entry' || type === 'written';
  const rankOf = ({ number, parts }: RunMessage): number =>
    marked.has(number) ? 0 : cited.has(number) ? 1 : parts.some(isOfWrite) ? 2 : 3;
  return messages.toReversed().toSorted((one, other) => rankOf(one) - rankOf(other));
}

/**
 * Leaves out redundant results: if losing one message is enough, delaying it or losing others too shows nothing new.
 */
function withoutMore(found: readonly Changes[]): readonly Changes[] {
  const singles = found.filter(({ length }) => length === 1).flat();
  const lost = new Set(singles.filter((change) => 'lose' in change).map(messageOf));
  const isMore = (changes: Changes): boolean => changes.length > 1 || changes.some((change) => 'late' in change);
  return found.filter((changes) => !isMore(changes) || !changes.some((change) => lost.has(messageOf(change))));
}

/** Returns whether two messages tell different members the same at the same time. */
function isCopy(one: RunMessage, other: RunMessage): boolean {
  const isAlike = one.from === other.from && one.type === other.type && one.atMs === other.atMs;
  return isAlike && one.names.join() === other.names.join();
}
