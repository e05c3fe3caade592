/**
 * Maps cache changes to the work queue keys of the DaemonSet controller. A change concerns the DaemonSet itself, the
 * owner of a pod or ControllerRevision, or the DaemonSets that could adopt it. A node change that affects scheduling
 * concerns all DaemonSets.
 */
import { equalSemantic } from '../../../kubernetes/api/json/json.ts';
import { labelsOf, objectKey } from '../../../kubernetes/api/object-meta.ts';
import { compileLabelSelector, type LabelSelector } from '../../../kubernetes/api/selectors/label-selector.ts';
import type { ControllerRevision } from '../../../kubernetes/kinds/controllerrevision/strategy.ts';
import type { DaemonSet } from '../../../kubernetes/kinds/daemonset/strategy.ts';
import type { Node } from '../../../kubernetes/kinds/node/strategy.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import { type CacheChange, type Caches, sidesOf } from '../controller.ts';
import { ownerKeys } from '../owner-keys.ts';

export interface DaemonSetKinds {
  readonly daemonSets: DaemonSet;
  readonly pods: Pod;
  readonly revisions: ControllerRevision;
  readonly nodes: Node;
}

export function daemonSetKeys(change: CacheChange<DaemonSetKinds>, caches: Caches<DaemonSetKinds>): readonly string[] {
  if (change.cache === 'daemonSets') return sidesOf(change).slice(0, 1).map(objectKey);
  if (change.cache === 'nodes') {
    if (isSameForScheduling(change.old, change.object)) return [];
    return [...caches.daemonSets.values()].map(objectKey);
  }
  return ownerKeys(change, 'DaemonSet', caches.daemonSets, selectorOf);
}

/** Tells whether a change of a node, such as a heartbeat, has no effect on where pods may run. */
function isSameForScheduling(old: Node | null, node: Node | null): boolean {
  if (old === null || node === null) return false;
  const { taints: oldTaints, unschedulable: wasUnschedulable } = old.spec ?? {};
  const { taints, unschedulable } = node.spec ?? {};
  return (
    equalSemantic(labelsOf(old), labelsOf(node)) &&
    equalSemantic(oldTaints, taints) &&
    wasUnschedulable === unschedulable
  );
}

function selectorOf({ spec }: DaemonSet): LabelSelector {
  return compileLabelSelector(spec.selector);
}
