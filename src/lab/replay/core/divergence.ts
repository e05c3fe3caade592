/**
 * Writes the warning for a test that is not deterministic: the first message in which two runs with the same seed
 * differ, and the likely cause. `fuzz` and `replay` print it.
 */

import { seconds } from './lines.ts';
import type { RunMessage } from './run-message.ts';

export interface RepeatedRun {
  readonly messages: readonly RunMessage[];
  /** The warning of its verdict about real I/O. */
  readonly warning: string | undefined;
}

export const notDeterministic = 'This test is not deterministic: the same seed gave another run.';
const shownMax = 100;

/** Returns the lines of a report. `runs` are at least two reruns of a run that they did not all repeat. */
export function divergenceLines(runs: readonly RepeatedRun[]): readonly string[] {
  const [one, ...others] = runs.map(({ messages }) => messages);
  const difference = others.map((other) => firstDifference(one ?? [], other)).find((each) => each !== null);
  const warning = runs.find((run) => run.warning !== undefined)?.warning;
  return [
    notDeterministic,
    ...(difference?.lines ?? ['Its reruns agree with each other, but not with the original run.']),
    `Likely cause: ${warning ?? otherCause(difference?.line)}.`,
  ];
}

function otherCause(line: string | undefined): string {
  const user = line === undefined ? 'the test' : `the code up to ${line}`;
  return `${user} uses state that survives a run, such as a global variable or a shared package, or a value of the machine, such as a file`;
}

function firstDifference(
  one: readonly RunMessage[],
  other: readonly RunMessage[],
): { readonly lines: readonly string[]; readonly line: string | undefined } | null {
  const longer = one.length < other.length ? other : one;
  const index = longer.findIndex((_, at) => identityOf(one[at]) !== identityOf(other[at]));
  if (index === -1) return null;
  const lines = [`Two reruns first differ in message ${index + 1}:`, textOf(one[index]), textOf(other[index])];
  const line = one[index]?.line ?? other[index]?.line ?? one.slice(0, index).findLast((each) => each.line)?.line;
  return { lines, line };
}

function identityOf(message: RunMessage | undefined): string {
  if (message === undefined) return '';
  const { atMs, from, to, type, fault, parts } = message;
  return JSON.stringify([atMs, from, to, type, fault, parts.map(({ text, content }) => [text, content])]);
}

function textOf(message: RunMessage | undefined): string {
  if (message === undefined) return '  no further message';
  const { atMs, from, to, type, parts, line } = message;
  const said = (parts.map(({ text }) => text).join('; ') || type).slice(0, shownMax);
  return `  ${seconds(atMs)}  ${from} > ${to}  ${said}${line === undefined ? '' : `  (${line})`}`;
}
