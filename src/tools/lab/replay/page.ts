/**
 * A story as a part of a page: a vertical line for each member, an arrow for each message, and the messages of
 * the story in colour.
 */
import { escapeHtml, seriesColors } from '../page/html.ts';
import { messageText, seconds } from './lines.ts';
import { memberOf, placeOf } from './places.ts';
import type { RunEvent, RunMessage, RunRecord } from './run-message.ts';
import type { Story } from './story.ts';

/** Other messages between those of the story. More would make the page slow. */
const othersMax = 400;
const rowHeight = 22;
const columnWidth = 190;
const left = 90;
const top = 40;

type Row = { readonly at: number } & (
  | { readonly type: 'message'; readonly message: RunMessage; readonly isTold: boolean }
  | { readonly type: 'event'; readonly event: RunEvent }
);

export function storyHtml({ messages }: RunRecord, story: Story): string {
  const rows = rowsOf(messages, story);
  const members = [...new Set(rows.flatMap(membersIn))].toSorted();
  const width = left + members.length * columnWidth;
  const height = top + (rows.length + 1) * rowHeight;
  const columns = new Map(members.map((member, index) => [member, left + (index + 0.5) * columnWidth]));
  const lines = Array.from(columns, ([member, x]) => {
    const name = `<text x="${x}" y="16" text-anchor="middle">${escapeHtml(member)}</text>`;
    return `${name}<line class="grid" x1="${x}" x2="${x}" y1="24" y2="${height}"/>`;
  });
  const marks = rows.map((row, index) => rowMark(row, top + (index + 0.5) * rowHeight, columns));
  const svg = `<svg viewBox="0 0 ${width} ${height}" style="max-width:${width}px;min-width:${Math.round(0.7 * width)}px">${arrow}${[...lines, ...marks].join('\n')}</svg>`;
  return `<pre>${escapeHtml(story.text)}</pre>\n<div class="plot">${svg}</div>`;
}

const arrow = ['told', 'other']
  .map((name) => {
    const fill = name === 'told' ? seriesColors[1] : seriesColors[6];
    return `<marker id="${name}" viewBox="0 0 8 8" refX="8" refY="4" markerWidth="7" markerHeight="7" orient="auto"><path d="M0 0L8 4L0 8z" fill="${fill}"/></marker>`;
  })
  .join('');

function rowsOf(messages: readonly RunMessage[], { messages: told, events }: Story): readonly Row[] {
  const numbers = new Set(told.map(({ number }) => number));
  const [first] = told;
  const last = told.at(-1);
  const within = first === undefined || last === undefined ? [] : messages.slice(first.number - 1, last.number);
  const others = within.filter(
    ({ number, names, from, to }) => !numbers.has(number) && names.length > 0 && memberOf(from) !== memberOf(to),
  );
  const shown = [...told, ...others.slice(-othersMax)];
  return [
    ...shown.map((message): Row => {
      return { at: message.number, type: 'message', message, isTold: numbers.has(message.number) };
    }),
    ...events.map((event): Row => ({ at: event.after + 0.5, type: 'event', event })),
  ].toSorted((one, other) => one.at - other.at);
}

function membersIn(row: Row): readonly string[] {
  if (row.type === 'event') return [];
  return [memberOf(row.message.from), memberOf(row.message.to)];
}

function rowMark(row: Row, y: number, columns: ReadonlyMap<string, number>): string {
  if (row.type === 'event') {
    const { about, text, atMs } = row.event;
    const x = columns.get(memberOf(about)) ?? left;
    const label = escapeHtml(`${placeOf(about)} ${text}`);
    return `${timeMark(atMs, y)}<text x="${x}" y="${y}" text-anchor="middle" font-weight="bold">${label}</text>`;
  }
  const { message, isTold } = row;
  const [from = left, to = left] = [columns.get(memberOf(message.from)), columns.get(memberOf(message.to))];
  const color = isTold ? seriesColors[1] : seriesColors[6];
  const label = escapeHtml(`${message.number} ${messageText(message, null)}`);
  const end = message.fault === 'lost' ? (from + to) / 2 : to;
  const line = `<line x1="${from}" x2="${end}" y1="${y}" y2="${y}" stroke="${color}" stroke-width="${isTold ? 2 : 1}" marker-end="url(#${isTold ? 'told' : 'other'})"><title>${label}</title></line>`;
  if (!isTold) return line;
  // The text above the picture has all names.
  const short = escapeHtml(`${message.number} ${message.type} ${message.names[0] ?? ''}`);
  return `${timeMark(message.atMs, y)}${line}<text x="${(from + to) / 2}" y="${y - 4}" text-anchor="middle">${short}</text>`;
}

function timeMark(atMs: number, y: number): string {
  return `<text class="soft" x="0" y="${y + 4}">${seconds(atMs)}</text>`;
}
