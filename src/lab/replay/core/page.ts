/**
 * A trace as a part of a page: a vertical line for each member, an arrow for each message, and the messages of
 * the trace in colour.
 */

import { escapeHtml, seriesColors } from '../../reports/core/html.ts';
import { messageText, seconds, typeText } from './lines.ts';
import { memberOf, placeOf } from './places.ts';
import { inOrder, type RunEvent, type RunMessage, type RunRecord } from './run-message.ts';
import type { Trace } from './trace.ts';

/** Other messages between those of the trace. More would make the page slow. */
const othersMax = 400;
const rowHeight = 22;
const columnWidth = 190;
const left = 90;
const top = 40;
const colors = { told: seriesColors[1], other: seriesColors[6] };
const arrowheads = Object.entries(colors).map(
  ([name, fill]) =>
    `<marker id="${name}" viewBox="0 0 8 8" refX="8" refY="4" markerWidth="7" markerHeight="7" orient="auto"><path d="M0 0L8 4L0 8z" fill="${fill}"/></marker>`,
);

/** Returns the horizontal position of an actor. */
type ColumnOf = (path: string) => number;

export function traceHtml({ messages }: RunRecord, trace: Trace): string {
  const told = new Set(trace.messages);
  const others = messages
    .slice(trace.messages[0]?.number ?? 0, trace.messages.at(-1)?.number ?? 0)
    .filter(
      (message) => !told.has(message) && message.names.length > 0 && memberOf(message.from) !== memberOf(message.to),
    );
  const shown = [...told, ...others.slice(-othersMax)];
  const members = [...new Set(shown.flatMap(({ from, to }) => [from, to].map(memberOf)))].toSorted();
  const columnOf: ColumnOf = (path) => left + Math.max(0, members.indexOf(memberOf(path)) + 0.5) * columnWidth;
  const marks = inOrder(shown, trace.events).map((each, index) => {
    const y = top + (index + 0.5) * rowHeight;
    return 'number' in each ? messageMark(each, told.has(each), y, columnOf) : eventMark(each, y, columnOf);
  });
  const width = left + members.length * columnWidth;
  const height = top + (marks.length + 1) * rowHeight;
  const lines = members.map((member, index) => {
    const x = left + (index + 0.5) * columnWidth;
    return `<text x="${x}" y="16" text-anchor="middle">${escapeHtml(member)}</text><line class="grid" x1="${x}" x2="${x}" y1="24" y2="${height}"/>`;
  });
  const svg = `<svg viewBox="0 0 ${width} ${height}" style="max-width:${width}px;min-width:${Math.round(0.7 * width)}px">${[...arrowheads, ...lines, ...marks].join('\n')}</svg>`;
  return `<pre>${escapeHtml(trace.text)}</pre>\n<div class="plot">${svg}</div>`;
}

function eventMark({ about, text, atMs }: RunEvent, y: number, columnOf: ColumnOf): string {
  const label = escapeHtml(`${placeOf(about)} ${text}`);
  return `${timeMark(atMs, y)}<text x="${columnOf(about)}" y="${y}" text-anchor="middle" font-weight="bold">${label}</text>`;
}

function messageMark(message: RunMessage, isShown: boolean, y: number, columnOf: ColumnOf): string {
  const from = columnOf(message.from);
  const to = columnOf(message.to);
  const look = isShown ? 'told' : 'other';
  const label = escapeHtml(`${message.number} ${messageText(message, null)}`);
  const end = message.fault === 'lost' ? (from + to) / 2 : to;
  const line = `<line x1="${from}" x2="${end}" y1="${y}" y2="${y}" stroke="${colors[look]}" stroke-width="${isShown ? 2 : 1}" marker-end="url(#${look})"><title>${label}</title></line>`;
  if (!isShown) return line;
  // The text above the picture has all names.
  const short = escapeHtml(`${message.number} ${typeText(message)} ${message.names[0] ?? ''}`);
  return `${timeMark(message.atMs, y)}${line}<text x="${(from + to) / 2}" y="${y - 4}" text-anchor="middle">${short}</text>`;
}

function timeMark(atMs: number, y: number): string {
  return `<text class="soft" x="0" y="${y + 4}">${seconds(atMs)}</text>`;
}
