/** Tells what happened to some keys or objects: the messages about them, and the faults and elections between. */

import type { RunViolation } from '../../engine/core/violation.ts';
import { shortened } from '../../reports/core/format.ts';
import { namesInText } from '../../stress/core/names.ts';
import { excerptOf } from '../../stress/core/source-line.ts';
import type { Stuck } from '../../stress/core/verdict.ts';
import { writtenNamesIn } from './focus.ts';
import { aligned, remarkRow, rowOf, seconds } from './lines.ts';
import type { FoundMoment } from './moment.ts';
import { controllerPath, isProgram, isSpawned, memberOf, placeOf } from './places.ts';
import { concerning } from './remarks/stuck.ts';
import { inOrder, type Part, type RunEvent, type RunMessage, type RunRecord } from './run-message.ts';
import { type Selection, select, selectStuck } from './selection.ts';
import { Subject } from './subject.ts';

export interface Trace extends Pick<Selection, 'messages' | 'remarks'> {
  /** The faults and elections between the messages. */
  readonly events: readonly RunEvent[];
  /** The part of the text with a line for each message, event and remark. */
  readonly lines: readonly string[];
  readonly text: string;
}

const listedMax = 200;
const eventsMax = 10;
const detailMax = 160;
/** Faults shortly before the first message belong to the trace. */
const lookBackMs = 500;
const legend = 'Trace (message number, time, sender > receiver). Each write increments the revision.';

/** Events of fault plans that other events or the messages tell more clearly. */
const repeatedEvent = /^((kill|pause|delay) (begins|ends)|stopped)$/;
const leading = /^leads the store/;

/** Returns the messages that led to a violation, with a line for each. */
export function traceOf(record: RunRecord, violation: RunViolation): Trace {
  const { claim, text, atMs, names, stuck } = violation;
  const time = atMs === null ? 'found at the end' : `at ${seconds(atMs)}`;
  // The messages show the content of a record better.
  const detail =
    text.includes('{"') && names.length > 0 ? names.join(', ') : shortened(text, stuck ? Infinity : detailMax);
  const faults = record.plan === undefined ? [] : [`Faults: ${record.plan}`];
  const head = [`VIOLATED  ${claim}, ${time}: ${detail}`, ...excerptOf(violation.source), ...faults, legend];
  const later = atMs === null ? -1 : record.messages.findIndex((message) => message.atMs >= atMs);
  if (stuck?.object !== undefined) {
    const subject = { has: concerning(stuck, text) };
    const messages = later === -1 ? record.messages : record.messages.slice(0, later);
    const selection = selectStuck({ ...record, messages }, stuck, subject.has);
    return tell(record, selection, subject, head, conclusionOf(stuck));
  }
  const subject = subjectOf(violation, record.messages);
  const [, revision] = /\brevision (\d+)/.exec(text) ?? [];
  const number = violation.message ?? responseToChange(record, text) ?? (later === -1 ? null : later);
  const isOfWrite = revision !== undefined && violation.message === undefined && stuck === undefined;
  const ending = { number, revision: isOfWrite ? Number(revision) : null };
  return tell(record, select(record, subject, ending, violation.source !== undefined), subject, head);
}

/** The error of a user names objects in its own words. They say more than that the controller was involved. */
function subjectOf({ names, text, source }: RunViolation, messages: readonly RunMessage[]): Subject {
  const isInWords =
    source !== undefined && names.every((name) => name === controllerPath || namesInText(text).includes(name));
  const written = isInWords ? writtenNamesIn(text, messages) : [];
  return new Subject(
    written.length === 0 ? names : [...written, ...names.filter((name) => name !== controllerPath)],
    messages,
  );
}

function conclusionOf({ debtor, notes }: Stuck): readonly string[] {
  const owed =
    debtor === undefined
      ? 'The checks cannot tell which component should act next.'
      : `${placeOf(debtor)} should act next.`;
  return [owed, ...notes];
}

