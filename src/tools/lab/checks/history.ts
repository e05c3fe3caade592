/** The changes of the objects in a namespace and of those without one, in the order of the store. */

import type { KubeObject } from '../../../kubernetes/api/object-meta.ts';
import { memberOf } from '../../../runtime/actor/address.ts';
import type { FaultReport } from '../faults/report.ts';

export interface Entry {
  readonly revision: number;
  readonly atMs: number;
  readonly resource: string;
  /** Null for a deletion. */
  readonly object: KubeObject | null;
  readonly previous: KubeObject | null;
}

const followed =
  /^\/registry\/(?:[\w.]+\/)?(pods|replicasets|deployments|jobs|poddisruptionbudgets|nodes|persistentvolumes|volumeattachments)\/(?:(.+)\/)?[^/]+$/;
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
  readonly entries: Entry[] = [];
  readonly #namespace: string;
  readonly #objects = new Map<string, KubeObject>();

  constructor(namespace: string) {
    this.#namespace = namespace;
  }

  add({ key, value, revision }: { key: string; value: string | null; revision: number }, atMs: number): void {
    const [, resource, namespace = this.#namespace] = followed.exec(key) ?? [];
    if (resource === undefined || namespace !== this.#namespace) return;
    const object = value === null ? null : (JSON.parse(value) as KubeObject);
    this.entries.push({ revision, atMs, resource, object, previous: this.#objects.get(key) ?? null });
    if (object === null) this.#objects.delete(key);
    else this.#objects.set(key, object);
  }

  of(resource: string): readonly Entry[] {
    return this.entries.filter((entry) => entry.resource === resource);
  }
}

/** Returns the nodes whose containers no fault has ended. A kubelet that dies leaves them running. */
export function unbrokenNodes(nodes: readonly string[], faults: FaultReport['faults'] | null): ReadonlySet<string> {
  const killed = new Set(
    faults?.flatMap(({ fault, targets }) => (fault === 'kill' || fault === 'failingDisk' ? targets : [])),
  );
  return new Set(faults === null ? [] : nodes.filter((node) => !killed.has(node) && !killed.has(`${node}/runtime`)));
}

/** Returns the nodes whose pods the faults must not have disturbed. `faults` is null if they are unknown. */
export function untouchedNodes(nodes: readonly string[], faults: FaultReport['faults'] | null): ReadonlySet<string> {
  if (faults === null || !faults.every(({ fault }) => harmless.has(fault))) return new Set();
  const touched = new Set(faults.flatMap(({ targets }) => targets.map(memberOf)));
  return new Set(touched.has('program') ? [] : nodes.filter((node) => !touched.has(node)));
}
