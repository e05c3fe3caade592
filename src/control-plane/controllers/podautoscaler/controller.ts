/**
 * Sets the number of replicas of a scalable object by the resources that its pods use, or by other metrics. Keys are
 * HorizontalPodAutoscalers, each reconciled again after the sync period. The scale of the target and the metrics are
 * requested from the API each time.
 * Models kubernetes pkg/controller/podautoscaler/horizontal.go.
 */

import { equalJson } from '../../../kubernetes/api/json/json.ts';
import { byNamespace } from '../../../kubernetes/api/object-index.ts';
import { objectKey } from '../../../kubernetes/api/object-meta.ts';
import { builtInRegistry } from '../../../kubernetes/kinds/registry.ts';
import type { CacheChange, Controller } from '../controller.ts';
import { byLabels, labelIndex } from '../label-index.ts';
import { keepMeasured } from '../measured-pod.ts';
import { horizontalPodAutoscalerResource, podResource } from '../resources.ts';
import { definitionWatch } from '../served-resources.ts';
import { AutoscalerMemory } from './memory.ts';
import { type AutoscalerKinds, type AutoscalerObserved, autoscalerReads, observeAutoscaler } from './observe.ts';
import { type AutoscalerTiming, reconcileAutoscaler } from './reconcile.ts';

export function podAutoscalerController(
  timing: AutoscalerTiming,
): Controller<AutoscalerKinds, AutoscalerObserved, AutoscalerMemory> {
  const registry = builtInRegistry();
  return {
    name: 'horizontal-pod-autoscaler',
    watches: {
      autoscalers: { resource: horizontalPodAutoscalerResource, output: 'object', indexes: { namespace: byNamespace } },
      pods: {
        resource: podResource,
        output: 'object',
        indexes: { [labelIndex]: byLabels },
        keep: keepMeasured,
        neededBy: 'autoscalers',
      },
      definitions: definitionWatch({}),
    },
    remember: () => new AutoscalerMemory(),
    keys: autoscalerKeys,
    observe: (key, caches) => observeAutoscaler(key, caches, registry),
    reads: autoscalerReads,
    reconcile: (observed, context) => reconcileAutoscaler(observed, context, timing),
  };
}

/** Only changes of an autoscaler's spec cause a reconcile. Pods and metrics are checked after the sync period. */
function autoscalerKeys({ cache, old, object }: CacheChange<AutoscalerKinds>): readonly string[] {
  if (cache !== 'autoscalers' || object === null) return [];
  const isSame = old !== null && equalJson(old.spec, object.spec);
  return isSame ? [] : [objectKey(object)];
}
