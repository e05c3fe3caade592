/** Formatting helpers for counts, durations, lists, tables and CSV, which the lab's reports share. */
import { alignedColumns } from '../../../base/aligned-columns.ts';

/** Returns `1 run` or `1,200 runs`. */
export function countText(count: number, thing: string): string {
  return `${count.toLocaleString('en')} ${thing}${count === 1 ? '' : 's'}`;
}

export function secondsText(durationMs: number, digits = 1): string {
  return `${(durationMs / 1_000).toFixed(digits)} s`;
}

export type Column<Row> = readonly [title: string, cellOf: (row: Row) => string];
/** The titles of the columns, and then the cells of each row. */
export type Table = readonly (readonly string[])[];

export function tableOf<Row>(rows: readonly Row[], columns: readonly Column<Row>[]): Table {
  return [columns.map(([title]) => title), ...rows.map((row) => columns.map(([, cellOf]) => cellOf(row)))];
}

/** The width of the text of reports. */
const columnsMax = 120;

/** A table that is too wide continues below. Each part begins with the first `keys` columns, which name the rows. */
export function tableText(table: Table, keys: number): string {
  const [titles = [], ...rows] = table;
  const textUpTo = (end: number): string =>
    alignedColumns([titles.map((title) => title.toUpperCase()), ...rows].map((row) => row.slice(0, end)));
  const fits = (end: number): boolean => end <= keys + 1 || textUpTo(end).split('\n').every(isShort);
  const end = titles.findLastIndex((_, index) => fits(index + 1)) + 1;
  if (end === titles.length) return textUpTo(end);
  const rest = table.map((row) => row.toSpliced(keys, end - keys));
  return `${textUpTo(end)}\n\n${tableText(rest, keys)}`;
}

function isShort(line: string): boolean {
  return line.length <= columnsMax;
}

/** Breaks the lines that are too long for a report at their spaces. */
export function paragraphText(text: string): string {
  return text.replace(new RegExp(`(?=.{${columnsMax + 1}})(.{1,${columnsMax}}) `, 'g'), '$1\n');
}

/** Returns a line of CSV for each row. Numbers have up to three decimals. */
export function csvText(rows: readonly (readonly (string | number | null | undefined)[])[]): string {
  const cellOf = (value: string | number | null | undefined): string =>
    typeof value === 'number' ? String(Math.round(value * 1_000) / 1_000) : (value ?? '');
  return rows.map((row) => `${row.map(cellOf).join(',')}\n`).join('');
}

export function csvQuoted(text: string): string {
  return `"${text.replaceAll('"', '""')}"`;
}

/** Quotes a text only if CSV needs that. */
export function csvCell(text: string): string {
  return /[",\r\n]/.test(text) ? csvQuoted(text) : text;
}

/** Returns `850 ms` or `2.4 s`. */
export function durationText(durationMs: number): string {
  if (durationMs >= 1_000) return `${Number((durationMs / 1_000).toPrecision(3))} s`;
  return `${durationMs >= 10 ? Math.round(durationMs) : Number(durationMs.toPrecision(2))} ms`;
}

export function shortened(text: string, lengthMax = 60): string {
  return text.length > lengthMax ? `${text.slice(0, lengthMax)}...` : text;
}

export function errorText(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Names the timing profiles of the clusters in a report. */
export function profileNote(profiles: readonly (string | undefined)[]): string {
  const names = [...new Set(profiles.map((profile) => profile ?? 'fast'))];
  const named = `Profile${names.length > 1 ? 's' : ''}: ${names.join(', ')}.`;
  if (!names.includes('fast')) return named;
  return `${named} Real clusters are slower and return more errors; use the profile "kubernetes" to model them.`;
}

const escapes: Readonly<Record<string, string>> = { '&': 'amp', '<': 'lt', '>': 'gt', '"': 'quot', "'": '#39' };

/** Escapes the text of an element or attribute, and leaves out the control characters that XML forbids. */
export function escapeXml(text: string): string {
  return text.replace(/(?![\t\n])\p{Cc}/gu, '').replace(/[&<>"']/g, (character) => `&${escapes[character]};`);
}

/** Returns `a`, `a and b` or `a, b and c`. */
export function listText(items: readonly string[], word = 'and'): string {
  return items.length < 2 ? items.join('') : `${items.slice(0, -1).join(', ')} ${word} ${items.at(-1)}`;
}
