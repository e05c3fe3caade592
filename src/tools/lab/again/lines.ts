/** The lines of a story: one for each message, event and remark. */
import { placeOf } from './places.ts';
import type { Remark } from './remarks/remark.ts';
import type { RunEvent, RunMessage } from './run-message.ts';
import type { Subject } from './subject.ts';

/** The cells of a line: number, time, sender, receiver and text. */
export type Row = readonly [string, string, string, string, string];

const partsShown = 2;

export function seconds(ms: number): string {
  return `${(ms / 1_000).toFixed(4)} s`;
}

/** Returns what a message does, such as `put seat/91 = customer-398`. Parts about the subject are shown first. */
export function messageText({ type, parts, answers, watch, fault }: RunMessage, subject: Subject | null): string {
  const known = parts.filter((part) => subject?.has(part));
  const shown = (known.length > 0 ? known : parts).slice(0, partsShown);
  const others = parts.length - shown.length;
  const content = `${shown.map(({ text }) => text).join('; ')}${others > 0 ? ` (and ${others} more)` : ''}`;
  const kind = answers !== undefined ? `${type} to ${answers}` : type === 'events' ? `watch ${watch}` : type;
  const head = kind === type || content === '' ? kind : `${kind}:`;
  return [head, content, fault === undefined ? '' : `(${fault})`].filter((text) => text !== '').join(' ');
}

export function messageRow(message: RunMessage, subject: Subject): Row {
  const { number, from, to, atMs } = message;
  return [String(number), seconds(atMs), placeOf(from), `> ${placeOf(to)}`, messageText(message, subject)];
}

export function eventRow({ about, text, atMs }: RunEvent): Row {
  return ['', seconds(atMs), placeOf(about), '', text];
}

export function remarkRow({ text }: Remark): Row {
  return ['', '', '', '', `^ ${text}`];
}

/** Numbers and times are aligned to the right. */
export function aligned(rows: readonly Row[]): readonly string[] {
  const widths = [0, 1, 2, 3].map((column) => Math.max(0, ...rows.map((row) => row[column]?.length ?? 0)));
  const padded = (cell: string, column: number): string =>
    column < 2 ? cell.padStart(widths[column] ?? 0) : cell.padEnd(widths[column] ?? 0);
  return rows.map((row) => ` ${row.map(padded).join('  ')}`.trimEnd());
}
