/**
 * Draws the cluster at one moment: the masters in a ring and by site, their links, the messages on them, and below
 * them the ends of their logs.
 */

import { countUpTo, groupBy } from '../../../common/core/collections.ts';
import { rounded } from '../statistics.ts';
import { attributesOf, inkOn, type Look, legendOf, softText } from './looks.ts';
import { type LinkState, type MasterState, type RecordedMaster, type Recording, stateAt } from './recording.ts';
import { type Drawing, moved, type Shape, shape, tooltip } from './shapes.ts';
import { fitted } from './text-width.ts';

/** The width for up to seven masters. More of them need a wider drawing. */
const ringWidth = 350;
const boxWidth = 78;
const lineHeight = 14;
const siteMargin = 6;
const headHeight = 22;
const logRowHeight = 18;
const entriesShown = 12;
/** A real message is on its way for about a millisecond, which nobody could see. */
const flightMs = 20;
const messagesMax = 200;
const messageLooks = ['message', 'entries', 'vote'] as const;

type Point = readonly [x: number, y: number];

interface Member extends Omit<RecordedMaster, 'states'> {
  /** Its position among the masters of the recording. */
  readonly index: number;
  readonly state: MasterState;
  readonly look: Look;
}

type PlacedMember = Member & { readonly place: Point };

/** The size is the same at all moments of a recording, so that a page does not jump while it plays. */
export function drawRing(recording: Recording, atMs: number): Drawing {
  const { masters } = recording;
  const most = mostMasters(recording);
  const width = Math.max(ringWidth, most * 46);
  const boxHeight = (masters.some(({ site }) => site !== undefined) ? 4 : 3) * lineHeight + 6;
  const inset: Point = [boxWidth / 2 + siteMargin, boxHeight / 2 + siteMargin];
  const height = most <= 2 ? 2 * inset[1] : Math.round(Math.max(3.3, most * 0.68) * (boxHeight + siteMargin));
  const members = placeInRing(membersAt(recording, atMs), [width, height], inset);
  const sites = [...groupBy(members, ({ site }) => site)].flatMap(([site, own]) =>
    site === undefined ? [] : siteArea(site, own, inset),
  );
  const linkState = stateAt(recording.links, atMs) ?? { atMs, cut: [], disturbed: [] };
  const ring = [
    ...sites,
    ...linkLines(members, linkState),
    ...messageDots(recording, members, linkState, atMs),
    ...members.map((member) => masterBox(member, boxHeight)),
  ];
  const hasLogs = masters.some(({ states }) => states.some(({ lastIndex }) => lastIndex !== undefined));
  const logsTop = headHeight + height + 8;
  const legendTop = logsTop + (hasLogs ? (most + 1) * logRowHeight + 6 : 0);
  const legend = legendOf(usedLooks(recording, hasLogs), [], width);
  const shapes = [
    shape('text', { x: 0, y: 13, 'font-weight': 600 }, `At ${(atMs / 1_000).toFixed(3)} s`),
    moved(0, headHeight, ring),
    moved(0, logsTop, hasLogs ? logRows(members) : []),
    moved(0, legendTop, legend.shapes),
  ];
  return { width, height: legendTop + legend.height, shapes };
}

function membersAt({ masters }: Recording, atMs: number): readonly Member[] {
  return masters.flatMap(({ states, ...master }, index) => {
    const state = stateAt(states, atMs);
    return state === undefined || state.role === 'absent' ? [] : { index, state, look: state.role, ...master };
  });
}

/** Returns the largest number of masters that were present together. */
function mostMasters(recording: Recording): number {
  const arrivals = recording.masters.flatMap(({ states }) => states.find(({ role }) => role !== 'absent') ?? []);
  return Math.max(1, ...arrivals.map(({ atMs }) => membersAt(recording, atMs).length));
}

/** Spreads the masters over an ellipse that fills the area. Those of a site are neighbours. */
function placeInRing(members: readonly Member[], [width, height]: Point, [left, top]: Point): readonly PlacedMember[] {
  const count = members.length;
  const lowest = count % 2 === 0 ? 1 : Math.cos(Math.PI / count);
  const radiusX = count === 1 ? 0 : Math.min(width / 2 - left, count * 36);
  const radiusY = (height - 2 * top) / (1 + lowest);
  return [...groupBy(members, ({ site }) => site).values()].flat().map((member, at) => {
    const angle = (2 * Math.PI * at) / count - (count === 2 ? Math.PI / 2 : 0);
    const y = count <= 2 ? height / 2 : top + radiusY * (1 - Math.cos(angle));
    return { place: [Math.round(width / 2 + radiusX * Math.sin(angle)), Math.round(y)], ...member };
  });
}

