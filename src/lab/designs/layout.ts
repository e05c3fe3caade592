/**
 * The layout of a cluster that `compare` or `measureFailover` measures: its options, the regions of its members, and
 * its slow or lossy links.
 */

import type { Subscription } from 'rxjs';
import type { Cluster } from '../../cluster/cluster.ts';
import { masterName } from '../../cluster/topology/member-list.ts';
import { nodeName } from '../../cluster/topology/names.ts';
import { memberOf } from '../../runtime/actor/address.ts';
import { type Members, type Regions, regionLinks, regionOf, withJoined } from './core/regions.ts';
import type { Setup } from './options.ts';

export type Layout = Required<Omit<Setup, 'name'>>;

/** Returns the names of the members of a cluster that has not started. */
export function memberNames(masters: number, nodes: number): Members {
  const namesOf = (length: number, nameOf: (index: number) => string) => Array.from({ length }, (_, at) => nameOf(at));
  return [namesOf(masters, masterName), namesOf(nodes, nodeName)];
}

/** Puts the members into their sites, and delays the links between them. */
export async function placeMembers(cluster: Cluster, { regions, links }: Layout): Promise<void> {
  const { inspection } = cluster;
  inspection.placeInSites(new Map(Object.entries(regions.members)));
  const present = new Set([...inspection.roster.present(), ...cluster.nodes()]);
  const isRemoved = (end: string): boolean => regionOf(regions.members, end) !== undefined && !present.has(end);
  await cluster.disturb(...[...regionLinks(regions), ...links].filter(({ from, to }) => ![from, to].some(isRemoved)));
}

/** The regions of a running cluster. A master that joins gets one, too, or its links would have no delays. */
export class Placement implements Disposable {
  readonly #joins: Subscription;
  #regions: Regions;

  /** The members of the layout must have been placed. */
  constructor(cluster: Cluster, layout: Layout) {
    const { events$, roster } = cluster.inspection;
    this.#regions = layout.regions;
    this.#joins = events$.subscribe((event) => {
      if (event.type !== 'actorStarted' || !roster.present().includes(memberOf(event.path))) return;
      const regions = withJoined(this.#regions, memberOf(event.path), roster.present());
      if (regions === this.#regions) return;
      this.#regions = regions;
      void placeMembers(cluster, { ...layout, regions });
    });
  }

  get regions(): Regions {
    return this.#regions;
  }

  [Symbol.dispose](): void {
    this.#joins.unsubscribe();
  }
}
