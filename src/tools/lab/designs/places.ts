/** Where the masters, nodes and clients of a design are, and how long messages travel between them. */

import { memberOf } from '../../../runtime/actor/address.ts';
import { type Regions, regionLinks, regionNames, timeBetween } from '../failover/regions.ts';
import type { MasterSite } from './run.ts';

/** The regions of all designs of a comparison. */
export interface DesignRegions extends Pick<Regions, 'roundTripMs'> {
  /**
   * The masters and nodes of each region, for designs that have them. All other members are distributed over the
   * regions in turn.
   */
  readonly members?: Regions['members'];
}

/** The name of the only region if there are none. */
export const onlyRegion = 'here';

/** Returns the region of each member of one design. `known` has its masters or its nodes in their order. */
function placesOf(
  names: readonly string[],
  { members = {} }: DesignRegions,
  known: readonly string[],
): readonly (readonly [member: string, region: string])[] {
  const named = new Map(Object.entries(members).flatMap(([region, own]) => own.map((name) => [name, region] as const)));
  const others = known.filter((name) => !named.has(name));
  return known.map(
    (name) => [name, named.get(name) ?? (names[others.indexOf(name) % names.length] as string)] as const,
  );
}

export interface SiteLayout {
  /** The members in each region. Empty if there are no regions. */
  readonly sites: ReadonlyMap<string, readonly string[]>;
  /** The rules for the links between members. */
  readonly links: Exclude<ReturnType<typeof regionLinks>, string>;
  /** Returns how long a message travels from a region to an actor, in milliseconds. */
  readonly delayMs: (region: string, path: string) => number;
}

const example = '{ eu: { us: 80, asia: 200 }, us: { asia: 150 } }';

/**
 * Places the members of one design, in its own `sites` or else in all regions. Returns the first error in the regions
 * as a text.
 */
export function placeDesign(
  regions: DesignRegions | null,
  masters: readonly string[],
  nodes: readonly string[],
  sites?: readonly string[],
): SiteLayout | string {
  if (regions === null && sites !== undefined) return `sites need regions with roundTripMs, such as ${example}`;
  if (regions === null) return { sites: new Map(), links: [], delayMs: () => 0 };
  const names = regionNames(regions);
  if (names.length === 0) return `regions.roundTripMs must name at least two regions, such as ${example}`;
  const stranger = Object.keys(regions.members ?? {}).find((name) => !names.includes(name));
  if (stranger !== undefined) return `regions.members names ${stranger}; regions.roundTripMs has ${names.join(', ')}`;
  if (sites?.length === 0 || sites?.some((site) => !names.includes(site)))
    return `sites must be some of the regions ${names.join(', ')}, not [${sites.join(', ')}]`;
  const ruling = sites === undefined ? regions : { roundTripMs: regions.roundTripMs };
  const placed = new Map([masters, nodes].flatMap((known) => placesOf(sites ?? names, ruling, known)));
  const members = new Map(names.map((name) => [name, [...placed.keys()].filter((each) => placed.get(each) === name)]));
  const links = regionLinks({ ...regions, members: Object.fromEntries(members) }, [...placed.keys()]);
  if (typeof links === 'string') return links;
  const delayMs = (region: string, path: string): number => {
    const other = placed.get(memberOf(path)) ?? region;
    return other === region ? 0 : (timeBetween(regions, region, other) ?? 0) / 2;
  };
  return { sites: members, links, delayMs };
}

/** Returns the number of masters in each site that has some, and whether the others have a majority without it. */
export function masterSites(
  { sites }: SiteLayout,
  masters: readonly string[],
  voters: readonly string[],
): MasterSite[] {
  return [...sites].flatMap(([name, members]) => {
    const count = masters.filter((master) => members.includes(master)).length;
    const left = voters.filter((voter) => !members.includes(voter)).length;
    return count === 0 ? [] : [{ name, masters: count, mayFail: left > voters.length / 2 }];
  });
}
