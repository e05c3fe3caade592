/**
 * Draws a Raft group as SVG shapes for the HTML pages: the masters in a ring, grouped by site, with their links,
 * messages and logs. A `Look` is a named style from `looks.ts`.
 */

import { rounded } from '../statistics.ts';
import { attributesOf, inkOn, type Look, softText } from './looks.ts';
import { type Drawing, moved, type Shape, shape, tooltip } from './shapes.ts';
import { fitted, textWidth } from './text-width.ts';

export interface RingMember {
  readonly name: string;
  readonly site?: string;
  readonly role: Look;
  readonly term: number;
  /** Its election timer. */
  readonly timer?: { readonly leftMs: number; readonly timeoutMs: number } | null;
}

export interface RingMessage {
  readonly from: string;
  readonly to: string;
  readonly look: Look;
  /** The share of the distance that it has covered, from 0 to 1. */
  readonly progress: number;
  readonly title?: string;
}

interface Ring<Member> {
  readonly members: readonly Member[];
  readonly linkOf: (one: Member, other: Member) => Look;
  readonly messages: readonly RingMessage[];
  /** The number of masters for which there is room. */
  readonly capacity?: number;
  readonly hasSites?: boolean;
}

interface LogEntry {
  readonly type: 'committed' | 'uncommitted' | 'missing' | 'compacted';
  readonly term?: number;
}

type Point = readonly [x: number, y: number];
type Positioned<Member = RingMember> = Member & { readonly center: Point };

const boxWidth = 78;
const lineHeight = 14;
const siteMargin = 6;
const gapWidth = 14;

export function drawRing<Member extends RingMember>(ring: Ring<Member>, widthMin: number): Drawing {
  const { linkOf, messages, capacity = ring.members.length, hasSites = false } = ring;
  const width = Math.max(widthMin, capacity * 46);
  const boxHeight = (hasSites ? 4 : 3) * lineHeight + 6;
  const inset: Point = [boxWidth / 2 + siteMargin, boxHeight / 2 + siteMargin];
  const height = capacity <= 2 ? 2 * inset[1] : Math.round(Math.max(3.8, capacity * 0.75) * (boxHeight + siteMargin));
  const members = inRing(ring.members, [width, height], inset);
  const sites = [...Map.groupBy(members, ({ site }) => site)].flatMap(([site, own]) =>
    site === undefined ? [] : siteArea(site, own, inset),
  );
  const links = members.flatMap((one, at) =>
    members
      .slice(at + 1)
      .map((other) => shape('path', { ...attributesOf(linkOf(one, other)), d: `M${one.center}L${other.center}` })),
  );
  const arrows = messages.flatMap((message) => messageArrow(message, members));
  return {
    width,
    height,
    shapes: [...sites, ...links, ...arrows, ...members.map((each) => masterBox(each, boxHeight))],
  };
}

/** Spreads the masters over an ellipse that fills the area. Those of a site are neighbours. */
function inRing<Member extends RingMember>(
  members: readonly Member[],
  [width, height]: Point,
  [left, top]: Point,
): readonly Positioned<Member>[] {
  const count = members.length;
  const lowest = count % 2 === 0 ? 1 : Math.cos(Math.PI / count);
  const radiusX = count === 1 ? 0 : Math.min(width / 2 - left, count * 36);
  const radiusY = (height - 2 * top) / (1 + lowest);
  return [...Map.groupBy(members, ({ site }) => site).values()].flat().map((member, at) => {
    const angle = (2 * Math.PI * at) / count - (count === 2 ? Math.PI / 2 : 0);
    const y = count <= 2 ? height / 2 : top + radiusY * (1 - Math.cos(angle));
    return { center: [Math.round(width / 2 + radiusX * Math.sin(angle)), Math.round(y)], ...member };
  });
}

/** A site is an area behind its masters, with a band from each one to the next. */
function siteArea(site: string, members: readonly Positioned[], [left, top]: Point): Shape {
  const areas = members.map(({ center: [x, y] }) =>
    shape('rect', { x: x - left, y: y - top, width: 2 * left, height: 2 * top, rx: 12, stroke: 'none' }),
  );
  const band = shape('polyline', {
    fill: 'none',
    points: members.map(({ center }) => center).join(' '),
    'stroke-width': 1.5 * top,
  });
  return shape('g', attributesOf('site'), tooltip(site), band, ...areas);
}

