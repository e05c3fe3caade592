/**
 * Chooses the messages that the printed trace of a failure shows, if the user's own code has failed. It groups the
 * messages into calls, builds a graph of possible causes, and takes the calls that are nearest to the violation.
 * Remarks are the explanatory lines that the trace prints below a message.
 */

import type { RunViolation } from '../../../engine/core/violation.ts';
import { countText } from '../../../reports/core/format.ts';
import { seconds } from '../lines.ts';
import { displayNameOf, isStore, isUser } from '../participants.ts';
import { raceOf } from '../remarks/races.ts';
import type { Remark } from '../remarks/remark.ts';
import type { Part, RunMessage, RunRecord } from '../run-message.ts';
import { brokenGuarantees, completed, type Selection } from '../selection.ts';
import { Topic } from '../topic.ts';
import { type Call, callsOf, endOf, revisionOf } from './calls.ts';
import type { Graph } from './graph.ts';
import { namedAmong } from './key-links.ts';
import { roundsOf, roundText, talliesOf } from './rounds.ts';
import { sliceOf } from './slice.ts';
import { suspicionsOf } from './suspicion.ts';
import { isAbout, symptomsOf, unrelatedCallsOf } from './symptoms.ts';
import { overtakenTells, streaksOf, streakText, withoutPeers } from './tells.ts';
import { termsOf, vaguenessOf } from './terms.ts';

export interface Explanation {
  readonly selection: Selection;
  /** Tells which entries of a list to show. */
  readonly topic: Pick<Topic, 'has'>;
  /** Says what the trace omits. */
  readonly foot: readonly string[];
}

/** `revision` is that of the change which has violated an invariant, or 0. Returns null if no call is related. */
export function explain(record: RunRecord, violation: RunViolation, end: number, revision: number): Explanation | null {
  const events = record.events.filter(({ after }) => after <= end);
  const calls = callsOf(record, end);
  const terms = withoutPeers(
    termsOf(violation, (term) => calls.all.some((call) => isAbout(call, term))),
    calls.all,
  );
  const graph = {
    ...calls,
    events,
    terms,
    suspicions: suspicionsOf(calls, events),
    unrelated: unrelatedCallsOf(calls, terms),
    streaks: streaksOf(calls.all, terms),
    rounds: roundsOf(calls.all),
    overtaken: overtakenTells(calls.all),
  };
  const slice = sliceOf(graph, symptomsOf(graph, violation, revision));
  if (slice.length === 0) return null;
  const keys = new Set(slice.flatMap(({ writes }) => writes.map(({ name }) => name)));
  const broken = brokenGuarantees(record, new Topic([...violation.names, ...keys], record.messages), end);
  const remarks = [
    ...broken.remarks,
    // Clients race all the time, so a race is only reported as a cause if the cluster has kept its guarantees.
    ...(broken.remarks.length > 0 ? [] : raceOf(slice, slice, graph, events)),
    ...fatesOf(slice, graph),
    ...talliesOf(slice, graph.rounds),
  ];
  const cited = remarks.flatMap(({ about, cites }) => [about, ...cites].flatMap((n) => record.messages[n - 1] ?? []));
  const own = slice.flatMap((call) => [
    call.message,
    call.reply ?? call.message,
    ...firstAppends(call, record.messages),
  ]);
  const messages = completed([...own, ...cited, ...broken.messages], record.messages, end);
  const named = new Set(messages.flatMap(({ parts }) => namedAmong(parts, graph.terms)));
  const isOfList = (part: Part): boolean => named.has(part) || keys.has(part.name) || part.type === 'standing';
  const shown = new Set([
    ...messages,
    ...slice.flatMap((call) => graph.rounds.get(call)?.alike ?? []).map(({ message }) => message),
  ]);
  const omitted = calls.all.filter(({ party, message }) => isUser(party) && !shown.has(message)).length;
  return {
    selection: {
      messages,
      remarks,
      end,
      leftOut: 0,
      hasAllFaults: true,
      suffixes: new Map(slice.map((call) => [call.number, suffixOf(call, graph)])),
    },
    topic: { has: isOfList },
    foot: footOf(omitted, terms.find((term) => vaguenessOf(term) === 0) ?? [...keys][0]),
  };
}

