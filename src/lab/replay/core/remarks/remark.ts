/**
 * A remark is a line that the trace of a failure prints below a message which contradicts a guarantee of the cluster,
 * or which deserves attention. This file has the types and helpers for the rules in this folder, which derive remarks
 * from the recorded messages and events alone. A remark blames the cluster only if neither a request option nor a fault
 * can explain what it has done.
 */

import { countUpTo } from '../../../common/core/collections.ts';
import type { Part, RunEvent, RunMessage } from '../run-message.ts';

export interface Remark {
  /** The number of the message. */
  readonly about: number;
  /** The numbers of other messages that a reader needs to check the remark. */
  readonly cites: readonly number[];
  readonly text: string;
}

export interface Evidence {
  /** All messages of the run. */
  readonly messages: readonly RunMessage[];
  /** Its faults and elections. */
  readonly events?: readonly RunEvent[];
  /** Returns whether a part matters for the trace. Default: all do. */
  readonly matters?: (part: Part) => boolean;
}

/** A part (what a message says about one key, object or lease) together with its message. */
export type SentPart<Type extends Part['type']> = Part & { readonly type: Type; readonly message: RunMessage };

/** Returns the parts of one type that matter, in the order of their messages. */
export function sentParts<Type extends Part['type']>(
  { messages, matters }: Evidence,
  type: Type,
): readonly SentPart<Type>[] {
  return messages.flatMap((message) =>
    message.parts
      .filter((part) => part.type === type && (matters?.(part) ?? true))
      .map((part) => ({ ...part, message })),
  ) as SentPart<Type>[];
}

export function byName<Named extends { readonly name: string }>(all: readonly Named[]): Map<string, Named[]> {
  return Map.groupBy(all, ({ name }) => name);
}

/** Counts the parts whose messages were sent before the message `number`. */
export function countBefore(parts: readonly { readonly message: RunMessage }[], number: number): number {
  return countUpTo(parts, number - 1, ({ message }) => message.number);
}

/** Returns the last part that was sent before the message `number`. */
export function lastBefore<Sent extends { readonly message: RunMessage }>(
  parts: readonly Sent[] = [],
  number: number,
): Sent | undefined {
  return parts[countBefore(parts, number) - 1];
}

export function byRevision<Change extends { readonly revision: number }>(changes: readonly Change[]): Change[] {
  return changes.toSorted((one, other) => one.revision - other.revision);
}

/** Returns the first change after a revision. They must be in the order of their revisions. */
export function firstAfter<Change extends { readonly revision: number }>(
  changes: readonly Change[] = [],
  revision: number,
): Change | undefined {
  return changes[countUpTo(changes, revision, (change) => change.revision)];
}

/** Returns the messages between a request and its reply. */
export function messagesDuringRequest(
  messages: readonly RunMessage[],
  { number, answers = number }: RunMessage,
): RunMessage[] {
  return messages.slice(answers, number - 1);
}
