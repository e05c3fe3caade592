/**
 * Draws the cluster at one moment: the masters in a ring and by site, their links, the messages on them, and the ends
 * of logs.
 */

import { must } from '../../../../base/assert.ts';
import { countUpTo, groupBy } from '../../../common/core/collections.ts';
import { escapeHtml } from '../html.ts';
import { type LinkState, type MasterState, type RecordedMaster, type Recording, stateAt } from './recording.ts';

export const ringSize = 380;
const ringRadius = 118;
const masterRadius = 24;
/** A real message is on its way for about a millisecond, which nobody could see. */
const flightMs = 20;
const messagesMax = 200;
const entriesShown = 8;

type Point = readonly [x: number, y: number];

export function ringMarks({ masters, links, messages }: Recording, atMs: number): string {
  const states = masters.map((master) => stateAt(master.states, atMs));
  const present = masters.flatMap((_, index) => ((states[index]?.role ?? 'absent') === 'absent' ? [] : [index]));
  const bySite = groupBy(present, (index) => masters[index]?.site);
  const places = new Map([...bySite.values()].flat().map((master, at) => [master, placeInRing(at, present.length)]));
  const placeOf = (master: number): Point => must(places.get(master), 'a present master has a place');
  const sites = Array.from(bySite, ([site, own]) => (site === undefined ? '' : siteMarks(site, own.map(placeOf))));
  const { cut = [], disturbed = [] } = stateAt(links, atMs) ?? {};
  const has = (pairs: LinkState['cut'], from: number, to: number): boolean =>
    pairs.some(([one, other]) => one === from && other === to);
  const lines = [...places].flatMap(([from, [x1, y1]]) =>
    [...places].flatMap(([to, [x2, y2]]) => {
      if (to <= from) return [];
      const either = (pairs: LinkState['cut']): boolean => has(pairs, from, to) || has(pairs, to, from);
      const state = either(cut) ? 'cut' : either(disturbed) ? 'disturbed' : 'whole';
      return [`<line class="link ${state}" x1="${x1}" y1="${y1}" x2="${x2}" y2="${y2}"/>`];
    }),
  );
  const sent = countUpTo(messages, atMs, ([sentMs]) => sentMs);
  const dots = messages.slice(Math.max(0, sent - messagesMax), sent).map(([sentMs, from, to, carries]) => {
    const start = places.get(from);
    const end = places.get(to);
    const share = (atMs - sentMs) / flightMs;
    if (start === undefined || end === undefined || share > (has(cut, from, to) ? 0.5 : 1)) return '';
    const [x, y] = [0, 1].map((axis) => Math.round((start[axis] ?? 0) * (1 - share) + (end[axis] ?? 0) * share));
    return `<circle class="${['down', 'leader', 'candidate'][carries]}" cx="${x}" cy="${y}" r="${carries === 0 ? 2.5 : 4.5}"/>`;
  });
  const newest = Math.max(0, ...present.map((index) => states[index]?.lastIndex ?? 0));
  const discs = [...places].map(([index, place]) =>
    masterMarks(masters[index] as RecordedMaster, states[index] as MasterState, place, newest),
  );
  return [`<text x="0" y="14">${(atMs / 1_000).toFixed(3)} s</text>`, ...sites, ...lines, ...dots, ...discs].join('');
}

function placeInRing(index: number, count: number): Point {
  const angle = (2 * Math.PI * index) / count;
  const radius = count === 1 ? 0 : ringRadius;
  return [Math.round(ringSize / 2 + radius * Math.sin(angle)), Math.round(ringSize / 2 - radius * Math.cos(angle))];
}

/** A site is an area behind its masters, which are neighbours in the ring. */
function siteMarks(site: string, places: readonly Point[]): string {
  // A polygon needs two points, also for one master.
  const points = [places[0], ...places].join(' ');
  return `<polygon class="site" points="${points}" stroke-width="${2 * masterRadius + 14}"><title>${escapeHtml(site)}</title></polygon>`;
}

/** The name and the log are on the outer side of a master. */
function masterMarks({ name, site }: RecordedMaster, state: MasterState, [x, y]: Point, newest: number): string {
  const { role, term, lastIndex, commit = 0 } = state;
  const disc = `<circle class="${role} disc" cx="${x}" cy="${y}" r="${masterRadius}"><title>${term === 0 ? role : `${role}, term ${term}`}</title></circle>`;
  const inner = `<text class="on-${role}" x="${x}" y="${y + 4}" text-anchor="middle">${role === 'down' || term === 0 ? role : `term ${term}`}</text>`;
  const first = y < ringSize / 2 ? y - masterRadius - 34 : y + masterRadius + 14;
  const head = `<text class="halo" x="${x}" y="${first}" text-anchor="middle">${escapeHtml(site === undefined ? name : `${name} in ${site}`)}${role === 'leader' ? ' leads' : ''}</text>`;
  if (lastIndex === undefined) return `${disc}${inner}${head}`;
  // All logs show the same positions, so that one sees which of them are behind.
  const entries = Array.from({ length: entriesShown }, (_, place) => {
    const index = newest - entriesShown + 1 + place;
    const type = index > lastIndex || index < 1 ? 'missing' : index <= commit ? 'done' : 'unclear';
    return `<rect class="${type}" x="${x - entriesShown * 5 + place * 10}" y="${first + 5}" width="8" height="8"/>`;
  });
  const ends = lastIndex > commit ? `${commit} + ${lastIndex - commit} uncommitted` : `${commit} committed`;
  return `${disc}${inner}${head}${entries.join('')}<text class="soft halo" x="${x}" y="${first + 26}" text-anchor="middle">${ends}</text>`;
}
