/**
 * The layout of a cluster that `compare` or `measureFailover` measures: its options, the regions of its members, and
 * its slow or lossy links.
 */

import type { Cluster } from '../../cluster/cluster.ts';
import { masterName } from '../../cluster/topology/member-list.ts';
import { nodeName } from '../../cluster/topology/names.ts';
import { type Members, regionLinks } from './core/regions.ts';
import type { Setup } from './options.ts';

export type Layout = Required<Omit<Setup, 'name'>>;

/** Returns the names of the members of a cluster that has not started. */
export function memberNames(masters: number, nodes: number): Members {
  const namesOf = (length: number, nameOf: (index: number) => string) => Array.from({ length }, (_, at) => nameOf(at));
  return [namesOf(masters, masterName), namesOf(nodes, nodeName)];
}

/** Puts the members into their sites, and delays the links between them. */
export async function placeMembers(cluster: Cluster, { regions, links }: Layout): Promise<void> {
  cluster.inspection.placeInSites(new Map(Object.entries(regions.members)));
  await cluster.disturb(...regionLinks(regions), ...links);
}
