/**
 * Chooses the few messages of a recorded run that the trace of a violation shows. It applies the rules that detect a
 * broken guarantee of the cluster, each of which yields remarks (explanatory lines below a message), and adds other
 * messages about the topic: the keys, objects and actors that the violation names. Failures of a user's own code are
 * explained in `causes/` instead.
 */

import type { Stuck } from '../../stress/core/verdict.ts';
import { callsOf } from './causes/calls.ts';
import { displayNameOf, isInner, isProgram, isSpawned, isStore } from './participants.ts';
import { earlyEnds, overdueLeases } from './remarks/leases.ts';
import { keptObjects } from './remarks/owners.ts';
import { raceOf } from './remarks/races.ts';
import { type Evidence, messagesDuringRequest, type Remark, sentParts } from './remarks/remark.ts';
import { secondVotes, unconfirmedWrites } from './remarks/replicas.ts';
import { brokenFences, circumstances, namedWrite, overwrites, staleReads } from './remarks/requests.ts';
import { lostWithSender, stuckRemarks } from './remarks/stuck.ts';
import { misreportedDeletions, missedChanges } from './remarks/watches.ts';
import type { Part, RunMessage, RunRecord } from './run-message.ts';
import type { Topic } from './topic.ts';

export interface Selection {
  /** The messages, in order. */
  readonly messages: readonly RunMessage[];
  /** What is wrong or notable about some of them. */
  readonly remarks: readonly Remark[];
  /** The number of the last message before the end of the trace. */
  readonly end: number;
  /** The number of earlier messages that would belong to the trace if it were longer. */
  readonly leftOut: number;
  /** Whether faults matter even if they come long before the messages, or hit other members. */
  readonly hasAllFaults?: boolean;
  /** What to add to the lines of some messages, by their numbers. */
  readonly suffixes?: ReadonlyMap<number, string>;
}

/** When the trace ends. If neither is known, it ends at the first remark or with the run. */
export interface Ending {
  /** The number of the last message. */
  readonly number: number | null;
  /** The revision of the write that is wrong. */
  readonly revision: number | null;
}

/** Requests of the main actors, requests of others, steps of the work on a request, and watches of the store. */
type Rank = 0 | 1 | 2 | 3;

/** For each rank, a message is shown only if the trace has fewer messages than this. More would hide the cause. */
const limitsAlone = [32, 24, 16, 0] as const;
/** The same, in addition to the messages that remarks need. */
const limitsWithRemarks = [6, 0, 0, 0] as const;
const causesMax = 16;
/** How many messages are shown with the failure of an actor, and how old they can be. */
const beforeFailureMax = 8;
const beforeFailureMs = 200;

/**
 * One rule for each guarantee of the cluster. It returns its remarks in message order, and none if the guarantee held.
 */
export const rules: readonly ((evidence: Evidence) => readonly Remark[])[] = [
  secondVotes,
  unconfirmedWrites,
  staleReads,
  overwrites,
  brokenFences,
  missedChanges,
  misreportedDeletions,
  earlyEnds,
  overdueLeases,
  keptObjects,
];

/** Selects the messages for a stuck object. A broken guarantee only counts if it is about that object itself. */
export function selectStuck(
  { messages, events }: RunRecord,
  stuck: Stuck,
  matters: (part: Part) => boolean,
): Selection {
  const broken = rules.flatMap((rule) =>
    rule({ messages, events, matters: ({ name }) => name === stuck.object }).slice(-1),
  );
  const remarks = [...stuckRemarks(messages, stuck, matters), ...broken];
  const needed = remarks
    .flatMap(({ about, cites }) => [about, ...cites])
    .flatMap((number) => messages[number - 1] ?? []);
  const end = messages.length;
  const chosen = completed(needed, messages, end);
  return { messages: chosen, remarks: [...remarks, ...lostWithSender(chosen, events)], end, leftOut: 0 };
}

/** Returns the remarks about the cluster and about a failed actor of the topic, with the messages that they need. */
export function brokenGuarantees(
  record: RunRecord,
  topic: Topic,
  end: number,
): Pick<Selection, 'remarks' | 'messages'> {
  const evidence: Evidence = { ...record, matters: (part) => topic.has(part) };
  const remarks = [...remarksOf(evidence, { number: end, revision: null }).remarks, ...failures(record, topic, end)];
  return { remarks, messages: remarks.flatMap((remark) => neededFor(remark, record.messages, topic)) };
}

