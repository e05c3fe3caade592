/**
 * Monitors nodes: assigns each a range of pod addresses, checks its Lease and heartbeat, marks and taints it when they
 * stop, and evicts pods that do not tolerate that. Keys are nodes. Models kubernetes
 * pkg/controller/{nodelifecycle,tainteviction} and nodeipam.
 */
import type { IndexFunction } from '../../../kubernetes/api/object-index.ts';
import { nameOf, objectKey } from '../../../kubernetes/api/object-meta.ts';
import type { Lease } from '../../../kubernetes/kinds/lease/strategy.ts';
import type { Node } from '../../../kubernetes/kinds/node/strategy.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import { type CacheChange, type Caches, type Controller, sidesOf } from '../controller.ts';
import { nodeWorkers } from '../limits.ts';
import { leaseResource, nodeResource, podResource } from '../resources.ts';
import { leaseNamespace } from './live-lease-read.ts';
import { NodeMemory } from './memory.ts';
import { rangeIndex } from './pod-range.ts';
import { type NodeObserved, type NodeTiming, nodeReads, reconcileNode } from './reconcile.ts';
import { noExecuteTaints } from './taints.ts';

export interface NodeKinds {
  readonly nodes: Node;
  readonly leases: Lease;
  readonly pods: Pod;
}

const byNode: IndexFunction<Pod> = ({ spec }) =>
  spec.nodeName === undefined || spec.nodeName === '' ? [] : [spec.nodeName];

const byRange: IndexFunction<Node> = ({ spec }) => (spec.podCIDR === undefined ? [] : [spec.podCIDR]);

export function nodeLifecycleController(timing: NodeTiming): Controller<NodeKinds, NodeObserved, NodeMemory> {
  return {
    name: 'node-controller',
    workers: nodeWorkers,
    watches: {
      nodes: { resource: nodeResource, output: 'object', indexes: { [rangeIndex]: byRange } },
      leases: { resource: leaseResource, output: 'object', indexes: {}, namespace: leaseNamespace },
      pods: { resource: podResource, output: 'object', indexes: { node: byNode } },
    },
    remember: () => new NodeMemory(),
    keys: nodeKeys,
    observe: observeNode,
    reads: (observed, moment) => nodeReads(observed, moment, timing),
    reconcile: (observed, context) => reconcileNode(observed, context, timing),
  };
}

/** A renewed Lease causes no reconcile. Leases are read when a node is reconciled, once in each monitor period. */
function nodeKeys(change: CacheChange<NodeKinds>, caches: Caches<NodeKinds>): readonly string[] {
  if (change.cache === 'nodes') return sidesOf(change).slice(0, 1).map(objectKey);
  if (change.cache === 'leases') return change.old === null && change.object !== null ? [nameOf(change.object)] : [];
  const [pod] = sidesOf(change);
  const name = pod?.spec.nodeName ?? '';
  const node = caches.nodes.get(name);
  return node !== undefined && noExecuteTaints(node).length > 0 ? [name] : [];
}

function observeNode(key: string, caches: Caches<NodeKinds>): NodeObserved | null {
  const node = caches.nodes.get(key);
  if (node === undefined) return null;
  return {
    node,
    leaseOf: (name) => caches.leases.get(`${leaseNamespace}/${name}`),
    pods: () => caches.pods.by('node', key),
    nodes: caches.nodes,
  };
}
