/**
 * Builds the printed trace of a recorded run for `replay` and `fuzz`: the messages that led to a violation or that
 * concern some keys or objects, with the faults and elections between them. `selection.ts` and `causes/` choose the
 * messages, and `lines.ts` formats them. A remark is an explanatory line below a message.
 */

import type { RunViolation } from '../../engine/core/violation.ts';
import { shortened } from '../../reports/core/format.ts';
import { excerptOf } from '../../stress/core/source-line.ts';
import type { Stuck } from '../../stress/core/verdict.ts';
import { explain } from './causes/explanation.ts';
import { explainService, inServiceContext } from './causes/service-trace.ts';
import { mentions, termsOf, vaguenessOf } from './causes/terms.ts';
import { aligned, remarkRow, rowOf, seconds } from './lines.ts';
import type { FoundMoment } from './moment.ts';
import { controllerPath, displayNameOf, isProgram, isSpawned, isUser, memberOf } from './participants.ts';
import { concerning } from './remarks/stuck.ts';
import {
  conditionsOf,
  inOrder,
  type Part,
  type RunEvent,
  type RunMessage,
  type RunRecord,
  withUnsent,
} from './run-message.ts';
import { type Selection, select, selectStuck } from './selection.ts';
import { Topic } from './topic.ts';

export interface Trace extends Pick<Selection, 'messages' | 'remarks'> {
  /** The faults and elections between the messages. */
  readonly events: readonly RunEvent[];
  /** The calls among the lines that never became a message. @internal */
  readonly unsent?: readonly RunMessage[];
  /** What the lines add to the text of their messages, by number. @internal */
  readonly suffixes?: Selection['suffixes'];
  /** The part of the text with a line for each message, event and remark. */
  readonly lines: readonly string[];
  readonly text: string;
}

const eventsMax = 10;
const detailMax = 160;
/** Faults shortly before the first message belong to the trace. */
const lookBackMs = 500;
/** The time in which a node confirms that it has killed a pod. */
const killReportMs = 20;
const legend = 'Trace (message number, time, sender > receiver).';

/** Events of fault plans that are left out, because other events or the messages show the same more clearly. */
const repeatedEvent = /^((kill|pause|delay) (begins|ends)|stopped)$/;
const leading = /^leads the store/;

