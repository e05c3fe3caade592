/** Regions that are far from each other, as delays of the links between their members. */
import type { FaultRule } from '../../../runtime/host/faults.ts';

export interface Regions {
  /** The masters and nodes of each region. A member that is in no region has no delays. */
  readonly members: Readonly<Record<string, readonly string[]>>;
  /** Round-trip times between regions, with each pair once: `{ eu: { us: 80, asia: 200 }, us: { asia: 150 } }`. */
  readonly roundTripMs: Readonly<Record<string, Readonly<Record<string, number>>>>;
}

const roundTripMsMax = 60_000;

/** Returns the rules that delay the links between regions, or the first error. `known` lists all members. */
export function regionLinks(regions: Regions, known: readonly string[]): readonly FaultRule[] | string {
  const names = Object.keys(regions.members);
  const placed = Object.values(regions.members).flat();
  const stranger = placed.find((name) => !known.includes(name));
  if (stranger !== undefined)
    return `regions.members names ${stranger}, which is not in the cluster; the members are ${known.join(', ')}`;
  const twice = placed.find((name, index) => placed.indexOf(name) !== index);
  if (twice !== undefined) return `regions.members has ${twice} in two regions`;
  const pairs = names.flatMap((left, index) => names.slice(index + 1).map((right) => [left, right] as const));
  const problem = tableProblem(regions, names) ?? pairs.map((pair) => pairProblem(regions, ...pair)).find(Boolean);
  if (typeof problem === 'string') return problem;
  return pairs.flatMap(([left, right]) => {
    const delayMinMs = (timeBetween(regions, left, right) ?? 0) / 2;
    const [here = [], there = []] = [regions.members[left], regions.members[right]];
    return here.flatMap((one) =>
      there.flatMap((other) => [
        { from: one, to: other, delayMinMs },
        { from: other, to: one, delayMinMs },
      ]),
    );
  });
}

/** Returns the names of the regions, in the order of the table. */
export function regionNames({ roundTripMs }: Pick<Regions, 'roundTripMs'>): readonly string[] {
  return [...new Set(Object.entries(roundTripMs).flatMap(([left, row]) => [left, ...Object.keys(row)]))];
}

export function timeBetween(
  { roundTripMs }: Pick<Regions, 'roundTripMs'>,
  left: string,
  right: string,
): number | undefined {
  return roundTripMs[left]?.[right] ?? roundTripMs[right]?.[left];
}

function tableProblem(regions: Regions, names: readonly string[]): string | null {
  const unknown = regionNames(regions).find((name) => !names.includes(name));
  return unknown === undefined
    ? null
    : `regions.roundTripMs names ${unknown}, which has no members; the regions are ${names.join(', ')}`;
}

function pairProblem(regions: Regions, left: string, right: string): string | null {
  const timeMs = timeBetween(regions, left, right);
  if (timeMs !== undefined && timeMs >= 0 && timeMs <= roundTripMsMax) return null;
  const came = timeMs === undefined ? 'nothing' : String(timeMs);
  return `regions.roundTripMs must have the milliseconds between ${left} and ${right}, 0 to ${roundTripMsMax}, not ${came}`;
}
