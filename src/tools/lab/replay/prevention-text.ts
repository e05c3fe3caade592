/** Chooses the few changes that say most about the cause of a violation, among all that prevent it. */
import { changesText, type MessageChange, messageOf } from '../engine/message-change.ts';
import { briefText } from './lines.ts';
import type { RunMessage } from './run-message.ts';
import type { Story } from './story.ts';
import type { Subject } from './subject.ts';

export interface Preventing {
  /** Several changes are needed together. */
  readonly changes: readonly MessageChange[];
  /** Whether the changed run has no other violation either. */
  readonly isOk: boolean;
}

type Told = Pick<Story, 'messages' | 'remarks'>;

const shownMax = 3;

/** Returns the messages of a story, the likeliest causes first: the notable ones, and then the latest. */
export function bySuspicion({ messages, remarks }: Told): readonly RunMessage[] {
  const marked = new Set(remarks.map(({ about }) => about));
  const cited = new Set(remarks.flatMap(({ cites }) => cites));
  for (const { number, answers, repeats } of messages) {
    if (answers !== undefined && marked.has(number)) marked.add(answers);
    if (answers !== undefined && cited.has(number)) cited.add(answers);
    if (repeats !== undefined) cited.add(number).add(repeats);
  }
  const rankOf = ({ number }: RunMessage): number => (marked.has(number) ? 0 : cited.has(number) ? 1 : 2);
  return messages.toReversed().toSorted((one, other) => rankOf(one) - rankOf(other));
}

/** Returns a line for each of the best changes. Those with which the whole test passes come first. */
export function preventionText(found: readonly Preventing[], story: Told, subject: Subject, runs: number): string {
  if (found.length === 0) return `No change of a single message prevents it (${runs} runs).`;
  const suspects = bySuspicion(story);
  const best = suspects.flatMap((message) => {
    const own = found.filter(({ changes: [first] }) => first !== undefined && messageOf(first) === message.number);
    const chosen = own.find(({ isOk }) => isOk) ?? own[0];
    return chosen === undefined ? [] : [{ message, ...chosen }];
  });
  const shown = best.toSorted((one, other) => Number(other.isOk) - Number(one.isOk)).slice(0, shownMax);
  const lines = shown.map(({ message, changes, isOk }) => {
    const result = isOk ? 'It passes' : 'It fails in another way';
    return `${result} if ${changesText(changes)} (${briefText(message, subject, story.messages)}).`;
  });
  const count = `${found.length} of ${runs} tried changes prevent this violation. Some may only shift the timing.`;
  return [...lines, ...(found.length > shown.length ? [count] : [])].join('\n');
}
