/**
 * The data of the trace viewer, the HTML page in which a user browses all messages of a failed run. It is plain data,
 * because it is embedded in the page.
 */

import type { Recording } from '../../../reports/core/picture/recording.ts';
import type { KeyHistories } from '../run-message.ts';

export interface TraceView {
  readonly title: string;
  /** What is wrong, with its values. Empty if nothing is. */
  readonly problem: string;
  /** The line of the user that found the problem, such as `seats.mjs:17`. */
  readonly line?: string | undefined;
  /** Sentences about the run, such as its faults. */
  readonly notes: readonly string[];
  /** In the order of time. */
  readonly rows: readonly TraceRow[];
  readonly histories: KeyHistories;
  /** The picture of the run, in the same time as the rows. */
  readonly recording?: Recording;
  /** The end of an operator's log. */
  readonly log?: readonly string[];
}

/** The view, with the source around each line that it names. */
export interface TracePage extends TraceView {
  readonly excerpts: readonly SourceExcerpt[];
}

export interface SourceExcerpt {
  /** Such as `seats.mjs:17`. */
  readonly place: string;
  readonly line: number;
  /** The number of the first of `lines`. */
  readonly firstLine: number;
  readonly lines: readonly string[];
}

/** A message, an event such as a kill, or the violation. Members that do not apply are absent. */
export interface TraceRow {
  readonly type: 'message' | 'event' | 'violation';
  /** The number of a message. */
  readonly number?: number;
  readonly atMs: number;
  /** For an event, the members or actors that it is about, with commas between them. */
  readonly from: string;
  readonly to?: string;
  readonly text: string;
  /** The keys, objects and values by which a filter finds it. */
  readonly names?: readonly string[] | undefined;
  /** Whether it is one of the few that explain the violation. */
  readonly isCause?: true | undefined;
  readonly remarks?: readonly string[] | undefined;
  readonly fault?: 'lost' | 'late' | undefined;
  /** The message that its sender was handling. */
  readonly cause?: number | undefined;
  /** The request or the watch to which it belongs. */
  readonly request?: number | undefined;
  /** The line of the user that sent it. */
  readonly line?: string | undefined;
  /** What `text` leaves out. */
  readonly content?: readonly string[] | undefined;
  readonly objects?: readonly ObjectReference[] | undefined;
}

/** What a message says about a key or an object. */
export type ObjectReference = { readonly name: string } & (
  | {
      /** It makes or reports the change with this revision, or it reads the state at this revision. */
      readonly type: 'change' | 'read';
      readonly revision: number;
    }
  /** It carries a write whose revision it does not tell, or it only names the object. */
  | { readonly type: 'attempt' | 'mention' }
);

/** Returns the rows with one for the violation: at its time or else at the end, but never before its causes. */
export function withViolation(rows: readonly TraceRow[], text: string, atMs: number | null): readonly TraceRow[] {
  const index = 1 + rows.findLastIndex((row) => row.isCause || row.atMs <= (atMs ?? Infinity));
  const row: TraceRow = {
    type: 'violation',
    atMs: Math.max(atMs ?? 0, rows[index - 1]?.atMs ?? 0),
    from: '',
    text,
    isCause: true,
  };
  return rows.toSpliced(index, 0, row);
}

/** Returns a recording in cluster time, so that the picture and the messages show the same times. */
export function inClusterTime(recording: Recording, beganMs: number): Recording {
  const { fromMs = 0, lastedMs, masters, lanes = [], clients, faults, links, messages } = recording;
  const moved = <Timed extends { readonly atMs: number; readonly untilMs?: number }>(each: Timed): Timed => ({
    ...each,
    atMs: each.atMs + beganMs,
    ...(each.untilMs !== undefined && { untilMs: each.untilMs + beganMs }),
  });
  return {
    ...recording,
    fromMs: fromMs + beganMs,
    lastedMs: lastedMs + beganMs,
    masters: masters.map((master) => ({ ...master, states: master.states.map(moved) })),
    lanes: lanes.map((lane) => ({ ...lane, states: lane.states.map(moved) })),
    clients: clients.map((client) => ({ ...client, operations: client.operations.map(moved) })),
    faults: faults.map(moved),
    links: links.map(moved),
    messages: messages.map(([atMs, ...rest]) => [atMs + beganMs, ...rest]),
  };
}
