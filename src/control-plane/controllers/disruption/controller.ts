/** Computes how many pods of an application may be evicted now. Keys are disruption budgets. */

import { byUid } from '../../../kubernetes/api/object-index.ts';
import type { Controller } from '../controller.ts';
import { byLabels, bySelector, labelIndex, selectorIndex } from '../label-index.ts';
import {
  deploymentResource,
  podDisruptionBudgetResource,
  podResource,
  replicaSetResource,
  replicationControllerResource,
  statefulSetResource,
} from '../resources.ts';
import { definitionWatch } from '../served-resources.ts';
import { type DisruptionKinds, disruptionKeys } from './keys.ts';
import { type DisruptionObserved, observeDisruption } from './observe.ts';
import { disruptionReads, reconcileDisruption } from './reconcile.ts';

const owners = { output: 'object', indexes: { uid: byUid } } as const;
const byMatchLabels = bySelector<DisruptionKinds['budgets']>(({ spec }) => spec.selector?.matchLabels);

export const disruptionController: Controller<DisruptionKinds, DisruptionObserved> = {
  name: 'disruption-controller',
  watches: {
    budgets: { resource: podDisruptionBudgetResource, output: 'object', indexes: { [selectorIndex]: byMatchLabels } },
    pods: { resource: podResource, output: 'object', indexes: { [labelIndex]: byLabels }, neededBy: 'budgets' },
    replicaSets: { resource: replicaSetResource, ...owners },
    deployments: { resource: deploymentResource, ...owners },
    statefulSets: { resource: statefulSetResource, ...owners },
    replicationControllers: { resource: replicationControllerResource, ...owners },
    definitions: definitionWatch({}),
  },
  remember: () => null,
  keys: disruptionKeys,
  observe: observeDisruption,
  reads: disruptionReads,
  reconcile: reconcileDisruption,
};