/** Arrows keep to the right of their link, so that a request and its reply do not cover each other. */
function messageArrow(
  { from, to, look, progress, title }: RingMessage,
  members: readonly Positioned[],
): readonly Shape[] {
  const [start, end] = [from, to].map((master) => members.find(({ name }) => name === master)?.center);
  if (start === undefined || end === undefined) return [];
  const way: Point = [end[0] - start[0], end[1] - start[1]];
  const degrees = rounded((Math.atan2(way[1], way[0]) * 180) / Math.PI);
  const along = rounded(boxWidth / 2 + progress * Math.max(0, Math.hypot(...way) - boxWidth));
  const arrow = { transform: `translate(${start}) rotate(${degrees})`, d: `M${along} 5h-11v3h11v4l11-5.5l-11-5.5z` };
  return [shape('path', { ...attributesOf(look), ...arrow }, ...(title === undefined ? [] : [tooltip(title)]))];
}

function masterBox({ name, site, role, term, timer, center }: Positioned, height: number): Shape {
  const lines = [name, role, ...(role === 'down' || term === 0 ? [] : [`term ${term}`])];
  if (site !== undefined) lines.push(`in ${site}`);
  const box = { x: -boxWidth / 2, y: -height / 2, width: boxWidth, height, rx: 8 };
  const labels = lines.map((line, row) => {
    const style = { y: (row - (lines.length - 1) / 2) * lineHeight + 4, ...(row === 0 && { 'font-weight': 600 }) };
    return shape('text', { 'text-anchor': 'middle', fill: inkOn(role), ...style }, fitted(line, boxWidth - 6));
  });
  const dashes = timer && { pathLength: timer.timeoutMs, 'stroke-dasharray': `${timer.leftMs} ${timer.timeoutMs}` };
  const border = dashes ? [shape('rect', { ...attributesOf('timer'), ...box, ...dashes })] : [];
  return moved(...center, [
    tooltip(lines.join(', ')),
    shape('rect', { ...attributesOf(role), ...box }),
    ...border,
    ...labels,
  ]);
}

/** Draws an entry for each of the indexes. Its colour is its state, and its label is its term. */
export function drawLog(
  indexes: readonly number[],
  entries: readonly LogEntry[],
  width: number,
  height: number,
): Drawing {
  return drawColumns(indexes, width, height, (column, room) => {
    const { type, term } = entries[column] ?? { type: 'missing' };
    return [
      tooltip(`Entry ${indexes[column]}: ${term === undefined ? '' : `term ${term}, `}${type}`),
      shape('rect', { ...attributesOf(type), x: 1, y: 1, width: rounded(room - 3), height: height - 2, rx: 2 }),
      ...(term === undefined ? [] : [centered(String(term), room, height)]),
    ];
  });
}

/** Draws the heading of logs. If the indexes are wider than their columns, only every second one is written. */
export function drawIndexes(indexes: readonly number[], width: number): Drawing {
  return drawColumns(indexes, width, lineHeight, (column, room) =>
    column % 2 === 0 || textWidth(String(indexes.at(-1))) < room
      ? [centered(String(indexes[column]), room, lineHeight, softText)]
      : [],
  );
}

function drawColumns(
  indexes: readonly number[],
  width: number,
  height: number,
  draw: (column: number, room: number) => readonly Shape[],
): Drawing {
  const gaps = indexes.filter((index, column) => column > 0 && indexes[column - 1] !== index - 1);
  const room = (width - gaps.length * gapWidth) / indexes.length;
  const shapes = indexes.map((index, column) => {
    const x = column * room + gaps.filter((gap) => gap <= index).length * gapWidth;
    const dots = gaps.includes(index) ? [centered('…', -gapWidth, height, softText)] : [];
    return moved(rounded(x), 0, [...draw(column, room), ...dots]);
  });
  return { width, height, shapes };
}

function centered(text: string, width: number, height: number, style = {}): Shape {
  return shape('text', { x: rounded(width / 2), y: height / 2 + 4, 'text-anchor': 'middle', ...style }, text);
}
