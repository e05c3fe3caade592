/**
 * The table of the built-in workloads of `stress`, with their default numbers of clients and rates, and the clusters in
 * which `score` and `fuzz` run them.
 */

import type { WorkloadContext } from './workload.ts';
import { Workload } from './workload.ts';
import { Actors } from './workloads/actors/actors.ts';
import { Apps } from './workloads/apps.ts';
import { Conformance } from './workloads/conformance.ts';
import { Counters } from './workloads/counters.ts';
import { Evictions } from './workloads/evictions.ts';
import { Finalizers } from './workloads/finalizers.ts';
import { Handovers } from './workloads/handovers.ts';
import { Elections, Locks } from './workloads/holders.ts';
import { Leases } from './workloads/leases.ts';
import { Jobs, Ordinals, Pods } from './workloads/lifecycles.ts';
import { Objects, Registers } from './workloads/linearizable-keys.ts';
import { Masters } from './workloads/masters.ts';
import { Owners } from './workloads/owners.ts';
import { Pages } from './workloads/pages.ts';
import { Placements } from './workloads/placements.ts';
import { Quotas } from './workloads/quotas.ts';
import { Races } from './workloads/races.ts';
import { Ranges } from './workloads/ranges.ts';
import { Reads } from './workloads/reads.ts';
import { Replicas } from './workloads/replicas.ts';
import { Rollouts } from './workloads/rollouts.ts';
import { Service } from './workloads/service.ts';
import { Transfers } from './workloads/transfers.ts';
import { Watchers } from './workloads/watchers.ts';

export interface KnownWorkload {
  readonly make: (context: WorkloadContext) => Workload;
  readonly clients: number;
  /** Operations a second of all clients. Null if each client continues as soon as it has a reply. */
  readonly rate: number | null;
}

/** `pace` is the lighter load that `fuzz` and `score` use, so that a simulated cluster has time for everything else. */
function row(Type: new (context: WorkloadContext) => Workload, clients: number, rate: number | null, pace: Pace) {
  return { make: (context: WorkloadContext) => new Type(context), clients, rate, pace };
}

type Pace = { readonly rate: number; readonly clients?: number };

export const catalog = {
  counters: row(Counters, 8, null, { rate: 40 }),
  registers: row(Registers, 8, null, { rate: 100 }),
  objects: row(Objects, 8, null, { rate: 60 }),
  leases: row(Leases, 4, null, { rate: 10 }),
  locks: row(Locks, 4, null, { rate: 20 }),
  elections: row(Elections, 4, null, { rate: 10 }),
  owners: row(Owners, 4, null, { rate: 20 }),
  pods: row(Pods, 4, null, { rate: 10 }),
  rollouts: row(Rollouts, 2, null, { rate: 5 }),
  watchers: row(Watchers, 20, 50, { rate: 20, clients: 8 }),
  transfers: row(Transfers, 4, null, { rate: 20 }),
  replicas: row(Replicas, 1, 1, { rate: 1 }),
  pages: row(Pages, 4, null, { rate: 3 }),
  finalizers: row(Finalizers, 3, null, { rate: 3 }),
  quotas: row(Quotas, 1, 10, { rate: 2 }),
  races: row(Races, 1, 10, { rate: 3 }),
  jobs: row(Jobs, 2, null, { rate: 0.5, clients: 1 }),
  ordinals: row(Ordinals, 2, null, { rate: 0.5, clients: 1 }),
  placements: row(Placements, 2, null, { rate: 2, clients: 1 }),
  evictions: row(Evictions, 1, 1, { rate: 1 }),
  apps: row(Apps, 2, 4, { rate: 3 }),
  conformance: row(Conformance, 4, 10, { rate: 60 }),
  service: row(Service, 1, 25, { rate: 20 }),
  reads: row(Reads, 2, 10, { rate: 6 }),
  ranges: row(Ranges, 2, 10, { rate: 6 }),
  masters: row(Masters, 3, 2, { rate: 2 }),
  handovers: row(Handovers, 1, 1, { rate: 0.7 }),
  actors: row(Actors, 1, null, { rate: 2 }),
};

export type WorkloadName = keyof typeof catalog;

/** These change nodes or masters under the other workloads, need a node without faults, only read, or inject faults. */
const apart: ReadonlySet<string> = new Set([
  'apps',
  'conformance',
  'service',
  'ranges',
  'masters',
  'handovers',
  'actors',
]);
const together = Object.keys(catalog).filter((name) => !apart.has(name)) as readonly WorkloadName[];

/** With the defaults, a short run would never make a snapshot or send one. */
const store = { snapshotEveryEntries: 80, catchUpEntries: 10 } as const;

export const clusterWithNodes = { masters: 3, nodes: 2, store } as const;
/** Controllers and nodes take most of the time of a start. */
export const bareCluster = { masters: 3, nodes: 0, controllers: [], scheduler: false, store } as const;

/** Returns workloads with the load of a search. Default: all that can share a cluster. */
export function paced(names = together): readonly (Pace & { readonly run: WorkloadName })[] {
  return names.map((run) => ({ run, ...catalog[run].pace }));
}
