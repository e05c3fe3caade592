/**
 * Converts a recorded run into the data of the trace viewer (an HTML page). It has a row for every message and event,
 * and those that the printed trace of the violation shows are marked as causes.
 */

import type { RunViolation } from '../../../engine/core/violation.ts';
import { locationOfLine } from '../../../stress/core/source-line.ts';
import { messageText } from '../lines.ts';
import { controllerPath, displayNameOf, isProgram } from '../participants.ts';
import {
  conditionsOf,
  inOrder,
  type Part,
  type RunEvent,
  type RunMessage,
  type RunRecord,
  withUnsent,
} from '../run-message.ts';
import { conclusionOf, detailOf, type Trace, traceOf, withUnanswered } from '../trace.ts';
import { type ObjectReference, type TraceRow, type TraceView, withViolation } from './trace-view.ts';

/** A list can have thousands of objects. */
const partsMax = 50;
const problemMax = 4_000;

export function runView(record: RunRecord, violation: RunViolation | null, title: string): TraceView {
  const { histories = [] } = record;
  const faults = conditionsOf(record);
  if (violation === null) return { title, problem: '', notes: faults, rows: rowsOf(record, null), histories };
  const { source, stuck, atMs } = violation;
  return {
    title,
    problem: detailOf(violation, problemMax),
    line: locationOfLine(source),
    notes: [...(stuck === undefined ? [] : conclusionOf(stuck)), ...faults],
    rows: withViolation(rowsOf(record, traceOf(record, violation)), title, atMs),
    histories,
  };
}

/** Makes a sentence of a claim such as `locks: one holder at a time`. */
export function violationTitle(claim: string): string {
  const [, about = 'cluster', invariant = claim] = /^(.*?): (.*)$/s.exec(claim) ?? [];
  const owner = about === 'controller' ? about : `workload "${about}"`;
  return `The invariant "${invariant}"${about === 'cluster' ? '' : ` of the ${owner}`} was violated`;
}

function rowsOf(record: RunRecord, trace: Trace | null): readonly TraceRow[] {
  const { messages, events } = record;
  const causes = new Set([...(trace?.messages ?? []), ...(trace?.unsent ?? []), ...(trace?.events ?? [])]);
  const remarks = Map.groupBy(trace?.remarks ?? [], ({ about }) => about);
  const replies = new Map(messages.map((message) => [message.answers, message]));
  // For a long list in a cause's row, the viewer shows the same entries as the printed trace.
  const printed = { has: ({ text }: Part): boolean => trace?.text.includes(text) === true };
  return inOrder(withUnsent(record), events).map((each) => {
    if (!('number' in each))
      return causes.has(each)
        ? { ...eventRow(withUnanswered(each, trace?.messages ?? [], record)), isCause: true }
        : eventRow(each);
    const reply = replies.get(each.number);
    if (!causes.has(each)) return messageRow(each, reply, messageText(each, null));
    const parts = each.parts.toSorted((one, other) => Number(printed.has(other)) - Number(printed.has(one)));
    const suffix = trace?.suffixes?.get(each.number) ?? '';
    const row = messageRow({ ...each, parts }, reply, messageText(each, printed) + suffix);
    return { ...row, isCause: true, remarks: remarks.get(each.number)?.map(({ text }) => text) };
  });
}

function eventRow({ atMs, about, text, handling }: RunEvent): TraceRow {
  return { type: 'event', atMs, from: about.split(', ').map(displayNameOf).join(', '), text, cause: handling };
}

function messageRow(message: RunMessage, reply: RunMessage | undefined, text: string): TraceRow {
  const { number, atMs, from, to, names, fault, cause, answers, watch, line } = message;
  return {
    type: 'message',
    ...(!message.isUnsent && { number }),
    // More digits would only make the file larger.
    atMs: Math.round(atMs * 1_000) / 1_000,
    from: displayNameOf(from),
    ...(message.traffic !== 'note' && { to: displayNameOf(to) }),
    text,
    names: unlessEmpty(names),
    fault,
    // All clients share one actor, so the message that it handled last can be that of another client.
    cause: cause === 0 || (isProgram(from) && from !== controllerPath) ? undefined : cause,
    request: answers ?? watch,
    line,
    content: unlessEmpty(contentOf(message, text)),
    objects: unlessEmpty(objectsOf(message, reply)),
  };
}

function contentOf({ parts, reason }: RunMessage, text: string): readonly string[] {
  const lines = parts.slice(0, partsMax).flatMap((part) => {
    // The stored object shows more than the values that a reply of an API server has.
    const content = part.uids === undefined ? (part.whole ?? part.content ?? '') : '';
    return [part.text, content].filter((each) => !text.includes(each));
  });
  const omitted = parts.length > partsMax ? [`(and ${parts.length - partsMax} more)`] : [];
  return [...(reason === undefined ? [] : [reason]), ...lines, ...omitted];
}

/** Only the reply tells what a write has changed, and the name of an object with a generated name. */
function objectsOf({ parts }: RunMessage, reply: RunMessage | undefined): readonly ObjectReference[] {
  const written = reply?.parts.filter(({ type }) => type === 'written') ?? [];
  const isRefused = reply !== undefined && /^(refusal \(4|answer \(the condition)/.test(reply.type);
  const named = (written.length > 0 ? written : parts).filter(({ name }) => name !== '');
  return named.slice(0, partsMax).map((part): ObjectReference => {
    const { name } = part;
    if (part.type === 'written' || part.type === 'event') return { type: 'change', name, revision: part.revision };
    if ('revision' in part && part.revision) return { type: 'read', name, revision: part.revision };
    return { type: (part.type === 'write' && !isRefused) || part.type === 'entry' ? 'attempt' : 'mention', name };
  });
}

function unlessEmpty<Item>(items: readonly Item[]): readonly Item[] | undefined {
  return items.length === 0 ? undefined : items;
}
