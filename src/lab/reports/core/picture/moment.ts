/**
 * Draws the cluster at one moment of a recorded run as SVG shapes: the masters in a ring with their links and messages,
 * and below it the ends of their Raft logs. Reports show it beside the timeline chart.
 */

import { countUpTo } from '../../../common/core/collections.ts';
import { type Look, legendOf, softText } from './looks.ts';
import { drawLog, drawRing, type RingMember, type RingMessage } from './raft.ts';
import { type LinkState, type MasterState, type Recording, stateAt } from './recording.ts';
import { type Drawing, moved, type Shape, shape } from './shapes.ts';

const widthMin = 350;
const logWidth = 120;
const headHeight = 22;
const logRowHeight = 18;
const entriesShown = 12;
/** A real message is on its way for about a millisecond, which nobody could see. */
const flightMs = 20;
const messagesMax = 200;
const messageLooks = ['message', 'entries', 'vote'] as const;

/** `index` is its position among the masters of the recording. */
type Member = RingMember & MasterState & { readonly index: number };

/** The size is the same at all moments of a recording, so that a page does not jump while it plays. */
export function drawMoment(recording: Recording, atMs: number): Drawing {
  const { masters } = recording;
  const capacity = mostMasters(recording);
  const members = membersAt(recording, atMs);
  const { cut = [], disturbed = [] } = stateAt(recording.links, atMs) ?? {};
  const linkOf = ({ index: from }: Member, { index: to }: Member): Look => {
    const either = (pairs: LinkState['cut']): boolean => has(pairs, from, to) || has(pairs, to, from);
    return either(cut) ? 'cut' : either(disturbed) ? 'disturbed' : 'link';
  };
  const hasSites = masters.some(({ site }) => site !== undefined);
  const ring = drawRing({ members, linkOf, messages: messagesAt(recording, cut, atMs), capacity, hasSites }, widthMin);
  const { width, height } = ring;
  const hasLogs = masters.some(({ states }) => states.some(({ lastIndex }) => lastIndex !== undefined));
  const logsTop = headHeight + height + 8;
  const legendTop = logsTop + (hasLogs ? (capacity + 1) * logRowHeight + 6 : 0);
  const legend = legendOf(usedLooks(recording, hasLogs), [], width);
  const shapes = [
    shape('text', { x: 0, y: 13, 'font-weight': 600 }, `At ${(atMs / 1_000).toFixed(3)} s`),
    moved(0, headHeight, ring.shapes),
    moved(0, logsTop, hasLogs ? logRows(members) : []),
    moved(0, legendTop, legend.shapes),
  ];
  return { width, height: legendTop + legend.height, shapes };
}

function membersAt({ masters }: Recording, atMs: number): readonly Member[] {
  return masters.flatMap(({ states, ...master }, index) => {
    const state = stateAt(states, atMs);
    return state === undefined || state.role === 'absent' ? [] : { index, ...state, role: state.role, ...master };
  });
}

/** Returns the largest number of masters that were present together. */
function mostMasters(recording: Recording): number {
  const arrivals = recording.masters.flatMap(({ states }) => states.find(({ role }) => role !== 'absent') ?? []);
  return Math.max(1, ...arrivals.map(({ atMs }) => membersAt(recording, atMs).length));
}

function has(pairs: LinkState['cut'], from: number, to: number): boolean {
  return pairs.some(([one, other]) => one === from && other === to);
}

function messagesAt({ masters, messages }: Recording, cut: LinkState['cut'], atMs: number): readonly RingMessage[] {
  const sent = countUpTo(messages, atMs, ([sentMs]) => sentMs);
  return messages.slice(Math.max(0, sent - messagesMax), sent).flatMap(([sentMs, from, to, carries]) => {
    const progress = (atMs - sentMs) / flightMs;
    if (progress > (has(cut, from, to) ? 0.5 : 1)) return [];
    return { from: masters[from]?.name ?? '', to: masters[to]?.name ?? '', look: messageLooks[carries], progress };
  });
}

/** All logs show the same positions, so that one sees which of them are behind. */
function logRows(members: readonly Member[]): readonly Shape[] {
  const withLogs = members.filter(({ lastIndex }) => lastIndex !== undefined);
  const newest = Math.max(entriesShown, ...withLogs.map(({ lastIndex }) => lastIndex ?? 0));
  const oldest = newest - entriesShown + 1;
  const indexes = Array.from({ length: entriesShown }, (_, column) => oldest + column);
  const rows = withLogs.map(({ name, lastIndex = 0, commit = 0 }, row) => {
    const entries = indexes.map(
      (index) => ({ type: index > lastIndex ? 'missing' : index <= commit ? 'committed' : 'uncommitted' }) as const,
    );
    const log = moved(66, 3, drawLog(indexes, entries, logWidth, 12).shapes);
    const ends = lastIndex > commit ? `${commit} + ${lastIndex - commit} uncommitted` : `${commit} committed`;
    const counts = shape('text', { x: 70 + logWidth, y: 13, ...softText }, ends);
    return moved(0, (row + 1) * logRowHeight, [shape('text', { x: 0, y: 13 }, name), log, counts]);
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
