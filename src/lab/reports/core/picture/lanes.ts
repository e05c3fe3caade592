/**
 * Draws the timeline chart of a run as SVG shapes, for HTML reports and `Timeline.toSvg`. It has a lane (a horizontal
 * row) for each master with its roles and terms, for the components and workloads, and for each client, with the faults
 * as shaded areas.
 */

import { durationText } from '../format.ts';
import { rounded } from '../statistics.ts';
import { attributesOf, faultLine, inkOn, legendOf, softText } from './looks.ts';
import type { ClientOperation, FaultArea, LaneState, MasterState, Recording } from './recording.ts';
import { type Drawing, moved, type Shape, shape, tooltip } from './shapes.ts';
import { fitted, textWidth } from './text-width.ts';

/** In a narrower drawing, each name is above its lane. */
const sideNamesMinWidth = 520;
const barHeight = 20;
const faultRowHeight = 20;
const faultRowsMax = 3;
const axisHeight = 28;

export interface LanesDrawing extends Drawing {
  /** Returns the line that marks a moment. */
  readonly cursorAt: (atMs: number) => Shape;
}

/** Where the lanes are. */
interface Frame {
  readonly left: number;
  readonly right: number;
  readonly laneHeight: number;
  readonly x: (atMs: number) => number;
}

export function drawLanes(recording: Recording, width: number): LanesDrawing {
  const { masters, lanes = [], clients, faults, lastedMs } = recording;
  const names = [...masters, ...lanes, ...clients].map(({ name }) => name);
  const frame = frameOf(recording, names, width);
  const { x, laneHeight } = frame;
  const faultNames = faultLabels(faults, frame);
  const top = faultNames.height;
  const height = names.length * laneHeight;
  const stateLanes = [...masters.map(({ states }) => roleStates(states)), ...lanes.map(({ states }) => states)];
  const bars = [
    ...stateLanes.map((states) => stateBars(states, lastedMs, frame)),
    ...clients.map(({ operations }) => operationBars(operations, frame)),
  ];
  const areas = faults.flatMap((fault) => faultAreas(fault, names, frame));
  const legend = lanesLegend([...areas, ...bars.flat()], width - frame.left);
  const rows = names.map((name, lane) =>
    moved(0, (lane + 1) * laneHeight - barHeight - 4, [nameLabel(name, frame), ...(bars[lane] ?? [])]),
  );
  const ink = { class: 'cursor', stroke: 'currentColor', 'stroke-width': 1.5 };
  return {
    width,
    height: top + height + axisHeight + legend.height,
    shapes: [
      ...faultNames.shapes,
      moved(0, top, [...areas, ...rows]),
      moved(0, top + height, axisLabels(recording, frame)),
      moved(frame.left, top + height + axisHeight, legend.shapes),
    ],
    cursorAt: (atMs) => shape('line', { x1: x(atMs), x2: x(atMs), y1: top, y2: top + height + 4, ...ink }),
  };
}

function frameOf({ fromMs = 0, lastedMs }: Recording, names: readonly string[], width: number): Frame {
  const hasSideNames = width >= sideNamesMinWidth;
  const left = hasSideNames ? Math.ceil(Math.min(Math.max(0, ...names.map(textWidth)), width / 4)) + 12 : 1;
  const right = width - 1;
  const x = (atMs: number): number =>
    rounded(left + (right - left) * Math.min(Math.max(0, (atMs - fromMs) / (lastedMs - fromMs)), 1));
  return { left, right, laneHeight: barHeight + (hasSideNames ? 8 : 22), x };
}

function nameLabel(name: string, { left, right }: Frame): Shape {
  const isAbove = left === 1;
  const text = fitted(name, isAbove ? right : left - 12);
  return shape('text', { x: 0, y: isAbove ? -4 : 14 }, text, ...(text === name ? [] : [tooltip(name)]));
}

/** Names the faults above the lanes, each in the first row that has room. Without room, a fault has only its area. */
function faultLabels(faults: readonly FaultArea[], { left, right, x }: Frame): Omit<Drawing, 'width'> {
  const rowEnds = [-Infinity];
  const shapes = faults.flatMap(({ atMs, untilMs, text }) => {
    const label = fitted(text, right - left);
    const start = rounded(Math.min(x(atMs), right - textWidth(label)));
    const free = rowEnds.findIndex((end) => end <= start);
    const row = free === -1 ? rowEnds.length : free;
    if (row === faultRowsMax) return [];
    rowEnds[row] = Math.max(start + textWidth(label) + 8, x(untilMs) + 2);
    const span = shape('line', { x1: x(atMs), x2: Math.max(x(untilMs), x(atMs) + 2), y1: 18, y2: 18, ...faultLine });
    return moved(0, row * faultRowHeight, [shape('text', { x: start, y: 13 }, label, tooltip(text)), span]);
  });
  return { height: rowEnds.length * faultRowHeight, shapes };
}

function faultAreas(fault: FaultArea, names: readonly string[], { x, laneHeight }: Frame): readonly Shape[] {
  const own = names.flatMap((name, lane) => (fault.members.includes(name) ? [lane] : []));
  const across = { x: x(fault.atMs), width: rounded(Math.max(1.5, x(fault.untilMs) - x(fault.atMs))) };
  const area = (lane: number, lanes: number): Shape => {
    const down = { y: lane * laneHeight, height: lanes * laneHeight };
    return shape('rect', { ...attributesOf('fault'), ...across, ...down }, tooltip(fault.text));
  };
  return own.length === 0 ? [area(0, names.length)] : own.map((lane) => area(lane, 1));
}

