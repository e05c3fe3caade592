/**
 * The graph in which `slice.ts` searches for the causes of a violation. Its nodes are the calls (requests with their
 * replies) of a recorded run. A link leads from a call to a possible cause, and its distance is the greater, the less
 * likely that cause is. A party is the client or actor that makes a call.
 */

import { type RunEvent } from '../run-message.ts';
import { type Call, type Calls, isCoordination } from './calls.ts';
import type { Rounds } from './rounds.ts';
import { type Suspicion } from './suspicion.ts';
import type { Streaks } from './tells.ts';

export type Link = readonly [call: Call, distance: number];

export interface Graph extends Calls {
  readonly events: readonly RunEvent[];
  readonly suspicions: ReadonlyMap<Call, Suspicion>;
  /** The words of the violation. */
  readonly terms: readonly string[];
  /** The calls about other things than the violation names, such as other orders. */
  readonly unrelated: ReadonlySet<Call>;
  readonly streaks: Streaks;
  readonly rounds: Rounds;
  /** The tells that arrived out of order, each with one that overtook it. */
  readonly overtaken: ReadonlyMap<Call, Call>;
}

/** The distance that the first call of each class gets in a list, and the increase for each further one. */
const steps = { suspect: [0, 0.4], disturbed: [0.3, 0.6], ordinary: [0.5, 1] } as const;
/** What is added for a call about another thing than the violation names. */
const unrelatedPenalty = 2.2;
/** How many of a party's next calls count as its reaction to a result. */
export const reactionMax = 3;

/**
 * Turns a list of calls into links whose distance grows with the position in the list. Calls that a fault has affected
 * are ranked separately, so that no number of ordinary calls can hide them, and repetitions of a call are skipped. With
 * `isSameKey`, calls about other things than the violation names get no penalty.
 */
export function ranked(
  calls: readonly Call[],
  base: number,
  { suspicions, unrelated, streaks, rounds }: Graph,
  isSameKey = false,
): readonly Link[] {
  const counts = { suspect: 0, disturbed: 0, ordinary: 0 };
  let unrelatedCount = 0;
  const seen = new Set<string>();
  return calls.flatMap((call): readonly Link[] => {
    const type = suspicions.get(call) ?? 'ordinary';
    const key = `${type} ${streaks.get(call)?.[0]?.number ?? (rounds.get(call)?.calls[0] ?? call).series}`;
    if (seen.has(key)) return [];
    seen.add(key);
    const [first, further] = steps[type];
    if (unrelated.has(call) && !isSameKey)
      return [[call, base + first + unrelatedPenalty + further * unrelatedCount++]];
    counts[type] += 1;
    return [[call, base + first + further * (counts[type] - 1) + (isIdle(call) ? 0.5 : 0)]];
  });
}

function isIdle({ outcome }: Call): boolean {
  return outcome === 'refused' || outcome === 'open';
}

/** Returns the calls from and to a party, without those that wait for a lock or keep it. */
export function workOf(party: string, { ofParty }: Calls): readonly Call[] {
  return (ofParty.get(party) ?? []).filter((call) => !isCoordination(call));
}

/** Returns whether two calls come from the same line of code. */
export function isAlike({ message: one }: Call, { message: other }: Call): boolean {
  return one.line === other.line && one.type === other.type;
}
