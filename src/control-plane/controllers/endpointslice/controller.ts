/** Keeps the EndpointSlices of each Service, which list the addresses of its pods. Keys are Services. */

import { byLabel } from '../../../kubernetes/api/object-index.ts';
import { findCondition } from '../../../kubernetes/kinds/condition.ts';
import { serviceNameLabel } from '../../../kubernetes/kinds/endpointslice/labels.ts';
import type { Node } from '../../../kubernetes/kinds/node/strategy.ts';
import type { Controller } from '../controller.ts';
import { byLabels, labelIndex } from '../label-index.ts';
import { endpointSliceResource, nodeResource, podResource, serviceResource } from '../resources.ts';
import { type SliceKinds, serviceIndexes, sliceKeys } from './keys.ts';
import { observeSlices, reconcileSlices, type SliceObserved } from './reconcile.ts';

/** Returns the part of a node that matters here: its zone, CPU and readiness. */
function trimmedNode({ apiVersion, kind, metadata, status }: Node): Node {
  const ready = findCondition(status?.conditions, 'Ready');
  const { allocatable } = status ?? {};
  return {
    apiVersion,
    kind,
    metadata,
    spec: {},
    status: {
      ...(allocatable === undefined ? {} : { allocatable }),
      ...(ready === undefined ? {} : { conditions: [ready] }),
    },
  };
}

export const endpointSliceController: Controller<SliceKinds, SliceObserved> = {
  name: 'endpointslice-controller',
  watches: {
    services: { resource: serviceResource, output: 'object', indexes: serviceIndexes },
    pods: { resource: podResource, output: 'object', indexes: { [labelIndex]: byLabels } },
    nodes: { resource: nodeResource, output: 'object', indexes: {}, keep: trimmedNode },
    slices: { resource: endpointSliceResource, output: 'object', indexes: { service: byLabel(serviceNameLabel) } },
  },
  remember: () => null,
  keys: sliceKeys,
  observe: observeSlices,
  reconcile: reconcileSlices,
};
