/** The option `kubernetes: false`: a cluster of store replicas, for spawned actors, locks and elections. */
import { usualMaster } from './core/control-plane.ts';
import type { ClusterOptions } from './options.ts';
import { ClusterOptionsError } from './options-error.ts';

/** The options that mean the same without Kubernetes. */
const storeOptions: ReadonlySet<string> = new Set<keyof ClusterOptions>([
  'kubernetes',
  'masters',
  'learners',
  'threadsPerMaster',
  'mastersPerThread',
  'name',
  'profile',
  'timing',
  'preVote',
  'checkQuorum',
  'readMode',
  'dataDirectory',
  'cutDamagedLog',
  'bugs',
  'seed',
  'store',
  'serveEtcd',
  'simulated',
  'log',
  'progress',
]);

/** Returns the options that start the store alone. Throws ClusterOptionsError for one that asks for more. */
export function storeOnly(given: ClusterOptions): ClusterOptions {
  const isOff = (value: unknown): boolean =>
    value === 0 || value === false || (Array.isArray(value) && value.length === 0);
  const [name] = Object.entries(given).find(([each, value]) => !storeOptions.has(each) && !isOff(value)) ?? [];
  if (name !== undefined)
    throw new ClusterOptionsError(`${name} needs Kubernetes, but kubernetes is false: omit one of the two options`);
  const { masters = 1, mastersPerThread = 1 } = given;
  return {
    // The thread of a store alone loads the least code.
    ...(mastersPerThread === 1 && { threadsPerMaster: 3 }),
    ...given,
    controlPlane: [{ count: masters, ...usualMaster(false) }],
    nodes: 0,
    controllers: [],
    scheduler: false,
  };
}

/** Returns the text of the error for a call that such a cluster cannot serve. */
export function needsKubernetes(call: string): string {
  return `${call} needs Kubernetes, but the cluster was started with kubernetes: false. Start it without that option`;
}

export function assertKubernetes({ kubernetes }: { readonly kubernetes: boolean }, call: string): void {
  if (!kubernetes) throw new ClusterOptionsError(needsKubernetes(call));
}
