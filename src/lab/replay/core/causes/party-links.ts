/**
 * Links the calls of one party (a client or an actor), which can influence each other through its local state. These
 * links are edges of the graph (`graph.ts`) that is searched for the causes of a violation, where a smaller distance
 * means a more likely cause. A call is a request with its reply.
 */

import { isProgram, isSpawned } from '../participants.ts';
import { type Call, canChange } from './calls.ts';
import { type Graph, isAlike, type Link, ranked, reactionMax, workOf } from './graph.ts';
import { interruptionsOf } from './suspicion.ts';
import { arrivalMs, isPeerTell } from './tells.ts';

export function partyLinks(call: Call, graph: Graph): readonly Link[] {
  return [earlierWork, interrupted, reactions, handling, lastSteps, turningPoints, protocolSteps].flatMap((links) =>
    links(call, graph),
  );
}

/** What a party has read and done before. A call to an actor also depends on the state that earlier ones have left. */
function earlierWork(call: Call, graph: Graph): readonly Link[] {
  const { from, to, watch } = call.message;
  if (watch !== undefined) return [];
  return [from, to].flatMap((party) => {
    const before = workOf(party, graph)
      .filter(({ number }) => number < call.number)
      .toReversed();
    // The last call from the same line belongs to the operation before this one.
    const last = before.findIndex((other) => isFromSameLine(other, call) && other.outcome === 'done');
    const isState = isSpawned(party) && party === to;
    const operation = before.slice(0, last === -1 || isState ? undefined : last);
    const suspects = before.filter((other) => graph.suspicions.has(other));
    return [
      ...ranked(withoutBacklog(operation).slice(0, 2 * reactionMax), 0.6, graph),
      ...ranked(suspects, isSpawned(party) ? 1.3 : 2, graph),
    ];
  });
}

/**
 * Keeps only the newest of the watch and stream items, which come first in `calls`. A stream can deliver a backlog at
 * once, and only its last item says something about the next call.
 */
function withoutBacklog(calls: readonly Call[]): readonly Call[] {
  const item = calls.find(({ message }) => message.watch !== undefined);
  return calls.filter((call) => call === item || call.message.watch === undefined);
}

/** What a party did at the same line before its last interruption, and how it got its state after it. */
function interrupted(call: Call, graph: Graph): readonly Link[] {
  const { from, to, watch } = call.message;
  return (watch === undefined && canChange(call) ? [from, to] : []).flatMap((party) => {
    const last = interruptionsOf(party, graph.events).findLast(({ after }) => after < call.number);
    if (last === undefined) return [];
    const work = workOf(party, graph).filter(({ number }) => number < call.number);
    const same = work.findLast((other) => other.number <= last.after && isAlike(other, call));
    const loads = work.filter((other) => other.number > last.after && other.party === party && other.reads.length > 0);
    const links = [
      ...ranked(same === undefined ? [] : [same], 0.7, graph, true),
      ...ranked(loads.slice(0, 2), 1, graph),
    ];
    // A client keeps its state during a fault, so the fault is more likely to matter soon after it.
    return isSpawned(party) || work.filter(({ number }) => number > last.after).length <= 2 * reactionMax ? links : [];
  });
}

/** What a party did after a call that went wrong, and the next steps of an operation, which can have gone wrong. */
function reactions(call: Call, graph: Graph): readonly Link[] {
  const after = workOf(call.party, graph).filter(({ number, party }) => number > call.number && party === call.party);
  const next = after
    .filter(({ series, message }) => series !== call.series && message.watch === undefined)
    .slice(0, reactionMax);
  if (call.outcome === 'failed') return ranked(next, 0.5, graph);
  // Its party can have given up waiting for the reply, and retried.
  if (graph.suspicions.get(call) === 'suspect' && isProgram(call.party)) return ranked(next, 0.7, graph);
  const repeatIndex = next.findIndex((other) => isFromSameLine(other, call));
  const operation = repeatIndex === -1 ? next : next.slice(0, repeatIndex);
  const isTroubled = (other: Call): boolean => other.outcome !== 'done' || graph.suspicions.has(other);
  if (!canChange(call)) return [];
  return [...ranked(operation.filter(isTroubled), 0.7, graph), ...ranked(operation, 1.5, graph)];
}

/** The calls that an actor has made for an `ask`, and the `ask` for which it has made a call. */
function handling(call: Call, graph: Graph): readonly Link[] {
  const { from, to, watch } = call.message;
  const until = ({ reply }: Call): number => reply?.number ?? 0;
  const made = workOf(to, graph).filter(
    ({ number, party }) => party === to && number > call.number && number < until(call),
  );
  const asks = workOf(from, graph).filter(
    (ask) => ask.party !== from && ask.number < call.number && until(ask) > call.number,
  );
  return watch === undefined ? [...ranked(made, 0.4, graph), ...ranked(asks, 0.4, graph)] : [];
}

/**
 * For an `ask` that an actor never replied to, its last calls before the next request, which show where it got stuck.
 */
function lastSteps({ number, message, reply }: Call, graph: Graph): readonly Link[] {
  const { to, fault, failure } = message;
  if (reply !== undefined || fault === 'lost' || failure?.code !== 'deadlineExceeded') return [];
  const later = workOf(to, graph).filter((other) => other.number > number && other.message.atMs < failure.atMs);
  const next = later.findIndex(({ party }) => party !== to);
  return ranked(later.slice(0, next === -1 ? undefined : next).toReversed(), -0.5, graph, true);
}

/** The calls for an `ask` that an actor has repeated with a new result, such as the attempt that got a lock. */
function turningPoints({ number, message: { to }, reply }: Call, graph: Graph): readonly Link[] {
  const made = workOf(to, graph).filter(
    (call) => call.party === to && call.number > number && call.number < (reply?.number ?? 0),
  );
  const repeated = Map.groupBy(
    made.filter(({ message }) => isSpawned(message.to)),
    ({ message, words }) => [message.to, message.type, words].join(),
  );
  const turns = [...repeated.values()].flatMap(
    (alike) => alike.find(({ series }) => series !== alike[0]?.series) ?? [],
  );
  return ranked(turns, -0.3, graph, true);
}

/**
 * What an actor had heard from its peers before a call or a reply: the last tell of each type, other than periodic
 * ones. Rare types come first, because they change its role, like the vote that makes it the leader.
 */
function protocolSteps(call: Call, graph: Graph): readonly Link[] {
  const actor = isSpawned(call.party) ? call.party : call.message.to;
  const heard = (graph.ofParty.get(actor) ?? [])
    .filter((other) => other.party !== actor && isPeerTell(other) && arrivalMs(other) < call.message.atMs)
    .toSorted((one, other) => arrivalMs(other) - arrivalMs(one));
  const lastOfTypes = [...Map.groupBy(heard, ({ message }) => message.type).values()]
    .toSorted((one, other) => one.length - other.length)
    .flatMap((alike) => alike.find((other) => !graph.streaks.has(other)) ?? []);
  const steps = lastOfTypes
    .filter((other) => !graph.unrelated.has(other))
    .map((other, index): Link => [other, (other === heard[0] ? 0.2 : 0.4) + 0.3 * index]);
  const faster = graph.overtaken.get(call);
  return faster === undefined ? steps : [...steps, [faster, 0.2]];
}

function isFromSameLine(one: Call, other: Call): boolean {
  return one.party === other.party && isAlike(one, other);
}
