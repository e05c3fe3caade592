/**
 * Implements `Run.compare` of `replay`: finds the first message in which two recorded runs differ, and shows what
 * followed in each.
 */

import { aligned, rowOf, seconds } from './lines.ts';
import { inOrder, type RunMessage, type RunRecord } from './run-message.ts';
import { Topic } from './topic.ts';

export interface Comparison {
  /** The number of the first message that differs. Null if the runs are equal. */
  readonly differsAt: number | null;
  readonly text: string;
}

export interface ComparedRun extends RunRecord {
  readonly outcome: string;
}

const followingMax = 6;

/** `names` are the keys and objects whose messages are shown. */
export function comparisonOf(one: ComparedRun, other: ComparedRun, names: readonly string[]): Comparison {
  const { messages } = one;
  const at = messages.findIndex((message, index) => !isSame(message, other.messages[index]));
  if (at === -1 && messages.length === other.messages.length)
    return { differsAt: null, text: `The runs are identical: ${messages.length} messages, ${one.outcome}.` };
  const index = at === -1 ? messages.length : at;
  const number = index + 1;
  const atMs = messages[index]?.atMs ?? other.messages[index]?.atMs ?? 0;
  const text = [
    `The runs are identical up to message ${number}, at ${seconds(atMs)}.`,
    ...sideOf('This run', one, index, names),
    ...sideOf('The other run', other, index, names),
  ];
  return { differsAt: number, text: text.join('\n') };
}

function isSame(one: RunMessage, other: RunMessage | undefined): boolean {
  const fields = ['atMs', 'from', 'to', 'type', 'fault'] as const;
  return fields.every((field) => one[field] === other?.[field]) && one.names.join() === other?.names.join();
}

function sideOf(title: string, run: ComparedRun, index: number, names: readonly string[]): readonly string[] {
  const [first, ...later] = run.messages.slice(index);
  const topic = new Topic(names, run.messages);
  const about = later.filter((message) => topic.concerns(message)).slice(0, followingMax);
  const shown = first === undefined ? [] : [first, ...about];
  const events = run.events.filter(({ after }) => after >= index).slice(0, 2);
  return [`${title}: ${run.outcome}`, ...aligned(inOrder(shown, events).map((each) => rowOf(each, topic)))];
}
