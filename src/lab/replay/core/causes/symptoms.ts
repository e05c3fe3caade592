/**
 * Finds the symptoms of a violation: the calls (requests with their replies) that it names, and the last calls of the
 * code that has failed. The search for causes (`slice.ts`) starts from them, and a smaller distance means a more
 * relevant call. A term is a word or id from the text of the violation.
 */

import { addTo } from '../../../common/core/collections.ts';
import type { RunViolation } from '../../../engine/core/violation.ts';
import { hasName, isNumber } from '../../../stress/core/names.ts';
import { isProgram, isUser, programPath } from '../participants.ts';
import { type Call, type Calls, callsWithId, canChange, isLeaseUpkeep } from './calls.ts';
import { type Graph, type Link, ranked, workOf } from './graph.ts';
import type { Exchange } from './interrupted-calls.ts';
import { numericIdIn } from './numeric-ids.ts';
import { idsIn, mentions, vaguenessOf } from './terms.ts';

/** The latency of a message varies by about this time. */
const togetherMs = 2;

/** `revision` is that of the change which has violated an invariant, or 0. */
export function symptomsOf(graph: Graph, violation: RunViolation, revision: number): readonly Link[] {
  return [...namedCalls(graph), ...numberedCalls(graph, violation), ...lastSeen(graph, violation, revision)];
}

/** Returns whether a call mentions a term. Replies with lists do not count, because they mention nearly everything. */
export function isAbout(call: Call, term: string): boolean {
  const [part, second] = call.reply?.parts ?? [];
  if (isLeaseUpkeep(call)) return call.hold === term;
  return hasName(call.words, term) || (part !== undefined && second === undefined && mentions(part, term));
}

/**
 * Returns the calls about other things than the violation names. If it names one order, the line of code that has
 * written this order has written many others, which say nothing about it.
 */
export function unrelatedCallsOf(calls: Calls, terms: readonly string[]): ReadonlySet<Call> {
  const named = [...mostNamed(calls, terms)];
  const ids = new Set(named.flatMap(({ words }) => idsIn(words)));
  const related = new Set([...named, ...[...ids].flatMap((id) => callsWithId(id, calls))]);
  const lineOf = ({ message: { line, type } }: Call): string => `${line} ${type}`;
  const lines = new Set([...related].map(lineOf));
  const others = [...calls.ofId.keys()].flatMap((id) => callsWithId(id, calls));
  return new Set(others.filter((call) => !related.has(call) && lines.has(lineOf(call))));
}

/** Returns the calls about the rarest names in a violation. Short numbers are ignored, because they match by chance. */
function mostNamed({ all }: Calls, terms: readonly string[]): ReadonlySet<Call> {
  const names = terms.filter((term) => vaguenessOf(term) === 0 && (!isNumber(term) || idsIn(term).length > 0));
  const groups = names.map((name) => all.filter((call) => isAbout(call, name)));
  const sizes = groups.map((group) => new Set(group.map(({ series }) => series)).size);
  const sizeMax = 2 * Math.min(...sizes) + 3;
  return new Set(groups.filter((_, index) => (sizes[index] ?? 0) <= sizeMax).flat());
}

/** Links to the calls that mention terms of the violation. The rarer the terms, the smaller the distance. */
function namedCalls(graph: Graph): readonly Link[] {
  const groups = new Map<string, Call[]>();
  const ofTerm = new Map<string, Set<string>>(graph.terms.map((term) => [term, new Set()]));
  for (const call of graph.all) {
    const terms = graph.terms.filter((term) => isAbout(call, term));
    if (terms.length === 0) continue;
    addTo(groups, JSON.stringify([canChange(call), ...terms]), call);
    for (const term of terms) ofTerm.get(term)?.add(call.series);
  }
  return [...groups].flatMap(([key, calls]) => {
    const [isChange, ...terms] = JSON.parse(key) as [boolean, ...string[]];
    const sets = terms.map((term) => ofTerm.get(term) ?? new Set<string>());
    const alike = [...(sets[0] ?? [])].filter((series) => sets.every((set) => set.has(series))).length;
    const vagueness = Math.min(...terms.map(vaguenessOf));
    const base =
      vagueness +
      Math.max(0, Math.log2(alike) - 2) / 3 +
      (isChange ? 0 : 1) +
      (isUser(calls[0]?.party ?? '') ? 0 : 0.5);
    return ranked(calls.toReversed(), base, graph);
  });
}

/** Links to the calls about a numeric id, as in "job 3 has no result", unless the violation has a better name. */
function numberedCalls({ all, terms }: Graph, violation: RunViolation): readonly Link[] {
  if (terms.some((term) => vaguenessOf(term) === 0)) return [];
  const calls = new Map<Exchange, Call>(
    all.map((call) => [call.reply ? [call.message, call.reply] : [call.message], call]),
  );
  const { exchanges = [], isLabelled = false } = numericIdIn([...calls.keys()], violation) ?? {};
  return exchanges.map((exchange) => [calls.get(exchange) as Call, isLabelled ? 0 : 1]);
}

/** Returns the change that has violated an invariant, or the last calls of the code that has thrown the error. */
function lastSeen(graph: Graph, violation: RunViolation, revision: number): readonly Link[] {
  if (revision > 0) return graph.all.flatMap((call): Link[] => (call.revision === revision ? [[call, 0]] : []));
  if (violation.claim.startsWith('cluster:')) return [];
  const isFinal = /^(check|controller):/.test(violation.claim);
  const actor = isFinal ? undefined : violation.names.find((name) => graph.ofParty.has(name));
  if (violation.claim.startsWith('actors:') && actor === undefined) return [];
  const party = actor ?? (isFinal ? programPath : lastAwake(graph, violation.atMs ?? Infinity));
  if (!isFinal) return ranked((graph.ofParty.get(party) ?? []).slice(-3).toReversed(), 0, graph);
  const last = workOf(party, graph).toReversed();
  // A check is repeated until it passes, so its last round ends where a request comes again.
  const repeatIndex = last.findIndex((call, index) => index > 0 && call.series === last[0]?.series);
  const round = last.slice(0, repeatIndex === -1 ? 3 : repeatIndex).filter(({ writes }) => writes.length === 0);
  return round
    .filter((call) => !graph.unrelated.has(call))
    .map((call, index) => [call, 0.5 + Math.log2(index + 1) / 2]);
}

/** Returns the client that was the last to get an outcome or to be resumed. Replies often arrive together. */
function lastAwake(graph: Graph, untilMs: number): string {
  const { all, events, terms } = graph;
  const arrivals = all.map(({ party, message, reply = message }) => ({
    party,
    atMs: message.failure?.atMs ?? reply.atMs + (reply.lateMs ?? 0),
  }));
  const resumed = events.flatMap(({ about, text, atMs }) => (text === 'resumed' ? [{ party: about, atMs }] : []));
  const woken = [...arrivals, ...resumed].filter(({ party, atMs }) => isProgram(party) && atMs <= untilMs);
  const latest = woken.toSorted((one, other) => other.atMs - one.atMs);
  const named = new Set([...mostNamed(graph, terms)].map(({ party }) => party));
  const together = latest.filter(({ atMs }) => atMs >= (latest[0]?.atMs ?? 0) - togetherMs);
  return (together.find(({ party }) => named.has(party)) ?? together[0])?.party ?? programPath;
}