/** A state with the labels of its bar, from the longest to the shortest. */
type LabelledState = LaneState & { readonly medium?: string };

function roleStates(states: readonly MasterState[]): readonly LabelledState[] {
  const changes = states.filter(
    ({ role, term }, index) => role !== states[index - 1]?.role || term !== states[index - 1]?.term,
  );
  return changes.map(({ atMs, role: look, term }) => {
    if (look === 'running') return { atMs, look, text: 'running, without a store', short: look };
    if (look === 'down' || term === 0) return { atMs, look, text: look };
    return { atMs, look, text: `${look}, term ${term}`, medium: `term ${term}`, short: `t${term}` };
  });
}

/** Of the states that begin at one pixel, only the last one of each look gets a bar. Several holders are on top. */
function stateBars(states: readonly LabelledState[], lastedMs: number, { x, right }: Frame): readonly Shape[] {
  const drawn = new Map(states.map((state, index) => [`${state.look} ${Math.round(x(state.atMs))}`, { state, index }]));
  const layerOf = ({ look }: LabelledState): number => Number(look === 'contested');
  const inOrder = [...drawn.values()].toSorted((one, other) => layerOf(one.state) - layerOf(other.state));
  return inOrder.flatMap(({ state: { atMs, look, text, medium = text, short = text }, index }) => {
    if (look === 'absent') return [];
    const left = Math.min(x(atMs), right - 1);
    const width = rounded(Math.max(1, x(states[index + 1]?.atMs ?? lastedMs) - left - 1));
    const bar = shape('rect', { ...attributesOf(look), x: left, width, height: barHeight, rx: 2 }, tooltip(text));
    const label = [text, medium, short].find((each) => textWidth(each) + 7 < width);
    const place = { x: rounded(left + 4), y: 14, fill: inkOn(look), 'pointer-events': 'none' };
    return label === undefined ? [bar] : [bar, shape('text', place, label)];
  });
}

/**
 * Operations with the same result that end at the same pixel get one mark. A failure is a tick above the line, after a
 * thin line for its wait, so that a few slow failures do not look like many.
 */
function operationBars(operations: readonly ClientOperation[], { x, left, right }: Frame): readonly Shape[] {
  const marks = new Map<string, ClientOperation>();
  for (const operation of operations) {
    const key = `${operation.result} ${Math.round(x(operation.untilMs))}`;
    if (operation.atMs <= (marks.get(key)?.atMs ?? Infinity)) marks.set(key, operation);
  }
  const height = barHeight / 2;
  const bars = [...marks.values()].flatMap(({ atMs, untilMs, text, result }) => {
    const bar = (box: Shape['attributes']): Shape => shape('rect', { ...attributesOf(result), ...box }, tooltip(text));
    const across = { x: Math.min(x(atMs), right - 2), width: rounded(Math.max(2, x(untilMs) - x(atMs) - 1)) };
    if (result === 'done') return bar({ ...across, y: height, height });
    const y = result === 'uncounted' ? height / 2 : 0;
    const tick = bar({ x: rounded(across.x + across.width - 2), width: 2, y, height: height - y });
    return across.width > 2 ? [bar({ ...across, y: y + 2, height: 1 }), tick] : tick;
  });
  const middle = { x1: left, x2: right, y1: height, y2: height, stroke: 'currentColor', 'stroke-opacity': 0.2 };
  return [shape('line', middle), ...bars];
}

/** Explains the looks and the abbreviations that occur among the shapes. */
function lanesLegend(shapes: readonly Shape[], width: number): Drawing {
  const labels = shapes.flatMap(({ children }) => children.filter((child) => typeof child === 'string'));
  const notes = Object.entries({ t: 'term ', m: 'master-' }).flatMap(([letter, meaning]) => {
    const example = labels.find((label) => label.startsWith(letter) && /^.\d+$/.test(label));
    return example === undefined ? [] : `${example} = ${meaning}${example.slice(1)}`;
  });
  return legendOf(new Set(shapes.map(({ attributes }) => String(attributes['class']))), notes, width);
}

function axisLabels({ fromMs = 0, lastedMs }: Recording, { x, left, right }: Frame): readonly Shape[] {
  const leastStepMs = (lastedMs - fromMs) / Math.max(2, (right - left) / 80);
  const decade = 10 ** Math.floor(Math.log10(leastStepMs));
  const stepMs = ([1, 2, 5].find((factor) => factor * decade >= leastStepMs) ?? 10) * decade;
  const first = Math.ceil(fromMs / stepMs);
  const ticks = Array.from({ length: Math.floor(lastedMs / stepMs) - first + 1 }, (_, at) => (first + at) * stepMs);
  return ticks.flatMap((ms) => {
    const label = lastedMs < 1_000 ? durationText(ms) : `${Number((ms / 1_000).toFixed(3))} s`;
    const half = textWidth(label) / 2;
    const middle = rounded(Math.min(Math.max(x(ms), half), right - half));
    return [
      shape('line', { x1: x(ms), x2: x(ms), y1: 0, y2: 4, stroke: 'currentColor', 'stroke-opacity': 0.5 }),
      shape('text', { x: middle, y: 17, 'text-anchor': 'middle', ...softText }, label),
    ];
  });
}
