/**
 * Writes a timeline as a trace for ui.perfetto.dev and chrome://tracing. Each member is a process with a row for each
 * of its parts. Messages are arrows, and the time of each leader is a span. Source: Trace Event Format,
 * https://docs.google.com/document/d/1CvAClvFfyA5R-PhYUmn5OOQtYMH4h6I0nSsKchNAySU.
 */

import type { TimelineEntry } from '../../../../cluster/reports/core/timeline-entry.ts';
import { memberOf } from '../../../../runtime/actor/address.ts';

type TraceEvent = Readonly<Record<string, unknown>>;

/** Returns the process and the thread of a member or of a part of it. */
type RowOf = (path: string) => { readonly pid: number; readonly tid: number };

/** Returns the text of a JSON file. */
export function perfettoOf(entries: readonly TimelineEntry[]): string {
  const members = new Map<string, number>();
  const parts = new Map<string, number>();
  const rowOf: RowOf = (path) => {
    return { pid: numberOf(members, memberOf(path) || 'cluster'), tid: numberOf(parts, path || 'cluster') };
  };
  const events = [
    ...leadershipSpans(entries, rowOf),
    ...entries.flatMap((entry, index) => eventsOf(entry, index, rowOf)),
  ];
  const names = [
    ...Array.from(members, ([name, pid]) => ({ ph: 'M', name: 'process_name', pid, args: { name } })),
    ...Array.from(parts.keys(), (name) => ({ ph: 'M', name: 'thread_name', ...rowOf(name), args: { name } })),
  ];
  return JSON.stringify({ displayTimeUnit: 'ms', traceEvents: [...names, ...events] });
}

/** Numbers names in the order of their first appearance. */
function numberOf(known: Map<string, number>, name: string): number {
  const found = known.get(name) ?? known.size + 1;
  known.set(name, found);
  return found;
}

function eventsOf(entry: TimelineEntry, index: number, rowOf: RowOf): readonly TraceEvent[] {
  const ts = entry.atMs * 1_000;
  const from = rowOf(entry.about);
  if (entry.type !== 'message') return [{ ph: 'i', s: 't', cat: entry.type, name: entry.text, ts, ...from }];
  // An arrow needs a slice at both ends. Only the sending of a message is reported, not its arrival.
  const slice = { ph: 'X', cat: 'message', name: entry.text, dur: 1, args: { bytes: entry.bytes } };
  const arrow = { cat: 'message', name: entry.text, id: index };
  const to = rowOf(entry.to);
  return [
    { ...slice, ts, ...from },
    { ...arrow, ph: 's', ts, ...from },
    { ...slice, ts: ts + 1, ...to },
    { ...arrow, ph: 'f', bp: 'e', ts: ts + 1, ...to },
  ];
}

/** Returns the time of each leader, from its election to the next one. */
function leadershipSpans(entries: readonly TimelineEntry[], rowOf: RowOf): readonly TraceEvent[] {
  const elections = entries.filter((entry) => entry.type === 'leader');
  const endMs = entries.at(-1)?.atMs ?? 0;
  return elections.map(({ about, term, atMs }, index) => ({
    ph: 'X',
    cat: 'leader',
    name: `leads in term ${term}`,
    ts: atMs * 1_000,
    dur: Math.max(1, ((elections[index + 1]?.atMs ?? endMs) - atMs) * 1_000),
    ...rowOf(`${memberOf(about)}/leadership`),
  }));
}