export function select(record: RunRecord, topic: Topic, ending: Ending): Selection {
  const { messages, events } = record;
  const evidence: Evidence = { messages, events, matters: (part) => topic.isVague || topic.has(part) };
  const { remarks: found, end } = remarksOf(evidence, ending);
  const explained = [...found, ...failures(record, topic, end)];
  // Clients race all the time, so a race is only reported as a cause if the cluster has kept its guarantees.
  const isOfCluster = explained.some(({ text }) => text !== namedWrite);
  const remarks = isOfCluster || topic.isVague ? explained : [...explained, ...lastRace(record, topic, end)];
  const needed = new Set(remarks.flatMap((remark) => neededFor(remark, messages, topic)));
  const about = messages.slice(0, end).filter((each) => topic.concerns(each) && isInformative(each));
  const others = withoutDuplicates(withoutGossip(about), topic).filter((message) => !needed.has(message));
  const outer = [...needed].filter((message) => !isInner(message));
  const actors = remarks.length === 0 ? null : new Set(outer.flatMap(({ from, to }) => [from, to]));
  const ranked = others.toReversed().toSorted((one, other) => rankOf(one, actors) - rankOf(other, actors));
  const limits = remarks.length === 0 ? limitsAlone : limitsWithRemarks;
  const context = ranked.filter((message, index) => index < limits[rankOf(message, actors)]);
  const chosen = completed([...needed, ...context], messages, end);
  const main = remarks.length === 0 ? ranked.filter((message) => rankOf(message, actors) === 0) : [];
  const leftOut = main.filter((message) => !chosen.includes(message)).length;
  return { messages: chosen.length > 0 ? chosen : causesOf(messages.slice(0, end)), remarks, end, leftOut };
}

function lastRace(record: RunRecord, topic: Topic, end: number): readonly Remark[] {
  const calls = callsOf(record, end);
  const writes = calls.all.filter((call) => call.revision > 0 && call.writes.some((part) => topic.has(part)));
  return raceOf(writes.slice(-2).toReversed(), calls.all, calls, record.events);
}

/** Takes one remark of each rule: the nearest before a known end, or else the first. */
function remarksOf(evidence: Evidence, { number, revision }: Ending): Pick<Selection, 'remarks' | 'end'> {
  const write = sentParts(evidence, 'written').findLast((each) => each.revision === revision)?.message;
  const end = write?.number ?? number;
  const found = rules.map((rule) =>
    end === null ? rule(evidence)[0] : rule(evidence).findLast(({ about }) => about <= end),
  );
  const remarks = [
    ...found.filter((remark) => remark !== undefined),
    ...(write === undefined ? [] : circumstances(evidence, write)),
  ];
  const last = remarks.length === 0 ? evidence.messages.length : Math.max(...remarks.map(({ about }) => about));
  return { remarks, end: end ?? last };
}

/** Marks the message at which an actor of the topic failed, with the messages of this kind that it had before. */
function failures({ messages, events }: RunRecord, topic: Topic, end: number): readonly Remark[] {
  const failure = events.findLast(
    ({ about, handling = 0 }) => handling > 0 && handling <= end && topic.hasActor(about),
  );
  const last = messages[(failure?.handling ?? 0) - 1];
  if (failure === undefined || last === undefined) return [];
  const isAlike = (other: RunMessage): boolean =>
    [other.from, other.to].includes(last.to) &&
    other.atMs >= last.atMs - beforeFailureMs &&
    other.watch === undefined &&
    isInformative(other) &&
    isInner(other) === isInner(last);
  const alike = messages.slice(0, end).filter(isAlike);
  const cites = alike.slice(-beforeFailureMax).map(({ number }) => number);
  return [{ about: last.number, cites, text: `${displayNameOf(failure.about)} failed when it handled this message.` }];
}

