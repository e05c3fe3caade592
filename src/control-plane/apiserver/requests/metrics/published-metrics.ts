/**
 * Serves custom.metrics.k8s.io/v1beta2 and external.metrics.k8s.io/v1beta1 with the values that users publish. The
 * values are read from the store. Deviates: discovery does not list the names of metrics, because they appear and
 * disappear with their values; see docs/reference/differences.md. Models custom-metrics-apiserver pkg/registry.
 */

import { utf8Text } from '../../../../base/bytes.ts';
import { type LabelSelector, matchesLabels } from '../../../../kubernetes/api/selectors/label-selector.ts';
import { parseLabelSelector } from '../../../../kubernetes/api/selectors/label-selector-parser.ts';
import { notFound, notServed } from '../../../../kubernetes/api/status-errors.ts';
import type { ResourceRequest } from '../../../../kubernetes/protocol/apiserver.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { prefixRange } from '../../../../store/mvcc/key-range.ts';
import { rangeQuery } from '../../../../store/mvcc/transaction.ts';
import { completeJson, type HandlerResult } from '../../objects/calls/handler-result.ts';
import { readRange } from '../../objects/storage/store-client.ts';
import type { RequestEnvironment } from '../environment.ts';
import { customPrefix, externalPrefix, type PublishedMetric } from './metric-keys.ts';

const customGroup = 'custom.metrics.k8s.io';
const externalGroup = 'external.metrics.k8s.io';
const versions: Readonly<Record<string, string>> = { [customGroup]: 'v1beta2', [externalGroup]: 'v1beta1' };
/** The name that selects all objects. */
const everyName = '*';

export function isPublished({ group }: ResourceRequest): boolean {
  return Object.hasOwn(versions, group);
}

/** Responds to a request for published metrics. Throws StatusError NotFound if the metric does not exist. */
export function* handlePublished(environment: RequestEnvironment, request: ResourceRequest): Flow<HandlerResult> {
  const isRead = request.verb === 'get' || request.verb === 'list';
  if (!isRead || request.version !== versions[request.group]) throw notServed();
  return request.group === customGroup ? yield* custom(environment, request) : yield* external(environment, request);
}

interface Subject {
  readonly namespace: string;
  readonly resource: string;
  readonly name: string;
  readonly metric: string;
}

/**
 * Returns the objects that a request refers to. A path `namespaces/NAME/metrics/METRIC` refers to the namespace itself.
 */
function subjectOf({ namespace, resource, name, subresource }: ResourceRequest): Subject {
  if (resource === 'metrics') return { namespace: '', resource: 'namespaces', name: namespace, metric: name };
  if (name === '' || subresource === '') throw notServed();
  return { namespace, resource, name, metric: subresource };
}

function* custom(environment: RequestEnvironment, request: ResourceRequest): Flow<HandlerResult> {
  const { namespace, resource, name, metric } = subjectOf(request);
  const { labelSelector = '', metricLabelSelector = '' } = request.parameters;
  const ofObjects = parseLabelSelector(labelSelector);
  const ofMetric = parseLabelSelector(metricLabelSelector);
  const published = yield* readPublished(environment, customPrefix(namespace, resource, metric));
  const items = published
    .filter(([object]) => name === everyName || object === name)
    .filter(([, { labels }]) => matchesLabels(ofMetric, labels))
    .filter(([object]) => isSelected(environment, ofObjects, { namespace, resource, name: object, metric }))
    .map(([object, { kind, apiVersion, timestamp, value }]) => ({
      describedObject: { kind, ...(namespace === '' ? {} : { namespace }), name: object, apiVersion },
      metric: { name: metric, selector: null },
      timestamp,
      value,
    }));
  if (items.length === 0 && name !== everyName) {
    throw notFound({ group: customGroup, resource }, `${name} ${metric}`);
  }
  return completeJson(200, { kind: 'MetricValueList', apiVersion: `${customGroup}/v1beta2`, metadata: {}, items });
}

function* external(environment: RequestEnvironment, request: ResourceRequest): Flow<HandlerResult> {
  const { namespace, resource: metricName, parameters } = request;
  const selector = parseLabelSelector(parameters['labelSelector'] ?? '');
  const published = yield* readPublished(environment, externalPrefix(namespace, metricName));
  const items = published
    .filter(([, { labels }]) => matchesLabels(selector, labels))
    .map(([, { labels: metricLabels, timestamp, value }]) => ({ metricName, metricLabels, timestamp, value }));
  return completeJson(200, {
    kind: 'ExternalMetricValueList',
    apiVersion: `${externalGroup}/v1beta1`,
    metadata: {},
    items,
  });
}

/** Returns the part of each key after the prefix, with its value. */
function* readPublished(
  environment: RequestEnvironment,
  prefix: string,
): Flow<readonly (readonly [string, PublishedMetric])[]> {
  const { keyValues } = yield* readRange(environment, rangeQuery(prefixRange(prefix)));
  return keyValues.map(({ key, value }) => [key.slice(prefix.length), JSON.parse(utf8Text(value)) as PublishedMetric]);
}

/** Returns whether the labels of an object match the selector. */
function isSelected(
  environment: RequestEnvironment,
  selector: LabelSelector,
  { namespace, resource, name }: Subject,
): boolean {
  if (selector.requirements.length === 0) return true;
  const [plural = '', ...group] = resource.split('.');
  const info = environment.catalog.registry.preferredResource({ group: group.join('.'), resource: plural });
  const served = info === undefined ? undefined : environment.catalog.served(info);
  const entry = served === undefined ? undefined : environment.cache.get(served.stored, namespace, name);
  return entry !== undefined && matchesLabels(selector, entry.facts.labels);
}
