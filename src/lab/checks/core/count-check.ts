/**
 * Checks that the replica counts in the status of a workload never exceed the number of pods that it has really had. A
 * controller counts the dependents in its cache, so each count must have been true at some time. This is one of the
 * checks in `universal-checks.ts`, which see every committed change.
 */

import {
  controllerOf,
  type KubeObject,
  labelsOf,
  nameOf,
  namespaceOf,
  type StringMap,
  uidOf,
} from '../../../kubernetes/api/object-meta.ts';
import { compileLabelSelector, matchesLabels } from '../../../kubernetes/api/selectors/label-selector.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { ReplicaSet } from '../../../kubernetes/kinds/replicaset/strategy.ts';
import { addTo } from '../../common/core/collections.ts';
import { isActive, isReady } from './cluster-state.ts';
import type { HistoryCheck } from './history.ts';

type Tally = Record<'all' | 'ready', number>;

/** The fields of a status that count all dependents or the ready ones. */
const counted: Readonly<Record<string, Readonly<Record<string, keyof Tally>>>> = {
  replicasets: { replicas: 'all', readyReplicas: 'ready' },
  deployments: { replicas: 'all', readyReplicas: 'ready' },
  statefulsets: { replicas: 'all', readyReplicas: 'ready' },
  daemonsets: { currentNumberScheduled: 'all', numberMisscheduled: 'all', numberReady: 'ready' },
  jobs: { ready: 'ready' },
};

export function checkCounts(): HistoryCheck<string> {
  const owners = new Map<string, { readonly now: Tally; readonly peak: Tally }>();
  const talliesOf = (uid: string) => {
    const tallies = owners.get(uid) ?? { now: { all: 0, ready: 0 }, peak: { all: 0, ready: 0 } };
    owners.set(uid, tallies);
    return tallies;
  };
  /** The labels of each state without a controller, by resource and namespace. */
  const orphans = new Map<string, StringMap[]>();
  const add = (resource: string, dependent: KubeObject | null, sign: 1 | -1): void => {
    if (dependent === null) return;
    const owner = controllerOf(dependent);
    if (owner === undefined && sign === 1) addTo(orphans, `${resource} ${namespaceOf(dependent)}`, labelsOf(dependent));
    if (owner === undefined) return;
    const { now, peak } = talliesOf(owner.uid);
    const weights = resource === 'pods' ? weightsOfPod(dependent as Pod, owner.kind) : weightsOfSet(dependent);
    for (const name of ['all', 'ready'] as const) {
      now[name] += sign * weights[name];
      peak[name] = Math.max(peak[name], now[name]);
    }
  };
  return ({ resource, object, previous }) => {
    if (resource === 'pods' || resource === 'replicasets') {
      add(resource, previous, -1);
      add(resource, object, 1);
    }
    const fields = counted[resource];
    if (fields === undefined || object === null) return null;
    const { status = {} } = object as { readonly status?: Readonly<Record<string, number>> };
    const { peak } = talliesOf(uidOf(object));
    const [field, name] = Object.entries(fields).find(([each, its]) => (status[each] ?? 0) > peak[its]) ?? [];
    if (field === undefined || name === undefined) return null;
    // A controller also counts the orphans that it is adopting, even if another one wins them.
    const selector = compileLabelSelector((object as ReplicaSet).spec.selector);
    const adoptable = orphans.get(`${resource === 'deployments' ? 'replicasets' : 'pods'} ${namespaceOf(object)}`);
    if (adoptable?.some((labels) => matchesLabels(selector, labels))) return null;
    return `${nameOf(object)} has ${field} ${status[field]} in its status, but never had more than ${peak[name]}`;
  };
}

/** ReplicaSets do not count pods that are terminating or have terminated. */
function weightsOfPod(pod: Pod, ownerKind: string): Tally {
  const all = Number(ownerKind !== 'ReplicaSet' || isActive(pod));
  return { all, ready: isReady(pod) ? all : 0 };
}

function weightsOfSet(set: KubeObject): Tally {
  const { replicas = 0, readyReplicas = 0 } = (set as ReplicaSet).status ?? {};
  return { all: replicas, ready: readyReplicas };
}
