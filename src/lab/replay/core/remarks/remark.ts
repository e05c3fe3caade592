/**
 * Remarks point at messages that contradict a promise of the cluster, or that deserve attention. They follow from the
 * messages alone.
 */

import { groupBy } from '../../../common/core/collections.ts';
import type { Part, RunMessage } from '../run-message.ts';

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
  /** Returns whether a part matters for the trace. Default: all do. */
  readonly matters?: (part: Part) => boolean;
}

/** A part with its message. */
export type Said<Type extends Part['type']> = Part & { readonly type: Type; readonly message: RunMessage };

/** Returns the parts of one type that matter, in the order of their messages. */
export function said<Type extends Part['type']>({ messages, matters }: Evidence, type: Type): readonly Said<Type>[] {
  return messages.flatMap((message) =>
    message.parts
      .filter((part) => part.type === type && (matters?.(part) ?? true))
      .map((part) => ({ ...part, message })),
  ) as Said<Type>[];
}

export function byName<Named extends { readonly name: string }>(all: readonly Named[]): Map<string, Named[]> {
  return groupBy(all, ({ name }) => name);
}

/** Returns the messages between a request and its reply. */
export function whileAsked(messages: readonly RunMessage[], { number, answers = number }: RunMessage): RunMessage[] {
  return messages.slice(answers, number - 1);
}
