/**
 * Reconciles ReplicationControllers in the same way as ReplicaSets.
 * Models kubernetes pkg/controller/replication/replication_controller.go.
 */

import type { StringMap } from '../../../kubernetes/api/object-meta.ts';
import { labelSelectorOfMap } from '../../../kubernetes/api/selectors/label-selector.ts';
import { replicasController } from '../replicaset/controller.ts';
import { replicationControllerResource } from '../resources.ts';

const controller = replicasController({
  name: 'replicationcontroller-controller',
  kind: 'ReplicationController',
  resource: replicationControllerResource,
  selectorOf: ({ spec }) => labelSelectorOfMap((spec.selector ?? {}) as StringMap),
  countsTerminating: false,
});

/** Few clusters have ReplicationControllers, so pods are watched only once one exists (in the cache `replicaSets`). */
export const replicationControllerController: typeof controller = {
  ...controller,
  watches: { ...controller.watches, pods: { ...controller.watches.pods, neededBy: 'replicaSets' } },
};
