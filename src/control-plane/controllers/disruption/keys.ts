/**
 * Finds the PodDisruptionBudgets that a change concerns: the budget itself, and those that select a pod before or after
 * its change.
 */

import { labelsOf, objectKey } from '../../../kubernetes/api/object-meta.ts';
import { compileLabelSelector, matchesLabels } from '../../../kubernetes/api/selectors/label-selector.ts';
import type { CustomResourceDefinition } from '../../../kubernetes/kinds/customresourcedefinition/types.ts';
import type { Deployment } from '../../../kubernetes/kinds/deployment/strategy.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { PodDisruptionBudget } from '../../../kubernetes/kinds/poddisruptionbudget/strategy.ts';
import type { ReplicaSet } from '../../../kubernetes/kinds/replicaset/strategy.ts';
import type { ReplicationController } from '../../../kubernetes/kinds/replicationcontroller/strategy.ts';
import type { StatefulSet } from '../../../kubernetes/kinds/statefulset/strategy.ts';
import { type CacheChange, type Caches, sidesOf } from '../controller.ts';
import { maySelect } from '../label-index.ts';

export interface DisruptionKinds {
  readonly budgets: PodDisruptionBudget;
  readonly pods: Pod;
  readonly replicaSets: ReplicaSet;
  readonly deployments: Deployment;
  readonly statefulSets: StatefulSet;
  readonly replicationControllers: ReplicationController;
  readonly definitions: CustomResourceDefinition;
}

export function disruptionKeys(
  change: CacheChange<DisruptionKinds>,
  { budgets }: Caches<DisruptionKinds>,
): readonly string[] {
  if (change.cache === 'budgets') return change.object === null ? [] : [objectKey(change.object)];
  // Changes of an owner's replicas become visible when its pods are created or deleted.
  if (change.cache !== 'pods') return [];
  const keys = new Set<string>();
  for (const pod of sidesOf(change)) {
    for (const budget of maySelect(budgets, pod)) {
      if (matchesLabels(compileLabelSelector(budget.spec.selector), labelsOf(pod))) keys.add(objectKey(budget));
    }
  }
  return [...keys];
}