function suffixOf(call: Call, { streaks, overtaken, rounds }: Graph): string {
  const streak = streaks.get(call);
  const faster = overtaken.get(call);
  const { type, failure, fault } = call.message;
  const isWaiting = /^(ask|send) /.test(type) && (call.reply ?? failure) === undefined && fault !== 'lost';
  return `${isWaiting ? ' (no reply yet)' : ''}${roundText(call, rounds)}${faster ? ` (overtaken by ${faster.number})` : ''}${streak ? ` ${streakText(streak)}` : ''}`;
}

function footOf(omitted: number, name = 'NAME'): readonly string[] {
  const advice = `To list all messages about a name, replay with --about ${name}`;
  return omitted === 0 ? [] : [`(${countText(omitted, 'other call')} of your code omitted. ${advice}.)`];
}

/** Returns remarks about outcomes of calls that their messages do not show. */
function fatesOf(slice: readonly Call[], graph: Graph): readonly Remark[] {
  return slice.flatMap((call) => [
    ...repetitions(call, graph.ofSeries.get(call.series) ?? []),
    ...hiddenEffect(call, graph),
  ]);
}

/** A request that fails again and again is shown once. */
function repetitions(call: Call, series: readonly Call[]): readonly Remark[] {
  const [first] = series;
  const last = series.at(-1);
  if (call.outcome === 'done' || first === undefined || last === undefined || first === last) return [];
  if (call.message.type.startsWith('tell ')) return [];
  const times = `${series.length} times, from ${seconds(first.message.atMs)} to ${seconds(last.message.atMs)}`;
  const result = call.outcome === 'failed' ? 'failed' : 'was refused';
  return [{ about: endOf(call), cites: [], text: `This request ${result} ${times}.` }];
}

/** A failed write has taken effect if a read shows its value at a new revision, which no other write can have made. */
function hiddenEffect(call: Call, { all, ofKey }: Graph): readonly Remark[] {
  const [write] = call.writes;
  if (call.outcome !== 'failed' || write === undefined) return [];
  const isSame = (part?: Part): boolean =>
    part?.name === write.name && part.content !== undefined && part.content === write.content;
  const seen = all.flatMap((other) =>
    other.reads.flatMap((part) => (part.name === write.name ? [{ other, part }] : [])),
  );
  const shown = seen.find(({ other, part }) => endOf(other) > call.number && isSame(part));
  const revision = call.revision || revisionOf(shown?.part);
  const isRival = (other: Call): boolean =>
    other !== call &&
    (other.revision === revision || (other.revision === 0 && other.outcome !== 'refused' && other.writes.some(isSame)));
  const wasThere = isSame(seen.findLast(({ other }) => endOf(other) < call.number)?.part);
  if (call.revision === 0 && (shown === undefined || wasThere || ofKey.get(write.name)?.some(isRival))) return [];
  const text = `This write took effect at revision ${revision}, but ${displayNameOf(call.party)} got no confirmation.`;
  return [{ about: call.number, cites: [], text }];
}

/** Returns the Raft messages that replicated a failed write, because they show that it can still be committed. */
function firstAppends(
  { number, outcome, writes: [write], message }: Call,
  messages: readonly RunMessage[],
): RunMessage[] {
  if (outcome !== 'failed' || write === undefined || !isStore(message.to)) return [];
  const isOwn = ({ type, cause, names }: RunMessage): boolean =>
    (type === 'append' || type === 'propose') && cause === number && names.includes(write.name);
  const sent = messages.filter(isOwn);
  return sent.filter(({ atMs }) => atMs === sent[0]?.atMs);
}
