/**
 * Reads from the store what the timeline chart of a run shows: which master holds each elected role, who holds each
 * Lease of the user, the status of workloads, and pods. `RunRecorder` watches them on real threads, and reads the
 * replicas directly in simulation.
 */

import { defer, filter, from, map, merge, mergeMap, type Observable, retry, startWith, switchMap } from 'rxjs';
import type { ClusterView } from '../../cluster/inspection.ts';
import { electionKeys } from '../../cluster/topology/names.ts';
import { nodeLeaseNamespace } from '../../control-plane/apiserver/access/node-authorizer.ts';
import type { KubernetesObject } from '../../kubernetes/api/kubernetes-object.ts';
import { textOf } from '../../store/client/store-client.ts';
import { prefixRange, singleKey } from '../../store/mvcc/key-range.ts';
import type { KeyValue } from '../../store/mvcc/key-value.ts';
import type { Keyspace } from '../../store/mvcc/keyspace.ts';
import { prefixOf } from '../checks/core/view.ts';

export type StoredFact =
  | { readonly type: 'holder'; readonly role: string; readonly master: string | null }
  | { readonly type: 'lease'; readonly title: string; readonly holders: readonly string[] }
  | { readonly type: 'workload'; readonly object: KubernetesObject; readonly isDeleted: boolean };

const workloads = ['deployments', 'statefulsets', 'daemonsets'];
const prefixes = workloads.map((resource) => prefixOf({ group: 'apps', resource }));
const podsPrefix = prefixOf({ group: '', resource: 'pods' });
const leasesPrefix = prefixOf({ group: 'coordination.k8s.io', resource: 'leases' });
/** The Leases of nodes are many, and no locks. */
const leaseRange = { ...prefixRange(leasesPrefix), except: [prefixRange(`${leasesPrefix}${nodeLeaseNamespace}/`)] };
/** The masters' own elections have the lanes of roles. */
const ownLease = /^kube-system\/(kube-controller-manager|kube-scheduler|apiserver-\w+)$/;
const roles = new Map<string, string>(Object.entries(electionKeys).map(([role, key]) => [key, role]));
const retryMs = 500;

/** Emits the current facts of a cluster on threads, and then each change. */
export function storedFacts$({ observer: { store, api } }: ClusterView, withPods: boolean): Observable<StoredFact> {
  const holders = [...roles.keys()].map(singleKey).map((key) =>
    defer(() => store.range(key)).pipe(
      switchMap(({ keyValues, revision }) =>
        store.watch(key, revision + 1).pipe(
          map(({ type, keyValue }) => factOf(keyValue, type === 'delete')),
          startWith(...keyValues.map((keyValue) => factOf(keyValue, false))),
        ),
      ),
    ),
  );
  const fieldSelector = `metadata.namespace!=${nodeLeaseNamespace}`;
  const objects$ = from(['leases', ...workloads, ...(withPods ? ['pods'] : [])]).pipe(
    mergeMap((resource) => api.watch(resource, { namespace: '', fieldSelector })),
    filter(({ type }) => type !== 'BOOKMARK'),
    map(({ type, object }) => objectFact(object, type === 'DELETED')),
  );
  return merge(...[...holders, objects$].map((facts$) => facts$.pipe(retry({ delay: retryMs }))));
}

/** Reads the facts from the replicas of a simulated cluster, which takes no message. */
export class FactReader {
  #revision = 0;
  #known = new Map<string, KeyValue>();
  readonly #prefixes: readonly string[];

  constructor(withPods: boolean) {
    this.#prefixes = withPods ? [...prefixes, podsPrefix] : prefixes;
  }

  /** Returns what has changed, if this replica is further than all before. */
  read(keyspace: Keyspace): readonly StoredFact[] {
    if (keyspace.revision <= this.#revision) return [];
    this.#revision = keyspace.revision;
    const former = this.#known;
    const ranges = [...[...roles.keys()].map(singleKey), ...this.#prefixes.map(prefixRange), leaseRange];
    const present: KeyValue[] = [];
    for (const range of ranges) keyspace.scan(range, keyspace.revision, (keyValue) => present.push(keyValue) > 0);
    this.#known = new Map(present.map((keyValue) => [keyValue.key, keyValue]));
    const gone = [...former.values()].filter(({ key }) => !this.#known.has(key));
    const changed = present.filter(({ key, modRevision }) => former.get(key)?.modRevision !== modRevision);
    return [...gone.map((each) => factOf(each, true)), ...changed.map((each) => factOf(each, false))];
  }
}

function factOf(keyValue: KeyValue, isDeleted: boolean): StoredFact {
  const role = roles.get(keyValue.key);
  if (role !== undefined) return { type: 'holder', role, master: isDeleted ? null : textOf(keyValue) };
  return objectFact(JSON.parse(textOf(keyValue)) as KubernetesObject, isDeleted);
}

function objectFact(object: KubernetesObject, isDeleted: boolean): StoredFact {
  if (object.kind !== 'Lease') return { type: 'workload', object, isDeleted };
  const name = `${object.metadata.namespace}/${object.metadata.name}`;
  const holder: string = isDeleted || ownLease.test(name) ? '' : (object.spec?.holderIdentity ?? '');
  return { type: 'lease', title: `Lease ${name.replace(/^default\//, '')}`, holders: holder === '' ? [] : [holder] };
}
