/**
 * Links calls that concern the same key, object or id. These links are edges of the graph (`graph.ts`) that is searched
 * for the causes of a violation, where a smaller distance means a more likely cause. A call is a request with its
 * reply, and its party is the client or actor that made it.
 */

import { hasName, lastSegment } from '../../../stress/core/names.ts';
import { covers, type Part } from '../run-message.ts';
import { type Call, callsWithId, canChange, endOf, isSubscription, revisionOf } from './calls.ts';
import { type Graph, isAlike, type Link, ranked, reactionMax, workOf } from './graph.ts';
import { interruptionsOf } from './suspicion.ts';
import { idsIn, mentions, vaguenessOf } from './terms.ts';

const idsMax = 8;

export function keyLinks(call: Call, graph: Graph): readonly Link[] {
  return [writers, otherWrites, missedWrites, meanwhile, owners, watchers, sameIds].flatMap((links) =>
    links(call, graph),
  );
}

/** The writes that have produced what a call has read, and the attempts that it can lack. */
function writers(call: Call, graph: Graph): readonly Link[] {
  const { reads, message, writes } = call;
  const named = namedAmong(reads, graph.terms);
  const asked = writes.length > 0 || message.watch !== undefined || isSubscription(message) ? [] : message.parts;
  const keys = new Set((named.length > 0 ? named : reads).map(({ name }) => name));
  const isRead = ({ name }: Part): boolean =>
    keys.has(name) || (named.length === 0 && asked.some((part) => part.name !== '' && covers(part.name, name)));
  const before = graph.all.filter((other) => other.number < endOf(call) && other !== call && other.writes.some(isRead));
  const [only, second] = named.length > 0 ? named : reads;
  // If the read returned several entries, any of them can be the wrong one, so all their writes are candidates.
  if (second !== undefined) return ranked(before.toReversed(), named.length > 0 ? 0.7 : 1.2, graph);
  const writer = before.filter(({ revision }) => revision > 0 && revision === revisionOf(only));
  const others = before.filter(({ revision }) => only === undefined || revision <= revisionOf(only));
  // A read that is allowed to be stale may have missed these writes, although they had completed before it.
  const newer = before.filter((other) => only && other.revision > revisionOf(only) && endOf(other) < call.number);
  return [
    ...ranked(writer, 0.3, graph, true),
    ...ranked(newer, 0.2, graph, true),
    ...ranked(others.toReversed(), 0.8, graph, true),
  ];
}

/** Returns the entries of a list that a violation names, if it does not name most of them. */
export function namedAmong(parts: readonly Part[], terms: readonly string[]): readonly Part[] {
  const named = terms.flatMap((term) => {
    const found = vaguenessOf(term) > 1 ? [] : parts.filter((part) => mentions(part, term));
    return found.length * 2 > parts.length ? [] : found;
  });
  return [...new Set(named)];
}

/** The earlier writes of the same key, the later ones that can have undone it, and the writer's last read of it. */
function otherWrites(call: Call, graph: Graph): readonly Link[] {
  // A write that was sent later can have arrived earlier.
  const isEarlier = (other: Call): boolean =>
    other.revision > 0 && call.revision > 0 ? other.revision < call.revision : other.number < call.number;
  const isNamed = graph.terms.some((term) => vaguenessOf(term) === 0 && hasName(call.words, term));
  return call.writes.flatMap(({ name }) => {
    const others = (graph.ofKey.get(name) ?? []).filter((other) => other !== call);
    const later = isNamed || call.outcome === 'failed' ? others.filter((other) => !isEarlier(other)) : [];
    const read = workOf(call.party, graph).findLast(
      (other) => endOf(other) < call.number && other.reads.some((part) => part.name === name),
    );
    return [
      ...ranked(others.filter(isEarlier).toReversed(), 0.7, graph, true),
      ...ranked(later, 0.8, graph, true),
      ...ranked(read === undefined ? [] : [read], 0.6, graph, true),
    ];
  });
}

