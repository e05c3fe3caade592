/** The calls of a run as a graph. Links lead to possible causes, and a weak link has a great distance. */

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
  readonly strangers: ReadonlySet<Call>;
  readonly streaks: Streaks;
  readonly rounds: Rounds;
  /** The tells that arrived out of order, each with one that overtook it. */
  readonly overtaken: ReadonlyMap<Call, Call>;
}

/** What the first call of each class adds to a distance, and what each further one adds. */
const steps = { suspect: [0, 0.4], disturbed: [0.3, 0.6], ordinary: [0.5, 1] } as const;
/** What is added for a call about another thing than the violation names. */
const strangeness = 2.2;
/** How many calls a party needs to react to a result. */
export const reactionMax = 3;

/**
 * Gives calls a distance by their place in a list, nearest first. Calls under suspicion have their own ranking, so any
 * number of ordinary calls cannot hide them. A repetition takes no place. With `isSameKey`, the calls matter
 * whatever they are about.
 */
export function ranked(
  calls: readonly Call[],
  base: number,
  { suspicions, strangers, streaks, rounds }: Graph,
  isSameKey = false,
): readonly Link[] {
  const counts = { suspect: 0, disturbed: 0, ordinary: 0 };
  let strange = 0;
  const seen = new Set<string>();
  return calls.flatMap((call): readonly Link[] => {
    const type = suspicions.get(call) ?? 'ordinary';
    const key = `${type} ${streaks.get(call)?.[0]?.number ?? (rounds.get(call)?.calls[0] ?? call).series}`;
    if (seen.has(key)) return [];
    seen.add(key);
    const [first, further] = steps[type];
    if (strangers.has(call) && !isSameKey) return [[call, base + first + strangeness + further * strange++]];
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
