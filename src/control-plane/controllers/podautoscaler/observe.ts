/**
 * Collects what the reconcile of one HorizontalPodAutoscaler needs: its pods from the caches, and the API requests for
 * its target's scale and its metrics, which the controller actor sends before the reconcile.
 */

import { apiVersionOf, type GroupVersionResource, parseApiVersion } from '../../../kubernetes/api/group-version.ts';
import { namespaceOf, uidOf } from '../../../kubernetes/api/object-meta.ts';
import type { LabelSelector } from '../../../kubernetes/api/selectors/label-selector.ts';
import { compileLabelSelector, formatLabelSelector } from '../../../kubernetes/api/selectors/label-selector.ts';
import type { RequestSubject } from '../../../kubernetes/client/api-client.ts';
import type { CustomResourceDefinition } from '../../../kubernetes/kinds/customresourcedefinition/types.ts';
import type {
  CrossVersionObjectReference,
  HorizontalPodAutoscaler,
  MetricIdentifier,
  MetricSpec,
} from '../../../kubernetes/kinds/horizontalpodautoscaler/types.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { KindRegistry } from '../../../kubernetes/kinds/registry.ts';
import type { Cache, Caches } from '../controller.ts';
import { selectedBy } from '../label-index.ts';

export interface AutoscalerKinds {
  readonly autoscalers: HorizontalPodAutoscaler;
  readonly pods: Pod;
  readonly definitions: CustomResourceDefinition;
}

/** The purpose of a request; `index` is that of the metric in the autoscaler's spec. */
type Purpose =
  { readonly type: 'scale' } | { readonly type: 'podMetrics' } | { readonly type: 'metric'; readonly index: number };

interface Query {
  readonly purpose: Purpose;
  readonly subject: RequestSubject;
}

export interface AutoscalerObserved {
  readonly autoscaler: HorizontalPodAutoscaler;
  /** Returns the pods of the namespace that match a selector. */
  readonly podsOf: (selector: LabelSelector) => readonly Pod[];
  /** The resource of the target; an error message if there is no such resource. */
  readonly target: GroupVersionResource | string;
  readonly requests: readonly Query[];
  /** The other autoscalers of the namespace, by uid. */
  readonly others: readonly string[];
  readonly autoscalers: Cache<HorizontalPodAutoscaler>;
}

type FindResource = (reference: CrossVersionObjectReference) => GroupVersionResource | string;

const metricsResource: GroupVersionResource = { group: 'metrics.k8s.io', version: 'v1beta1', resource: 'pods' };

const customGroup = { group: 'custom.metrics.k8s.io', version: 'v1beta2' };

const externalGroup = { group: 'external.metrics.k8s.io', version: 'v1beta1' };

export function observeAutoscaler(
  key: string,
  caches: Caches<AutoscalerKinds>,
  registry: KindRegistry,
): AutoscalerObserved | null {
  const resourceOfKind: FindResource = (reference) => resourceOf(reference, caches.definitions, registry);
  const autoscaler = caches.autoscalers.get(key);
  if (autoscaler === undefined) return null;
  const namespace = namespaceOf(autoscaler);
  const target = resourceOfKind(autoscaler.spec.scaleTargetRef);
  const others = caches.autoscalers
    .by('namespace', namespace)
    .map(uidOf)
    .filter((uid) => uid !== uidOf(autoscaler));
  return {
    autoscaler,
    podsOf: (selector) => selectedBy(caches.pods, namespace, selector),
    target,
    requests: typeof target === 'string' ? [] : requestsOf(autoscaler, target, resourceOfKind),
    others,
    autoscalers: caches.autoscalers,
  };
}

export function autoscalerReads({ requests }: AutoscalerObserved): readonly RequestSubject[] {
  return requests.map(({ subject }) => subject);
}

/** Returns the resource of a built-in or custom kind; an error message if there is none. */
function resourceOf(
  { apiVersion = '', kind }: CrossVersionObjectReference,
  definitions: Cache<CustomResourceDefinition>,
  registry: KindRegistry,
): GroupVersionResource | string {
  const groupVersion = parseApiVersion(apiVersion);
  if (groupVersion === undefined) return `invalid API version in scale target reference: ${apiVersion}`;
  const known = registry.kind({ ...groupVersion, kind });
  if (known !== undefined) return { ...groupVersion, resource: known.resource };
  for (const { spec } of definitions.values()) {
    const isServed = spec.versions.some(({ name, served }) => served && name === groupVersion.version);
    if (spec.group === groupVersion.group && spec.names.kind === kind && isServed) {
      return { ...groupVersion, resource: spec.names.plural };
    }
  }
  const label = `${kind}" in version "${apiVersionOf(groupVersion)}`;
  return `unable to determine resource for scale target reference: no matches for kind "${label}"`;
}

function requestsOf(
  autoscaler: HorizontalPodAutoscaler,
  target: GroupVersionResource,
  resourceOfKind: FindResource,
): readonly Query[] {
  const namespace = namespaceOf(autoscaler);
  const { scaleTargetRef, metrics = [] } = autoscaler.spec;
  const location = { namespace, name: scaleTargetRef.name };
  const requests: Query[] = [
    { purpose: { type: 'scale' }, subject: { verb: 'get', resource: target, subresource: 'scale', ...location } },
  ];
  if (metrics.some(({ type }) => type === 'Resource' || type === 'ContainerResource')) {
    const subject: RequestSubject = { verb: 'list', resource: metricsResource, namespace };
    requests.push({ purpose: { type: 'podMetrics' }, subject });
  }
  for (const [index, metric] of metrics.entries()) {
    const subject = metricSubject(metric, namespace, resourceOfKind);
    if (subject !== null) requests.push({ purpose: { type: 'metric', index }, subject });
  }
  return requests;
}

function metricSubject(metric: MetricSpec, namespace: string, resourceOfKind: FindResource): RequestSubject | null {
  if (metric.pods !== undefined) return customSubject('pods', '*', metric.pods.metric, namespace);
  if (metric.object !== undefined) {
    const { describedObject, metric: identifier } = metric.object;
    const described = resourceOfKind(describedObject);
    if (typeof described === 'string') return null;
    const { group, resource } = described;
    return customSubject(group === '' ? resource : `${resource}.${group}`, describedObject.name, identifier, namespace);
  }
  if (metric.external === undefined) return null;
  const { name, selector } = metric.external.metric;
  const parameters: Record<string, string> =
    selector === undefined ? {} : { labelSelector: formatLabelSelector(compileLabelSelector(selector)) };
  return { verb: 'list', resource: { ...externalGroup, resource: name }, namespace, parameters };
}

function customSubject(
  resource: string,
  name: string,
  { name: subresource, selector }: MetricIdentifier,
  namespace: string,
): RequestSubject {
  const parameters: Record<string, string> =
    selector === undefined ? {} : { metricLabelSelector: formatLabelSelector(compileLabelSelector(selector)) };
  return { verb: 'get', resource: { ...customGroup, resource }, subresource, name, namespace, parameters };
}
