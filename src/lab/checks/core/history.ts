/** The changes of the objects in a namespace and of those without one, in the order of the store. */

import type { FaultReport } from '../../../cluster/faults/core/report.ts';
import type { KubeObject } from '../../../kubernetes/api/object-meta.ts';
import { controllerOf, uidOf } from '../../../kubernetes/api/object-meta.ts';
import { memberOf } from '../../../runtime/actor/address.ts';

export interface Entry {
  readonly atMs: number;
  readonly resource: string;
  /** Null for a deletion. */
  readonly object: KubeObject | null;
  readonly previous: KubeObject | null;
  /** Has the current state of the other objects. */
  readonly history: History;
}

/** Some changes are wrong only on a node that the faults have spared. That is known when the run has ended. */
export type Violation =
  | string
  | {
      readonly text: string;
      readonly node: string;
      readonly ifNodeIs: 'untouched' | 'unbroken' | 'timed' | 'punctual';
    };

/** Takes each change, and remembers what it needs. */
export type HistoryCheck = (entry: Entry) => Violation | null;

const followed =
  /^\/registry\/(?:[\w.]+\/)?(pods|replicasets|deployments|statefulsets|daemonsets|services|endpointslices|persistentvolumeclaims|leases|jobs|poddisruptionbudgets|nodes|persistentvolumes|volumeattachments)\/(?:(.+)\/)?([^/]+)$/;
/** These faults leave a node that has none of its own a way to report, or stop the controllers that would miss it. */
const harmless: ReadonlySet<string> = new Set([
  'kill',
  'pause',
  'isolate',
  'partition',
  'delay',
  'duplicate',
  'reorder',
  'compact',
]);

export class History {
  readonly #scope: string;
  readonly #objects = new Map<string, KubeObject>();

  /** `scope` is a namespace with a slash, and may go on with the beginning of the names. */
  constructor(scope: string) {
    this.#scope = scope;
  }

  /** Returns null for a change of another object. */
  add({ key, value }: { readonly key: string; readonly value: string | null }, atMs: number): Entry | null {
    const [, resource, namespace, name] = followed.exec(key) ?? [];
    const scope = resource === 'leases' ? 'kube-node-lease/' : this.#scope;
    if (resource === undefined || (namespace && !`${namespace}/${name}`.startsWith(scope))) return null;
    const id = `${resource} ${name}`;
    const object = value === null ? null : (JSON.parse(value) as KubeObject);
    const previous = this.#objects.get(id) ?? null;
    if (object === null) this.#objects.delete(id);
    else this.#objects.set(id, object);
    return { atMs, resource, object, previous, history: this };
  }

  get<T extends KubeObject>(resource: string, name: string): T | undefined {
    return this.#objects.get(`${resource} ${name}`) as T | undefined;
  }

  /** Returns the controller of an object, if it still exists and is of this resource. */
  ownerOf<T extends KubeObject>(object: KubeObject, resource: string): T | undefined {
    const { name = '', uid } = controllerOf(object) ?? {};
    const owner = this.get<T>(resource, name);
    return owner?.metadata.uid === uid ? owner : undefined;
  }
}

/** The values of the last seconds. A controller or a scheduler may act on any of them, because its cache lags. */
export class Recent<Value> {
  readonly #values: { readonly atMs: number; readonly value: Value }[] = [];
  readonly #staleMs: number;

  /** By default, a cache lags until the elected time of its owner runs out. */
  constructor(staleMs = 3_000) {
    this.#staleMs = staleMs;
  }

  add(atMs: number, value: Value): this {
    this.#values.push({ atMs, value });
    return this;
  }

  /** Times must not go back. The value before the first one of the window still stood when the window began. */
  at(atMs: number): readonly Value[] {
    while ((this.#values[1]?.atMs ?? atMs) < atMs - this.#staleMs) this.#values.shift();
    return this.#values.map(({ value }) => value);
  }
}

/** Counts pods by groups. */
export class PodCensus {
  readonly #groups = new Map<string, string>();

  /** Returns the size of the group if the pod has just been created in it, or else 0. A pod can change its group. */
  take(group: string, pod: KubeObject, { object, previous }: Entry, counts: boolean): number {
    if (object === null || !counts) this.#groups.delete(uidOf(pod));
    else this.#groups.set(uidOf(pod), group);
    return previous === null && counts ? [...this.#groups.values()].filter((each) => each === group).length : 0;
  }
}

/** Returns the nodes whose containers no fault has ended. A kubelet that dies leaves them running. */
export function unbrokenNodes(nodes: readonly string[], problems: FaultReport['faults'] | null): ReadonlySet<string> {
  const killed = new Set(
    problems?.flatMap(({ fault, targets }) => (fault === 'kill' || fault === 'failingDisk' ? targets : [])),
  );
  return new Set(problems === null ? [] : nodes.filter((node) => !killed.has(node) && !killed.has(`${node}/runtime`)));
}

/** Returns the nodes whose pods the faults must not have disturbed. `problems` is null if they are unknown. */
export function untouchedNodes(nodes: readonly string[], problems: FaultReport['faults'] | null): ReadonlySet<string> {
  if (problems === null || !problems.every(({ fault }) => harmless.has(fault))) return new Set();
  const touched = new Set(problems.flatMap(({ targets }) => targets.map(memberOf)));
  return new Set(touched.has('program') ? [] : nodes.filter((node) => !touched.has(node)));
}

/**
 * Returns the unbroken nodes if no fault can have held back a write of a kubelet. As in Kubernetes, a late status
 * replaces a newer one.
 */
export function punctualNodes(nodes: readonly string[], problems: FaultReport['faults'] | null): ReadonlySet<string> {
  const holdsNoWrite = ({ fault, targets }: FaultReport['faults'][number]): boolean => {
    if (['refuseWrites', 'delayWatches', 'compact', 'deletePods'].includes(fault)) return true;
    const bystanders = fault === 'kill' ? /^node-|\/(controllers|scheduler|apiserver)$/ : /^node-/;
    return ['kill', 'pause', 'isolate'].includes(fault) && targets.every((target) => bystanders.test(target));
  };
  return unbrokenNodes(problems?.every(holdsNoWrite) ? nodes : [], problems);
}
