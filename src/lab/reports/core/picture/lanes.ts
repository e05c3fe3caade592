/** Draws a run over time: lanes for the masters with their roles and terms, for what they run, and for the clients. */

import { durationText, shortened } from '../format.ts';
import { escapeHtml } from '../html.ts';
import { rounded } from '../statistics.ts';
import type { ClientOperation, FaultArea, LaneState, MasterState, Recording } from './recording.ts';

export const lanesWidth = 820;
const labelWidth = 130;
const labelLengthMax = 20;
const laneHeight = 30;
const top = 26;
const axisHeight = 48;
/** The width of a character of the labels. */
const characterWidth = 6.8;

const roles = ['leader', 'follower', 'candidate', 'paused', 'down'];
const results = ['done', 'failed', 'unclear'];

export function lanesHeight({ masters, lanes = [], clients }: Recording): number {
  return top + (masters.length + lanes.length + clients.length) * laneHeight + axisHeight;
}

/** Returns the horizontal position of a time. */
export function positionOf({ fromMs = 0, lastedMs }: Recording, atMs: number): number {
  const share = Math.min(Math.max(0, (atMs - fromMs) / (lastedMs - fromMs)), 1);
  return rounded(labelWidth + (lanesWidth - labelWidth - 16) * share);
}

/** Returns the elements of the lanes, with a line of the class `cursor` at a moment. */
export function lanesMarks(recording: Recording, atMs: number): string {
  const { masters, lanes = [], clients } = recording;
  const names = [...masters, ...lanes, ...clients].map(({ name }) => name);
  const x = (ms: number): number => positionOf(recording, ms);
  const stateLanes = [...masters.map(({ states }) => roleStates(states)), ...lanes.map(({ states }) => states)];
  const bottom = top + names.length * laneHeight;
  return [
    ...recording.faults.map((fault, index) => faultMarks(fault, recording.faults[index + 1], names, x)),
    ...names.map((name, lane) => `<text x="0" y="${middleOf(lane) + 4}">${labelOf(name)}</text>`),
    ...stateLanes.map((states, lane) => stateMarks(states, recording.lastedMs, middleOf(lane), x)),
    ...clients.map(({ operations }, lane) => operationMarks(operations, middleOf(stateLanes.length + lane), x)),
    axisMarks(recording, bottom, x),
    ...[...roles, ...(clients.length === 0 ? [] : results)].map((name, index) => {
      const left = labelWidth + index * 84;
      return `<rect class="${name}" x="${left}" y="${bottom + 30}" width="10" height="10"/><text class="soft" x="${left + 14}" y="${bottom + 39}">${name === 'unclear' ? 'indeterminate' : name}</text>`;
    }),
    `<line class="cursor" x1="${x(atMs)}" x2="${x(atMs)}" y1="${top - 4}" y2="${bottom}"/>`,
  ].join('\n');
}

type Scale = (ms: number) => number;

function middleOf(lane: number): number {
  return top + (lane + 0.5) * laneHeight;
}

/** A fault has its name above the lanes if the next one leaves room for it. */
function faultMarks(fault: FaultArea, next: FaultArea | undefined, names: readonly string[], x: Scale): string {
  const own = names.flatMap((name, lane) => (fault.members.includes(name) ? [lane] : []));
  const left = x(fault.atMs);
  const text = escapeHtml(fault.text);
  const width = Math.max(1.5, x(fault.untilMs) - left).toFixed(1);
  const area = (lane: number, lanes: number): string =>
    `<rect class="area" x="${left}" y="${top + lane * laneHeight}" width="${width}" height="${lanes * laneHeight}"><title>${text}</title></rect>`;
  const areas = own.length === 0 ? [area(0, names.length)] : own.map((lane) => area(lane, 1));
  const room = Math.floor(((next === undefined ? lanesWidth : x(next.atMs)) - left) / characterWidth) - 1;
  const label = fault.text.length <= room ? text : `${escapeHtml(fault.text.slice(0, room - 1))}…`;
  return `${areas.join('')}${room < 5 ? '' : `<text class="soft" x="${left}" y="${top - 9}">${label}</text>`}`;
}

function labelOf(name: string): string {
  if (name.length <= labelLengthMax) return escapeHtml(name);
  return `${escapeHtml(shortened(name, labelLengthMax - 2))}<title>${escapeHtml(name)}</title>`;
}

function roleStates(states: readonly MasterState[]): readonly LaneState[] {
  const changes = states.filter(
    ({ role, term }, index) => role !== states[index - 1]?.role || term !== states[index - 1]?.term,
  );
  return changes.map(({ atMs, role: look, term }) => {
    if (look === 'running') return { atMs, look, text: 'running, without a store', short: look };
    if (look === 'down' || term === 0) return { atMs, look, text: look };
    return { atMs, look, text: `${look}, term ${term}`, short: String(term) };
  });
}

function stateMarks(states: readonly LaneState[], lastedMs: number, y: number, x: Scale): string {
  const bars = states.map(({ atMs, look, text, short = text }, index) => {
    if (look === 'absent') return '';
    const left = x(atMs);
    const width = Math.max(1, x(states[index + 1]?.atMs ?? lastedMs) - left - 1);
    const label = [text, short].find(({ length }) => length * characterWidth + 8 < width);
    const bar = `<rect class="${look}" x="${left}" y="${y - 10}" width="${width.toFixed(1)}" height="20"><title>${escapeHtml(text)}</title></rect>`;
    if (label === undefined) return bar;
    return `${bar}<text class="on-${look}" x="${left + 5}" y="${y + 4}">${escapeHtml(label)}</text>`;
  });
  return bars.join('');
}

/** Operations with the same result that begin at the same pixel get one mark. Failures are above the line. */
function operationMarks(operations: readonly ClientOperation[], y: number, x: Scale): string {
  const marks = new Map<string, ClientOperation>();
  for (const operation of operations) {
    const key = `${operation.result} ${Math.round(x(operation.atMs))}`;
    if (operation.untilMs > (marks.get(key)?.untilMs ?? -Infinity)) marks.set(key, operation);
  }
  const bars = [...marks.values()].map(({ atMs, untilMs, text, result }) => {
    const width = Math.max(2, x(untilMs) - x(atMs) - 1).toFixed(1);
    return `<rect class="${result}" x="${x(atMs)}" y="${result === 'done' ? y : y - 10}" width="${width}" height="10"><title>${escapeHtml(text)}</title></rect>`;
  });
  return `<line class="grid" x1="${x(0)}" x2="${x(Infinity)}" y1="${y}" y2="${y}"/>${bars.join('')}`;
}

function axisMarks({ fromMs = 0, lastedMs }: Recording, y: number, x: Scale): string {
  const decade = 10 ** Math.floor(Math.log10((lastedMs - fromMs) / 5));
  const stepMs = ([1, 2, 5].find((factor) => (lastedMs - fromMs) / (factor * decade) <= 9) ?? 10) * decade;
  const first = Math.ceil(fromMs / stepMs);
  const last = Math.floor(lastedMs / stepMs);
  const ticks = Array.from({ length: last - first + 1 }, (_, index) => (first + index) * stepMs);
  const label = (ms: number): string => (ms === 0 ? '0' : durationText(ms));
  return ticks
    .map((ms) => `<text class="soft" x="${x(ms)}" y="${y + 16}" text-anchor="middle">${label(ms)}</text>`)
    .join('');
}
