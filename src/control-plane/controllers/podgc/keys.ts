/**
 * The work queue keys of the pod garbage collector, and the pods that belong to each. `finished` stands for all
 * terminated pods, `unscheduled` for terminating pods without a node, and `node NAME` for the pods of a missing node.
 */
import { isBeingDeleted, nameOf } from '../../../kubernetes/api/object-meta.ts';
import type { Node } from '../../../kubernetes/kinds/node/strategy.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import { type CacheChange, type Caches, sidesOf } from '../controller.ts';
import { finishedPodsMax } from '../limits.ts';
import { isFinished } from '../pod-state.ts';
import type { PodGcObserved } from './reconcile.ts';

export interface PodGcKinds {
  readonly pods: Pod;
  readonly nodes: Node;
}

export function podGcKeys(change: CacheChange<PodGcKinds>, caches: Caches<PodGcKinds>): readonly string[] {
  if (change.cache === 'nodes') {
    return change.object === null ? sidesOf(change).map((node) => `node ${nameOf(node)}`) : [];
  }
  const [pod] = sidesOf(change);
  if (pod === undefined || change.object === null) return [];
  const keys: string[] = [];
  const node = pod.spec.nodeName ?? '';
  if (node === '' && isBeingDeleted(pod)) keys.push('unscheduled');
  if (node !== '' && caches.nodes.get(node) === undefined) keys.push(`node ${node}`);
  if (isFinished(pod) && caches.pods.count('finished', 'finished') > finishedPodsMax) keys.push('finished');
  return keys;
}

export function observePodGc(key: string, caches: Caches<PodGcKinds>): PodGcObserved | null {
  if (key === 'finished') {
    const pods = caches.pods.by('finished', 'finished');
    return pods.length > finishedPodsMax ? { type: 'finished', pods, excess: pods.length - finishedPodsMax } : null;
  }
  if (key === 'unscheduled') return { type: 'unscheduled', pods: caches.pods.by('node', '').filter(isBeingDeleted) };
  const node = key.slice('node '.length);
  const isPresent = caches.nodes.get(node) !== undefined;
  return { type: 'orphaned', node, isPresent, pods: isPresent ? [] : caches.pods.by('node', node) };
}