/** A check can see the change of a key long after it has happened. Returns the reply to its write, or undefined. */
function responseToChange({ messages }: RunRecord, violation: string): number | undefined {
  const revision = Number(/"revision":(\d+)/.exec(violation)?.[1]);
  const isReply = (part: Part): boolean => part.type === 'written' && part.revision === revision;
  return messages.findLast(({ parts }) => parts.some(isReply))?.number;
}

/** Returns the messages about some names that led to a moment, with a line for each. */
export function traceUntil(record: RunRecord, { number, atMs }: FoundMoment, names: readonly string[]): Trace {
  const subject = new Subject(names, record.messages);
  const selection = select(record, subject, { number, revision: null });
  return tell(record, selection, subject, [`Until ${seconds(atMs)}, message ${number}:`]);
}

/** Returns all messages about a key, an object or a value up to the message `end`, with a line for each. */
export function traceAbout(record: RunRecord, name: string, end = record.messages.length): Trace {
  const subject = new Subject([name], record.messages);
  const about = record.messages.slice(0, end).filter((message) => subject.concerns(message));
  const head = about.length === 0 ? `No message is about ${name}.` : `${about.length} messages are about ${name}.`;
  const leftOut = Math.max(0, about.length - listedMax);
  return tell(record, { messages: about.slice(-listedMax), remarks: [], end, leftOut }, subject, [head]);
}

function tell(
  record: RunRecord,
  selection: Selection,
  subject: Pick<Subject, 'has'>,
  head: readonly string[],
  foot: readonly string[] = [],
): Trace {
  const { messages, remarks, leftOut } = selection;
  const note = leftOut > 0 ? [`(${leftOut} earlier messages omitted)`] : [];
  const events = eventsOf(record, selection);
  const rows = inOrder(messages, events).flatMap((each) => {
    const own = remarks.filter(({ about }) => 'number' in each && about === each.number);
    return [rowOf('number' in each ? each : withUnanswered(each, messages, record), subject), ...own.map(remarkRow)];
  });
  const lines = [...note, ...aligned(rows), ...foot];
  return { messages, events, remarks, lines, text: [...head, ...lines].join('\n') };
}

/** Returns the leader at the beginning of a trace, and the events that concern its members. */
function eventsOf({ events, messages: all }: RunRecord, { messages, end }: Selection): readonly RunEvent[] {
  const fromMs = (messages[0]?.atMs ?? 0) - lookBackMs;
  const untilMs = all[end]?.atMs ?? Number.POSITIVE_INFINITY;
  if (messages.length === 0) return [];
  const members = new Set(messages.flatMap(({ from, to }) => [memberOf(from), memberOf(to)]));
  const shown = events.filter(({ atMs, about, text }) => {
    if (atMs > untilMs || repeatedEvent.test(text)) return false;
    if (about === controllerPath || (isSpawned(about) && members.has(about) && !/ (begins|ends)$/.test(text)))
      return true;
    const isOfMember = about === '' || about.split(', ').some((path) => members.has(memberOf(path)));
    return atMs >= fromMs && (isOfMember || leading.test(text) || text === 'killed');
  });
  const leader = events.findLast(({ atMs, text }) => atMs < fromMs && leading.test(text));
  const major = shown.filter(
    ({ about, text }) => isProgram(about) || isSpawned(about) || !/ (begins|ends)$/.test(text),
  );
  return [...(leader === undefined ? [] : [leader]), ...(shown.length > eventsMax ? major : shown)];
}

/** Adds the requests that a member had not answered when it was killed. */
function withUnanswered(event: RunEvent, shown: readonly RunMessage[], { messages }: RunRecord): RunEvent {
  const { after, about, text } = event;
  if (text !== 'killed') return event;
  const answered = new Set(messages.slice(0, after).map(({ answers }) => answers));
  const isOpen = ({ number, from, to, type }: RunMessage): boolean =>
    number <= after &&
    isProgram(from) &&
    !/^(watch$|tell )/.test(type) &&
    memberOf(to) === memberOf(about) &&
    !answered.has(number);
  const open = shown.filter(isOpen).map(({ from, number }) => `; ${placeOf(from)} gets no reply to ${number}`);
  return { ...event, text: `${text}${open.join('')}` };
}