/** The writes of others to what a party has read, between that read and its write. */
function missedWrites(call: Call, graph: Graph): readonly Link[] {
  const before = workOf(call.party, graph).filter(({ number, party }) => number < call.number && party === call.party);
  const operation = before.slice(before.findLastIndex((other) => isAlike(other, call)) + 1).slice(-reactionMax);
  const reads = call.revision === 0 ? [] : operation.filter(({ reply, writes }) => reply && writes.length === 0);
  return reads.flatMap((read) => {
    const isRead = ({ name }: Part): boolean => read.message.parts.some((part) => covers(part.name, name));
    const isMissed = (other: Call): boolean =>
      other.party !== call.party &&
      other.revision < call.revision &&
      other.revision > 0 &&
      endOf(other) > read.number &&
      other.writes.some(isRead) &&
      !read.reads.some((part) => revisionOf(part) >= other.revision);
    return ranked(graph.all.filter(isMissed).toReversed(), 0.4, graph, true);
  });
}

/** What others have written to the keys of an operation while its party was interrupted. */
function meanwhile(call: Call, graph: Graph): readonly Link[] {
  const own = workOf(call.party, graph).filter(({ party }) => party === call.party);
  const event = interruptionsOf(call.party, graph.events).find(({ after }) => after >= call.number);
  const last = own.filter(({ number }) => number <= (event?.after ?? 0)).slice(-reactionMax);
  if (event === undefined || !last.includes(call)) return [];
  const back = own.find(({ number }) => number > event.after)?.number ?? Infinity;
  const names = last.flatMap(({ message }) => message.parts.map(({ name }) => name).filter(Boolean));
  const isMeanwhile = ({ number, party, outcome, writes }: Call): boolean =>
    number > call.number &&
    number < back &&
    party !== call.party &&
    outcome !== 'refused' &&
    writes.some((write) => names.some((name) => covers(name, write.name)));
  return ranked(graph.all.filter(isMeanwhile), 0.6, graph);
}

/** The writes of the owners of an object. */
function owners({ writes }: Call, graph: Graph): readonly Link[] {
  const names = writes.flatMap((part) => (part.type === 'write' && part.compared === undefined ? part.holders : []));
  const isOfOwner = (other: Call): boolean => other.writes.some(({ name }) => names.includes(lastSegment(name)));
  return names.length === 0 ? [] : ranked(graph.all.filter(isOfOwner).toReversed(), 1, graph, true);
}

/** How each party that watches a key has learnt of a write, or else the watches between which the write has fallen. */
function watchers(call: Call, graph: Graph): readonly Link[] {
  const [write] = call.writes;
  if (write === undefined || call.outcome !== 'done') return [];
  const watches = graph.all.filter(
    ({ message: { type, parts } }) => type === 'watch' && parts.some(({ name }) => covers(name, write.name)),
  );
  // The reply of an API server to a deletion has no revision.
  const isShown = (part: Part): boolean =>
    part.type === 'event' && part.name === write.name && (call.revision === 0 || part.revision === call.revision);
  return [...Map.groupBy(watches, ({ party }) => party)].flatMap(([party, own]) => {
    const work = workOf(party, graph);
    const event = work.find(({ number, reads }) => number > call.number && reads.some(isShown));
    if (event !== undefined) return ranked([event], graph.suspicions.has(event) ? 0.4 : 1.5, graph, true);
    const next = own.find(({ number }) => number > call.number);
    const around = [next, own.findLast(({ number }) => number < call.number)].filter((each) => each !== undefined);
    return next === undefined ? ranked(around, 1.2, graph) : around.flatMap((each) => ranked([each], 0.2, graph));
  });
}

/** The calls about the same order, job or message, wherever its id is, and what the party has learnt about it. */
function sameIds(call: Call, graph: Graph): readonly Link[] {
  const ids = canChange(call) ? new Set(idsIn(call.words).slice(0, idsMax)) : [];
  return [...ids].flatMap((id) => {
    const same = hasName(call.party, id) ? [] : callsWithId(id, graph).filter((other) => other !== call);
    const learnt = same.filter(
      (other) => !canChange(other) && other.party === call.party && other.number < call.number,
    );
    return [...ranked(same.filter(canChange), 0.5, graph), ...ranked(learnt.toReversed(), 0.7, graph)];
  });
}
