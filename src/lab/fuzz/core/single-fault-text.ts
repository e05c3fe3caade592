/**
 * Writes the lines of the `fuzz` report that say which single faults were tried and which were not. A single fault is
 * one kind of fault with one duration at one place, which is a kind of request or a member such as a pod.
 */

import { countText, shortened } from '../../reports/core/format.ts';
import type { Covered, SingleFault } from './single-faults.ts';

const groupsShown = 5;
/** The room for the places in a line. */
const placesLength = 100;

/** The runs so far, and their real time. */
export interface Effort {
  readonly runs: number;
  readonly seconds: number;
}

interface Group {
  /** The fault and the durations that are listed for each of the places. */
  readonly faults: string;
  readonly places: readonly string[];
  readonly count: number;
}

/** Returns one line, or none if the search has no single faults. */
export function coveredNote(
  { singleFaults = [], runsLeft = 0 }: Covered,
  { runs, seconds }: Effort,
): readonly string[] {
  if (singleFaults.length === 0) return [];
  const tried = singleFaults.filter(isTried).length;
  const places = countText(new Set(singleFaults.map(({ place }) => place)).size, 'place');
  const head = `Tried ${tried.toLocaleString('en')} of ${countText(singleFaults.length, 'single fault')} at ${places}.`;
  if (tried === singleFaults.length || runsLeft === 0) return [head];
  const time = runs === 0 ? '' : `, or ${roughTime((runsLeft * seconds) / runs)}`;
  return [`${head} The rest would take about ${countText(runsLeft, 'more run')}${time}.`];
}

/** Lists the places that no fault has hit, and then the largest groups of the other faults that were never tried. */
export function untriedLines({ singleFaults = [] }: Covered): readonly string[] {
  const hit = new Set(singleFaults.filter(isTried).map(({ place }) => place));
  const spared = singleFaults.filter(({ place }) => !hit.has(place));
  const groups: readonly Group[] = [
    ...(spared.length === 0 ? [] : [{ faults: 'any fault', places: placesOf(spared), count: spared.length }]),
    ...groupsOf(singleFaults.filter((row) => !isTried(row) && hit.has(row.place))),
  ];
  return groupLines('Never tried:', groups);
}

/** Lists the largest groups of the faults that broke the test. */
export function failingLines({ singleFaults = [] }: Covered): readonly string[] {
  return groupLines(
    'Single faults that broke the test:',
    groupsOf(singleFaults.filter(({ failures }) => failures > 0)),
  );
}

function groupLines(title: string, groups: readonly Group[]): readonly string[] {
  if (groups.length === 0) return [];
  const rest = groups.slice(groupsShown).reduce((sum, { count }) => sum + count, 0);
  return [
    title,
    ...groups.slice(0, groupsShown).map(({ faults, places }) => `  ${faults}: ${placesText(places)}`),
    ...(rest === 0 ? [] : [`  and ${countText(rest, 'more single fault')}, which lab fuzz --html FILE shows`]),
  ];
}

/** Names each fault that was never tried. */
export function untriedNames({ singleFaults = [] }: Covered = {}): readonly string[] {
  const untried = singleFaults.filter((row) => !isTried(row));
  return untried.map(({ place, fault, duration }) => `${fault}${duration && ` (${duration})`} at ${place}`);
}

function isTried({ runs }: SingleFault): boolean {
  return runs > 0;
}

function placesOf(rows: readonly SingleFault[]): readonly string[] {
  return [...new Set(rows.map(({ place }) => place))];
}

/** The durations of a fault share a group if they are listed for the same places. */
function groupsOf(listed: readonly SingleFault[]): readonly Group[] {
  const groups = [...Map.groupBy(listed, ({ fault }) => fault)].flatMap(([fault, rows]) => {
    const placesWith = (duration: string): string =>
      JSON.stringify(placesOf(rows.filter((row) => row.duration === duration)).toSorted());
    return Array.from(Map.groupBy(rows, ({ duration }) => placesWith(duration)).values(), (group): Group => {
      const durations = [...new Set(group.map(({ duration }) => duration))].filter(Boolean).join(', ');
      const faults = durations === '' ? fault : `${fault} (${durations})`;
      return { faults, places: placesOf(group), count: group.length };
    });
  });
  return groups.toSorted((one, other) => other.count - one.count);
}

/** The user's code names the places, so they can have line breaks and escape sequences. */
function placesText(places: readonly string[]): string {
  const [first = '', ...others] = places.map((place) => shortened(place.replace(/\p{Cc}/gu, ' '), placesLength));
  let text = first;
  for (const [index, place] of others.entries()) {
    if (text.length + place.length > placesLength)
      return `${text}; and ${countText(others.length - index, 'more place')}`;
    text += `; ${place}`;
  }
  return text;
}

function roughTime(seconds: number): string {
  if (seconds < 90) return `${Math.ceil(seconds)} s`;
  return seconds < 5_400 ? `${Math.round(seconds / 60)} min` : `${(seconds / 3_600).toFixed(1)} h`;
}