/** Returns the messages of a remark, and what the sender of each reply did for it. */
function neededFor({ about, cites }: Remark, messages: readonly RunMessage[], topic: Topic): RunMessage[] {
  const named = [about, ...cites].flatMap((number) => messages[number - 1] ?? []);
  const steps = named.flatMap((reply) =>
    messagesDuringRequest(messages, reply).filter(
      (step) => step.from === reply.from && step.type === 'append' && topic.concerns(step),
    ),
  );
  // The request of an API server to its store has a request of a client as its cause.
  const origins = named.flatMap(({ answers = 0 }) => {
    const request = messages[answers - 1];
    const origin = request !== undefined && isInner(request) ? messages[request.cause - 1] : undefined;
    return origin !== undefined && !isInner(origin) ? [origin] : [];
  });
  return [...named, ...steps, ...origins];
}

/** Confirmations and notices say nothing new about a key. */
function isInformative({ type, names, parts }: RunMessage): boolean {
  return type !== 'appended' && (names.length > 0 || parts.length > 0);
}

/**
 * Leaves out reads whose reply comes again, as when a check waits for a change, and equal events of several watches.
 * The last one stays.
 */
function withoutDuplicates(messages: readonly RunMessage[], topic: Topic): readonly RunMessage[] {
  const later = new Set<string>();
  const repeated = new Set<number>();
  for (const { number, answers = 0, atMs, watch, to, from, type, parts } of messages.toReversed()) {
    // Checks and actors ask the same request again and again.
    const isPolled = answers > 0 && isSpawned(from) && (isSpawned(to) || displayNameOf(to) === 'client');
    if (!isPolled && !parts.some((part) => part.type === 'read' || part.type === 'event')) continue;
    const texts = parts.filter((part) => isPolled || topic.isVague || topic.has(part)).map(({ text }) => text);
    if (isPolled) texts.push(from);
    const content = [to, type, watch === undefined ? '' : atMs, ...texts].join();
    if (later.has(content)) repeated.add(number).add(answers);
    later.add(content);
  }
  return messages.filter(({ number }) => !repeated.has(number));
}

/** Keeps the first and the last of equal tells between two actors. */
function withoutGossip(messages: readonly RunMessage[]): readonly RunMessage[] {
  const tells = messages.filter(({ from, type }) => isSpawned(from) && type.startsWith('tell '));
  const equal = Map.groupBy(tells, ({ from, to, type, parts, fault }) =>
    [from, to, type, parts[0]?.text, fault].join(),
  );
  const repeated = new Set([...equal.values()].flatMap((same) => same.slice(1, -1)));
  return messages.filter((message) => !repeated.has(message));
}

/** The lowest rank is shown first. `actors` are those that the remarks are about, or null without remarks. */
function rankOf(message: RunMessage, actors: ReadonlySet<string> | null): Rank {
  const { from, to, watch } = message;
  if (isInner(message)) return watch === undefined ? 2 : 3;
  // The checks of a test follow everything through watches of the store.
  if (watch !== undefined && isStore(from) && isProgram(to)) return 3;
  const asker = watch === undefined && message.answers === undefined ? from : to;
  return actors?.has(asker) || (actors === null && (isProgram(asker) || isSpawned(asker))) ? 0 : 1;
}

/** Adds the request of each reply, and the other attempts at each repeated write with their replies. */
export function completed(some: readonly RunMessage[], all: readonly RunMessage[], end: number): readonly RunMessage[] {
  const chosen = some.flatMap((message) => [message, all[(message.answers ?? 0) - 1] ?? message]);
  const messages = all.slice(0, end);
  const shown = new Set(chosen.map(({ number }) => number));
  const repeating = messages.filter(({ repeats }) => repeats !== undefined);
  const attempts = new Set<number>();
  // A write can be retried several times, so the search goes in both directions.
  for (const { number, repeats = 0 } of [...repeating, ...repeating.toReversed()])
    if ([number, repeats].some((each) => shown.has(each) || attempts.has(each))) attempts.add(number).add(repeats);
  const added = messages.filter(({ number, answers = 0 }) => attempts.has(number) || attempts.has(answers));
  return [...new Set([...chosen, ...added])].toSorted((one, other) => one.number - other.number);
}

/**
 * Returns the causal chain of the last message, for a topic without messages. Each was sent because of the one before.
 */
function causesOf(messages: readonly RunMessage[]): readonly RunMessage[] {
  const chain: RunMessage[] = [];
  let message = messages.findLast(({ names }) => names.length > 0);
  while (message !== undefined && chain.length < causesMax) {
    chain.unshift(message);
    message = messages[message.cause - 1];
  }
  return chain;
}