/** A site is an area behind its masters, with a band from each one to the next. */
function siteArea(site: string, members: readonly PlacedMember[], [left, top]: Point): Shape {
  const areas = members.map(({ place: [x, y] }) =>
    shape('rect', { x: x - left, y: y - top, width: 2 * left, height: 2 * top, rx: 12, stroke: 'none' }),
  );
  const band = shape('polyline', {
    fill: 'none',
    points: members.map(({ place }) => place).join(' '),
    'stroke-width': 1.5 * top,
  });
  return shape('g', attributesOf('site'), tooltip(site), band, ...areas);
}

function has(pairs: LinkState['cut'], from: number, to: number): boolean {
  return pairs.some(([one, other]) => one === from && other === to);
}

function linkLines(members: readonly PlacedMember[], { cut, disturbed }: LinkState): readonly Shape[] {
  return members.flatMap(({ index: from, place: [x1, y1] }, at) =>
    members.slice(at + 1).map(({ index: to, place: [x2, y2] }) => {
      const either = (pairs: LinkState['cut']): boolean => has(pairs, from, to) || has(pairs, to, from);
      const look = either(cut) ? 'cut' : either(disturbed) ? 'disturbed' : 'link';
      return shape('line', { ...attributesOf(look), x1, y1, x2, y2 });
    }),
  );
}

function messageDots(
  { messages }: Recording,
  members: readonly PlacedMember[],
  { cut }: LinkState,
  atMs: number,
): readonly Shape[] {
  const places = new Map(members.map(({ index, place }) => [index, place]));
  const sent = countUpTo(messages, atMs, ([sentMs]) => sentMs);
  return messages.slice(Math.max(0, sent - messagesMax), sent).flatMap(([sentMs, from, to, carries]) => {
    const start = places.get(from);
    const end = places.get(to);
    const share = (atMs - sentMs) / flightMs;
    if (start === undefined || end === undefined || share > (has(cut, from, to) ? 0.5 : 1)) return [];
    const along = (axis: 0 | 1): number => rounded(start[axis] * (1 - share) + end[axis] * share);
    return shape('circle', { ...attributesOf(messageLooks[carries]), cx: along(0), cy: along(1) });
  });
}

function masterBox({ name, site, state: { role, term }, look, place: [x, y] }: PlacedMember, height: number): Shape {
  const lines = [name, role, ...(role === 'down' || term === 0 ? [] : [`term ${term}`])];
  if (site !== undefined) lines.push(`in ${site}`);
  const box = { x: -boxWidth / 2, y: -height / 2, width: boxWidth, height, rx: 8 };
  const labels = lines.map((line, row) => {
    const place = { y: (row - (lines.length - 1) / 2) * lineHeight + 4, ...(row === 0 && { 'font-weight': 600 }) };
    return shape('text', { 'text-anchor': 'middle', fill: inkOn(look), ...place }, fitted(line, boxWidth - 6));
  });
  return moved(x, y, [tooltip(lines.join(', ')), shape('rect', { ...attributesOf(look), ...box }), ...labels]);
}

/** All logs show the same positions, so that one sees which of them are behind. */
function logRows(members: readonly Member[]): readonly Shape[] {
  const withLogs = members.filter(({ state }) => state.lastIndex !== undefined);
  const newest = Math.max(entriesShown, ...withLogs.map(({ state }) => state.lastIndex ?? 0));
  const oldest = newest - entriesShown + 1;
  const rows = withLogs.map(({ name, state: { lastIndex = 0, commit = 0 } }, row) => {
    const entries = Array.from({ length: entriesShown }, (_, index) => {
      const look = oldest + index > lastIndex ? 'missing' : oldest + index <= commit ? 'committed' : 'uncommitted';
      return shape('rect', { ...attributesOf(look), x: 72 + index * 9, y: 4, width: 7, height: 10, rx: 2 });
    });
    const ends = lastIndex > commit ? `${commit} + ${lastIndex - commit} uncommitted` : `${commit} committed`;
    const counts = shape('text', { x: 78 + entriesShown * 9, y: 13, ...softText }, ends);
    return moved(0, (row + 1) * logRowHeight, [shape('text', { x: 0, y: 13 }, name), ...entries, counts]);
  });
  return [shape('text', { x: 0, y: 13, ...softText }, `Raft logs, entries ${oldest} to ${newest}`), ...rows];
}

/** Returns the looks that need a legend at some moment. The boxes of masters explain themselves. */
function usedLooks({ links, messages }: Recording, hasLogs: boolean): ReadonlySet<Look> {
  return new Set<Look>([
    ...(hasLogs ? (['committed', 'uncommitted', 'missing'] as const) : []),
    ...(['cut', 'disturbed'] as const).filter((look) => links.some((state) => state[look].length > 0)),
    ...(messages.length > 0 ? messageLooks : []),
  ]);
}