/** Returns the messages that led to a violation, with a line for each. */
export function traceOf(record: RunRecord, violation: RunViolation): Trace {
  const { claim, text, atMs, names, stuck, conflict = [] } = violation;
  const time = atMs === null ? 'found at the end' : `at ${seconds(atMs)}`;
  const detail = detailOf(violation, stuck ? Infinity : detailMax);
  const faults = conditionsOf(record);
  const key = record.messages.some(({ traffic }) => traffic !== undefined)
    ? legend
    : `${legend} Each write increments the revision.`;
  const head = [`VIOLATED  ${claim}, ${time}: ${detail}`, ...excerptOf(violation.source), ...conflict, ...faults, key];
  const later = atMs === null ? -1 : record.messages.findIndex((message) => message.atMs >= atMs);
  if (stuck?.object !== undefined) {
    const topic = { has: concerning(stuck, text) };
    const messages = later === -1 ? record.messages : record.messages.slice(0, later);
    const selection = selectStuck({ ...record, messages }, stuck, topic.has);
    return renderTrace(record, selection, topic, head, conclusionOf(stuck));
  }
  // A check can see a change long after it has happened.
  const isThrown = violation.source !== undefined && !claim.startsWith('cluster:');
  const changed = isThrown ? 0 : Number(/(?:"revision":|\(written at revision )(\d+)/.exec(text)?.[1] ?? 0);
  const number = violation.message ?? replyToChange(record, changed) ?? (later === -1 ? null : later);
  const end = number ?? record.messages.length;
  const causes = isOfUser(violation, record)
    ? (explainService(record, violation, end) ?? explain(record, violation, end, changed))
    : null;
  if (causes !== null) return renderTrace(record, causes.selection, causes.topic, head, causes.foot);
  const topic = new Topic(names, record.messages);
  const [, revision] = /\brevision (\d+)/.exec(text) ?? [];
  const isOfWrite = revision !== undefined && violation.message === undefined && stuck === undefined;
  return renderTrace(
    record,
    select(record, topic, { number, revision: isOfWrite ? Number(revision) : null }),
    topic,
    head,
  );
}

/** Returns what is wrong. Of a record it returns only the names, because the messages show its content better. */
export function detailOf({ text, names }: RunViolation, lengthMax: number): string {
  return text.includes('{"') && names.length > 0 ? names.join(', ') : shortened(text, lengthMax);
}

/**
 * Returns whether a violation is a failure of the user's code. One that is found in the history of a user's workload
 * has no source line, so the messages decide.
 */
function isOfUser({ claim, source, message, stuck }: RunViolation, { messages }: RunRecord): boolean {
  if (source !== undefined) return true;
  const isOfCluster = message !== undefined || stuck !== undefined || claim.startsWith('cluster:');
  return !isOfCluster && messages.some(({ line, traffic }) => (line ?? traffic) !== undefined);
}

/** Returns the names of a violation, with the ids in the error of a user. */
export function namesOf(violation: RunViolation | null, { messages }: RunRecord): readonly string[] {
  if (violation?.source === undefined) return violation?.names ?? [];
  const isKnown = (term: string): boolean => messages.some(({ parts }) => parts.some((part) => mentions(part, term)));
  return [...new Set([...violation.names, ...termsOf(violation, isKnown).filter((term) => vaguenessOf(term) === 0)])];
}

export function conclusionOf({ debtor, notes }: Stuck): readonly string[] {
  const owed =
    debtor === undefined
      ? 'The checks cannot tell which component should act next.'
      : `${displayNameOf(debtor)} should act next.`;
  return [owed, ...notes];
}

function replyToChange({ messages }: RunRecord, revision: number): number | undefined {
  const isReply = (part: Part): boolean => part.type === 'written' && part.revision === revision;
  return messages.findLast(({ parts }) => parts.some(isReply))?.number;
}

/** Returns the messages about some names that led to a moment, with a line for each. */
export function traceUntil(record: RunRecord, { number, atMs }: FoundMoment, names: readonly string[]): Trace {
  const topic = new Topic(names, record.messages);
  const selection = select(record, topic, { number, revision: null });
  return renderTrace(record, selection, topic, [`Until ${seconds(atMs)}, message ${number}:`]);
}

/** Returns all messages about a key, an object or a value up to the message `end`, with a line for each. */
export function traceAbout(record: RunRecord, name: string, end = record.messages.length): Trace {
  const topic = new Topic([name], record.messages);
  const about = withUnsent(record, end).filter((message) => topic.isIn(message));
  const nothing = `No message is about ${name}: no key, object, value or actor has this name, or has it as a part.`;
  const head = about.length === 0 ? nothing : `${about.length} messages are about ${name}.`;
  const listed = inServiceContext(record, about) ?? { messages: about };
  return renderTrace(record, { ...listed, remarks: [], end, leftOut: 0 }, topic, [head]);
}

function renderTrace(
  record: RunRecord,
  selection: Selection,
  topic: Pick<Topic, 'has'>,
  head: readonly string[],
  foot: readonly string[] = [],
): Trace {
  const { messages, remarks, leftOut, suffixes } = selection;
  const note = leftOut > 0 ? [`(${leftOut} earlier messages omitted)`] : [];
  const events = eventsOf(record, selection);
  const rows = inOrder(messages, events).flatMap((each) => {
    if (!('number' in each)) return [rowOf(withUnanswered(each, messages, record), topic)];
    const own = remarks.filter(({ about }) => about === each.number);
    return [rowOf(each, topic, suffixes?.get(each.number)), ...own.map(remarkRow)];
  });
  const lines = [...note, ...aligned(rows), ...foot];
  const unsent = messages.filter(({ isUnsent }) => isUnsent);
  const sent = messages.filter(({ isUnsent }) => !isUnsent);
  return { messages: sent, unsent, suffixes, events, remarks, lines, text: [...head, ...lines].join('\n') };
}

/** Returns the leader at the beginning of a trace, and the events that concern its members. */
function eventsOf({ events, messages: all }: RunRecord, selection: Selection): readonly RunEvent[] {
  const { messages, end, hasAllFaults } = selection;
  const fromMs = (messages[0]?.atMs ?? 0) - lookBackMs;
  const untilMs = all[end]?.atMs ?? Number.POSITIVE_INFINITY;
  if (messages.length === 0) return [];
  const members = new Set(messages.flatMap(({ from, to }) => [memberOf(from), memberOf(to)]));
  const names = new Set(messages.flatMap((message) => message.names));
  // The loss of a lease is left out unless a shown message names it. A client that only waits for a lock has such a
  // lease.
  const isIdle = (text: string): boolean =>
    /^loses lease \d+:/.test(text) && !names.has(text.slice('loses '.length, text.indexOf(':')));
  // No message shows that a fault has killed or paused a pod, or by how much one has delayed the link of a client.
  const isRedundant = ({ about, text }: RunEvent): boolean =>
    repeatedEvent.test(text) &&
    !(/^(kill|pause)/.test(text) && about.split(', ').some((path) => path.startsWith('pod/'))) &&
    !(text.startsWith('delay') && about.split(', ').some(isProgram));
  // The drop of a single request ends when it begins.
  const isMomentary = ({ atMs, about, text }: RunEvent): boolean =>
    text === 'drop ends' &&
    events.some((each) => each.atMs === atMs && each.about === about && each.text === 'drop begins');
  const past = events
    .map((each) => beforeItsExits(each, all))
    .filter((each) => each.atMs <= untilMs && !isRedundant(each) && !isIdle(each.text) && !isMomentary(each))
    .sort((one, other) => one.after - other.after);
  if (hasAllFaults && past.length <= 2 * eventsMax) return past;
  const shown = past.filter(({ atMs, about, text }) => {
    if (about === controllerPath || (isSpawned(about) && members.has(about) && !/ (begins|ends)$/.test(text)))
      return true;
    const isOfMember = about === '' || about.split(', ').some((path) => members.has(memberOf(path)));
    return atMs >= fromMs && (isOfMember || leading.test(text) || text === 'killed');
  });
  const leader = events.findLast(({ atMs, text }) => atMs < fromMs && leading.test(text));
  const major = shown.filter(({ about, text }) => isUser(about) || !/ (begins|ends)$/.test(text));
  return [...(leader === undefined ? [] : [leader]), ...(shown.length > eventsMax ? major : shown)];
}

/** Moves a pod's kill event before its containers' exits. It is reported late, possibly even after their restart. */
function beforeItsExits(event: RunEvent, messages: readonly RunMessage[]): RunEvent {
  if (event.text !== 'kill begins') return event;
  const targets = event.about.split(', ');
  const exit = messages
    .slice(0, event.after)
    .find(({ type, from, atMs }) => type === 'exits' && event.atMs - atMs < killReportMs && targets.includes(from));
  return exit === undefined ? event : { ...event, after: exit.number - 1, atMs: exit.atMs };
}

/** Adds the requests that a member or an actor had not answered when it was killed, unless they had failed. */
export function withUnanswered(
  event: RunEvent,
  shown: readonly RunMessage[],
  { messages, events }: RunRecord,
): RunEvent {
  const { after, about, text } = event;
  if (text !== 'killed') return event;
  const answered = new Set(messages.slice(0, after).map(({ answers }) => answers));
  const since = events.findLast((other) => other.text === text && other.about === about && other.after < after)?.after;
  const isOpen = ({ number, from, to, type, answers, watch, fault, failure, traffic }: RunMessage): boolean =>
    traffic === undefined &&
    fault !== 'lost' &&
    (failure?.atMs ?? Infinity) >= event.atMs &&
    number > (since ?? 0) &&
    number <= after &&
    isUser(from) &&
    (answers ?? watch) === undefined &&
    !/^(watch$|tell |subscribe )/.test(type) &&
    `${to}/`.startsWith(`${about}/`) &&
    !answered.has(number);
  const open = shown.filter(isOpen).map(({ from, number }) => `; ${displayNameOf(from)} gets no reply to ${number}`);
  return { ...event, text: `${text}${open.join('')}` };
}
