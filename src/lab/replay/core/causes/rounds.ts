/**
 * Finds rounds: equal asks that an actor sends to several peers at once, such as vote requests. The actor decides by
 * all of their results, so the trace of a failure shows a whole round, with equal results folded into one line.
 */

import { isSpawned } from '../participants.ts';
import type { Remark } from '../remarks/remark.ts';
import { type Call, endOf } from './calls.ts';

interface Round {
  readonly calls: readonly Call[];
  /** Those with the same fate and reply as this call. One line stands for them. */
  readonly alike: readonly Call[];
}

export type Rounds = ReadonlyMap<Call, Round>;

/** Replies are only folded into one line if they arrive this close together, so that nothing relevant lies between. */
const togetherMs = 10;
/** The most characters of a reply that counts as a vote, such as `true` or `{"granted":false}`. */
const voteMax = 20;

export function roundsOf(all: readonly Call[]): Rounds {
  const asks = all.filter(
    ({ message: { from, to, type } }) => isSpawned(from) && isSpawned(to) && type.startsWith('ask '),
  );
  const groups = Map.groupBy(asks, ({ message: { from, type, atMs, parts } }) =>
    [from, type, atMs, parts[0]?.whole].join(),
  );
  const rounds = new Map<Call, Round>();
  for (const calls of groups.values()) {
    if (calls.length < 2 || new Set(calls.map(({ message }) => message.to)).size < calls.length) continue;
    const firstMs = Math.min(...calls.map(({ reply }) => reply?.atMs ?? Infinity));
    for (const alike of Map.groupBy(calls, (call) => resultOf(call, firstMs)).values())
      for (const call of alike) rounds.set(call, { calls, alike });
  }
  return rounds;
}

function resultOf({ message, reply }: Call, firstMs: number): string {
  const fates = [message, reply].flatMap((each) => [each?.lostTo, each?.lateMs, each?.failure?.code, each?.isUnsent]);
  const [part] = reply?.parts ?? [];
  return [
    ...fates,
    reply?.type,
    part?.whole ?? part?.text,
    reply && Math.floor((reply.atMs - firstMs) / togetherMs),
  ].join();
}

/** Names the other receivers for which the line of a call stands. */
export function roundText(call: Call, rounds: Rounds): string {
  const others = (rounds.get(call)?.alike ?? []).filter((other) => other !== call).map(({ message }) => message.to);
  return others.length === 0 ? '' : ` (also to ${others.join(', ')}, with the same result)`;
}

/** Counts the replies of each round in a trace whose peers disagree, below the last one that is shown. */
export function talliesOf(slice: readonly Call[], rounds: Rounds): readonly Remark[] {
  return [...Map.groupBy(slice, (call) => rounds.get(call)?.calls)].flatMap(([calls = [], shown]) => {
    const voteOf = ({ outcome, reply }: Call): string =>
      outcome === 'done' && reply !== undefined ? `replied ${reply.parts[0]?.text ?? ''}`.trim() : 'without a result';
    const votes = [...Map.groupBy(calls, voteOf)];
    const isVote = calls.length > 2 && calls.every(({ reply }) => (reply?.parts[0]?.text.length ?? 0) <= voteMax);
    if (!isVote || votes.length < 2) return [];
    const counts = votes.map(([vote, { length }]) => `${length} ${vote}`).join(', ');
    const text = `Of the ${calls.length} receivers of this ${shown[0]?.message.type}: ${counts}.`;
    return [{ about: Math.max(...shown.map(endOf)), cites: [], text }];
  });
}
