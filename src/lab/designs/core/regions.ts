/**
 * Places the masters, nodes and clients of `compare` and `measureFailover` in regions, and derives the link delays from
 * the round-trip times between the regions.
 */
import type { FaultRule } from '../../../runtime/host/faults/link-faults.ts';

/** The name of the implicit region of a comparison without regions. It appears in JSON and CSV. */
export const onlyRegion = 'here';

/** Returns the end of a heading such as `Latency in eu`. The implicit region needs no mention. */
export function inRegion(region: string): string {
  return region === onlyRegion ? '' : ` in ${region}`;
}

export interface Regions {
  /** The masters and nodes of each region. A member that is in no region has no delays. */
  readonly members: Readonly<Record<string, readonly string[]>>;
  /** Round-trip times between regions, with each pair once: `{ eu: { us: 80, asia: 200 }, us: { asia: 150 } }`. */
  readonly roundTripMs: Readonly<Record<string, Readonly<Record<string, number>>>>;
}

/** The regions of all designs of a comparison. */
export interface DesignRegions extends Pick<Regions, 'roundTripMs'> {
  /**
   * The masters and nodes of each region, for designs that have them. All other members are distributed round-robin
   * over the regions.
   */
  readonly members?: Regions['members'];
}

/** The masters of a cluster, and its nodes. */
export type Members = readonly [masters: readonly string[], nodes: readonly string[]];

export const noRegions: Regions = { members: {}, roundTripMs: {} };
const roundTripMsMax = 60_000;
const example = '{ eu: { us: 80, asia: 200 }, us: { asia: 150 } }';

/** Returns the first error in the regions of a cluster, or null. */
export function regionsProblem(regions: Regions, known: readonly string[]): string | null {
  const names = Object.keys(regions.members);
  const assigned = Object.values(regions.members).flat();
  const unknown = assigned.find((name) => !known.includes(name));
  if (unknown !== undefined)
    return `regions.members names ${unknown}, which is not in the cluster; the members are ${known.join(', ')}`;
  const twice = assigned.find((name, index) => assigned.indexOf(name) !== index);
  if (twice !== undefined) return `regions.members has ${twice} in two regions`;
  const empty = regionNames(regions).find((name) => !names.includes(name));
  if (empty !== undefined)
    return `regions.roundTripMs names ${empty}, which has no members; the regions are ${names.join(', ')}`;
  for (const [left, right] of names.flatMap((one, at) => names.slice(at + 1).map((other) => [one, other] as const))) {
    const timeMs = timeBetween(regions, left, right);
    if (timeMs === undefined || timeMs < 0 || timeMs > roundTripMsMax)
      return `regions.roundTripMs must have the milliseconds between ${left} and ${right}, 0 to ${roundTripMsMax}, not ${timeMs ?? 'nothing'}`;
  }
  return null;
}

/** Places the members of a design, in its own `sites` or else in all regions. Returns the first error as a string. */
export function placeDesign(
  regions: DesignRegions | undefined,
  cluster: Members,
  sites?: readonly string[],
): Regions | string {
  if (regions === undefined) return sites ? `sites need regions with roundTripMs, such as ${example}` : noRegions;
  const names = regionNames(regions);
  const { roundTripMs, members: given = {} } = regions;
  if (names.length === 0) return `regions.roundTripMs must name at least two regions, such as ${example}`;
  const unknown = Object.keys(given).find((name) => !names.includes(name));
  if (unknown !== undefined) return `regions.members names ${unknown}; regions.roundTripMs has ${names.join(', ')}`;
  if (sites?.length === 0 || sites?.some((site) => !names.includes(site)))
    return `sites must be some of the regions ${names.join(', ')}, not [${sites.join(', ')}]`;
  const empty = Object.fromEntries(names.map((name) => [name, []]));
  const members = {
    ...empty,
    ...(sites === undefined ? distribute(cluster, names, given) : distribute(cluster, sites)),
  };
  return regionsProblem({ members, roundTripMs }, cluster.flat()) ?? { members, roundTripMs };
}

/** Distributes the masters over the sites in turn, and the nodes, too. Those in `given` keep their places. */
export function distribute(
  cluster: Members,
  sites: readonly string[],
  given: Regions['members'] = {},
): Regions['members'] {
  const siteOf = (member: string, all: readonly string[]): string | undefined => {
    const others = all.filter((other) => regionOf(given, other) === undefined);
    return regionOf(given, member) ?? sites[others.indexOf(member) % sites.length];
  };
  const membersIn = (site: string) => cluster.flatMap((all) => all.filter((member) => siteOf(member, all) === site));
  return Object.fromEntries(sites.map((site) => [site, membersIn(site)]));
}

/**
 * Places a master that has joined in the region that has the fewest of `present`, among those that have had a master.
 * So it goes where the master was that it replaces.
 */
export function withJoined(regions: Regions, master: string, present: readonly string[]): Regions {
  const countIn = (region: string): number =>
    present.filter((name) => regionOf(regions.members, name) === region).length;
  const used = Object.keys(regions.members).filter((region) => regions.members[region]?.some(isMasterName));
  const [emptiest] = used.toSorted((one, other) => countIn(one) - countIn(other));
  if (emptiest === undefined || regionOf(regions.members, master) !== undefined) return regions;
  return { ...regions, members: { ...regions.members, [emptiest]: [...(regions.members[emptiest] ?? []), master] } };
}

function isMasterName(name: string): boolean {
  return name.startsWith('master-');
}

/** Returns the rules that delay the links between regions. */
export function regionLinks(regions: Regions): readonly FaultRule[] {
  const assigned = Object.entries(regions.members).flatMap(([region, own]) => own.map((name) => ({ region, name })));
  return assigned.flatMap(({ region, name: from }) =>
    assigned
      .filter((other) => other.region !== region)
      .map(({ name: to }) => ({ from, to, delayMinMs: delayBetween(regions, region, to) })),
  );
}

/** Returns how long a message travels from a region to a member, in milliseconds. */
export function delayBetween(regions: Regions, region: string, member: string): number {
  const other = regionOf(regions.members, member) ?? region;
  return other === region ? 0 : (timeBetween(regions, region, other) ?? 0) / 2;
}

/** Returns the names of the regions, in the order of the table. */
export function regionNames({ roundTripMs }: DesignRegions): readonly string[] {
  return [...new Set(Object.entries(roundTripMs).flatMap(([left, row]) => [left, ...Object.keys(row)]))];
}

export function regionOf(members: Regions['members'], member: string): string | undefined {
  return Object.keys(members).find((region) => members[region]?.includes(member));
}

function timeBetween({ roundTripMs }: Regions, left: string, right: string): number | undefined {
  return roundTripMs[left]?.[right] ?? roundTripMs[right]?.[left];
}
