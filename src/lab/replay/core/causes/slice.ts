/**
 * Selects the calls (requests with their replies) that led to a violation, for the printed trace. It is a shortest-path
 * search in the graph of `graph.ts`: it starts with the symptoms, which are the calls in which the violation shows, and
 * follows the links from each call to its possible causes, the nearest first, until the trace is full.
 */

import { isUser } from '../participants.ts';
import { type Call, canChange, isCoordination, isLeaseUpkeep } from './calls.ts';
import { type Graph, type Link, ranked } from './graph.ts';
import { holdLinks } from './hold-links.ts';
import { keyLinks } from './key-links.ts';
import { partyLinks } from './party-links.ts';

/** More messages would hide the cause. */
const messagesMax = 36;
/** The lower limit for a trace with periodic tells, because each of its lines then stands for many messages. */
const foldedMessagesMax = 28;
/** A call that is further than this from the nearest one is unlikely to matter. */
const distanceMax = 3.2;
/** Calls that a fault has affected start this far below that limit, even if no link leads to them. */
const unlinked = 0.5;
/** Up to this many equal calls count as duplicates and are all shown. More are polling, and are shown once. */
const duplicatesMax = 3;
/** The most calls shown of a round (one ask to several peers). A larger round is hardly a quorum vote. */
const roundMax = 7;

/** Returns the calls, the likeliest causes first. `seen` are the symptoms of the violation. */
export function sliceOf(graph: Graph, seen: readonly Link[]): readonly Call[] {
  const nearest = seen.reduce((least, [, distance]) => Math.min(least, distance), distanceMax);
  const suspects = graph.all.filter((call) => graph.suspicions.has(call) && isUser(call.party));
  const guesses = ranked(suspects.toReversed(), 0, graph);
  const open = new Map<Call, number>();
  const reach = (links: readonly Link[], from: number): void => {
    for (const [call, distance] of links)
      if (from + distance < (open.get(call) ?? distanceMax)) open.set(call, from + distance);
  };
  reach(seen, -nearest);
  reach(guesses, distanceMax - unlinked);
  const chosen = new Map<string, Call>();
  const nextOf = (): Link | undefined => {
    const [next] = [...open].filter(([call]) => !chosen.has(groupKeyOf(call, graph))).toSorted(byDistance);
    // If no link leads to a call under suspicion, the last one is still the best guess.
    const hasSuspect = [...chosen.values()].some((call) => graph.suspicions.has(call));
    return next ?? (hasSuspect ? undefined : guesses.toSorted(byDistance)[0]);
  };
  let messages = 0;
  while (messages < (graph.streaks.size > 0 ? foldedMessagesMax : messagesMax)) {
    const next = nextOf();
    if (next === undefined) break;
    const [call, distance] = next;
    for (const each of [call, ...(graph.rounds.get(call)?.calls ?? []).slice(0, roundMax)]) {
      if (chosen.has(groupKeyOf(each, graph))) continue;
      chosen.set(groupKeyOf(each, graph), each);
      messages += each.reply === undefined ? 1 : 2;
    }
    // The first tell of a periodic series (a streak) matters more than the later ones, so follow its links.
    reach(linksOf(graph.streaks.get(call)?.[0] ?? call, graph), distance);
  }
  // Of equal tells, the first one has changed the state of the receiver.
  const firstOf = (call: Call): Call | undefined =>
    (graph.streaks.get(call) ?? graph.ofSeries.get(call.series))?.find(({ series }) => series === call.series);
  const isGossip = (key: string, call: Call): boolean =>
    key !== String(call.number) && call.message.type.startsWith('tell ');
  return [...chosen].map(([key, call]) => (isGossip(key, call) ? (firstOf(call) ?? call) : call));
}

function linksOf(call: Call, graph: Graph): readonly Link[] {
  const kinds = isCoordination(call) ? [holdLinks] : [keyLinks, partyLinks, holdLinks];
  return kinds.flatMap((links) => links(call, graph));
}

/** One call stands for its repetitions, unless a fault has hit only some of them. */
function groupKeyOf(given: Call, { suspicions, ofSeries, streaks, rounds }: Graph): string {
  const call = rounds.get(given)?.alike[0] ?? given;
  const [first] = streaks.get(call) ?? [];
  if (first !== undefined) return `streak ${first.number}`;
  const isDuplicate = canChange(call) && (ofSeries.get(call.series)?.length ?? 0) <= duplicatesMax;
  const isOwn = call.outcome === 'done' && (isDuplicate || suspicions.has(call) || isLeaseUpkeep(call));
  return isOwn || (call.outcome === 'done' && rounds.has(call)) ? String(call.number) : call.series;
}

function byDistance([one, near]: Link, [other, far]: Link): number {
  return near - far || other.number - one.number;
}
