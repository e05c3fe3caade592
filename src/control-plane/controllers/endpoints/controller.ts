/**
 * Keeps the legacy Endpoints object of each Service, for clients that do not use EndpointSlices. One object holds all
 * addresses, up to a limit.
 * Models kubernetes pkg/controller/endpoint/endpoints_controller.go.
 */

import { objectKey } from '../../../kubernetes/api/object-meta.ts';
import { type CacheChange, type Caches, type Controller, sidesOf } from '../controller.ts';
import { serviceIndexes, servicesOf } from '../endpointslice/keys.ts';
import { byLabels, labelIndex } from '../label-index.ts';
import { endpointsResource, podResource, serviceResource } from '../resources.ts';
import { type EndpointsKinds, type EndpointsObserved, observeEndpoints, reconcileEndpoints } from './reconcile.ts';

export const endpointsController: Controller<EndpointsKinds, EndpointsObserved> = {
  name: 'endpoint-controller',
  watches: {
    services: { resource: serviceResource, output: 'object', indexes: serviceIndexes },
    pods: { resource: podResource, output: 'object', indexes: { [labelIndex]: byLabels } },
    endpoints: { resource: endpointsResource, output: 'object', indexes: {} },
  },
  remember: () => null,
  keys: endpointsKeys,
  observe: observeEndpoints,
  reconcile: reconcileEndpoints,
};

function endpointsKeys(change: CacheChange<EndpointsKinds>, caches: Caches<EndpointsKinds>): readonly string[] {
  if (change.cache === 'pods') return servicesOf(change, caches.services);
  return sidesOf(change).slice(0, 1).map(objectKey);
}
