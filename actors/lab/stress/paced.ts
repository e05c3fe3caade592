/** The built-in workloads and the settings of a cluster as `score` and `hunt` use them. */
import type { WorkloadName, WorkloadOptions } from './options.ts';

/** Rates that leave a simulated cluster time for everything else. */
const paces: Readonly<Record<WorkloadName, Omit<WorkloadOptions, 'run'>>> = {
  registers: { rate: 100 },
  objects: { rate: 60 },
  counters: { rate: 40 },
  transfers: { rate: 20 },
  replicas: { rate: 1 },
  leases: { rate: 10 },
  locks: { rate: 20 },
  elections: { rate: 10 },
  watchers: { rate: 20, clients: 8 },
  pages: { rate: 3 },
  finalizers: { rate: 3 },
  quotas: { rate: 2 },
  races: { rate: 3 },
  owners: { rate: 20 },
  pods: { rate: 10 },
  placements: { rate: 2, clients: 1 },
  evictions: { rate: 1 },
  rollouts: { rate: 5 },
  jobs: { rate: 0.5, clients: 1 },
  ordinals: { rate: 0.5, clients: 1 },
  reads: { rate: 6 },
  apps: { rate: 3 },
  service: { rate: 20 },
  masters: { rate: 2 },
  handovers: { rate: 0.7 },
};

/** These change the nodes or the masters under the other workloads, or need a node without faults. */
const apart: ReadonlySet<string> = new Set(['apps', 'service', 'masters', 'handovers']);
const together = Object.keys(paces).filter((name) => !apart.has(name)) as readonly WorkloadName[];

/** With the defaults, a short run would never make a snapshot or send one. */
const store = { snapshotEveryEntries: 80, catchUpEntries: 10 } as const;

export const wholeCluster = { masters: 3, nodes: 2, store } as const;
/** Controllers and nodes take most of the time of a start. */
export const bareCluster = { masters: 3, nodes: 0, controllers: [], scheduler: false, store } as const;

/** Default: all workloads that can share a cluster. */
export function paced(names = together): readonly WorkloadOptions[] {
  return names.map((run) => ({ run, ...paces[run] }));
}
