/**
 * Computes the replicas that each metric of an autoscaler proposes, and the metric's part of the status.
 * Models kubernetes pkg/controller/podautoscaler/horizontal.go computeReplicasForMetric and metrics/client.go.
 */

import { parseTimestamp } from '../../../base/time.ts';
import { formatQuantity, milliValueOf, parseQuantity } from '../../../kubernetes/api/quantity.ts';
import { compileLabelSelector, formatLabelSelector } from '../../../kubernetes/api/selectors/label-selector.ts';
import type { ApiOutcome } from '../../../kubernetes/client/api-client.ts';
import type {
  MetricCurrent,
  MetricSpec,
  MetricStatus,
  MetricTarget,
} from '../../../kubernetes/kinds/horizontalpodautoscaler/types.ts';
import { measurementsIn } from './measurements.ts';
import {
  type PodMetric,
  type PodMetrics,
  type Proposal,
  replicasForMean,
  replicasForShare,
  replicasForUtilization,
  replicasForValue,
  requestsOf,
  type Situation,
} from './replicas.ts';

export type MetricVerdict =
  | { readonly type: 'proposal'; readonly replicas: number; readonly name: string; readonly status: MetricStatus }
  /**
   * `reason` is for the condition, and `message` is the cause. `outer` quotes the cause in the event about failed
   * metrics.
   */
  | { readonly type: 'failed'; readonly reason: string; readonly message: string; readonly outer: string };

/** The responses of the metrics APIs; null if there was no request. */
export interface MetricResponses {
  readonly podMetrics: ApiOutcome | null;
  /** By the index of the metric. */
  readonly values: ReadonlyMap<number, ApiOutcome>;
}

export interface MetricSituation extends Situation {
  readonly statusReplicas: number;
  /** The names of the target's pods. */
  readonly names: ReadonlySet<string>;
}

export function judgeMetric(
  metric: MetricSpec,
  index: number,
  responses: MetricResponses,
  situation: MetricSituation,
): MetricVerdict {
  const { resource, containerResource, pods, object, external } = metric;
  if (resource !== undefined) return judgeResource(resource, '', responses, situation);
  if (containerResource !== undefined)
    return judgeResource(containerResource, containerResource.container, responses, situation);
  const response = responses.values.get(index) ?? null;
  if (pods !== undefined) return judgePods(pods, response, situation);
  if (object !== undefined) return judgeObject(object, response, situation);
  if (external !== undefined) return judgeExternal(external, response, situation);
  const message = `unknown metric source type ${JSON.stringify(metric.type)}`;
  return { type: 'failed', reason: 'InvalidMetricSourceType', message, outer: message };
}

function judgeResource(
  { name, target }: NonNullable<MetricSpec['resource']>,
  container: string,
  { podMetrics }: MetricResponses,
  situation: MetricSituation,
): MetricVerdict {
  const isWhole = container === '';
  const fail = (what: string, cause: string): MetricVerdict => {
    const message = `failed to get ${name} ${what}: ${cause}`;
    const kind = isWhole ? 'resource' : 'container resource';
    const reason = isWhole ? 'FailedGetResourceMetric' : 'FailedGetContainerResourceMetric';
    return { type: 'failed', reason, message, outer: `failed to get ${name} ${kind} metric value: ${message}` };
  };
  const status = (current: MetricCurrent): MetricStatus =>
    isWhole
      ? { type: 'Resource', resource: { name, current } }
      : { type: 'ContainerResource', containerResource: { name, container, current } };
  const what = target.averageValue === undefined ? 'utilization' : 'usage';
  const metrics = podMetricsOf(podMetrics, name, container, situation.names);
  if (typeof metrics === 'string') return fail(what, `unable to get metrics for resource ${name}: ${metrics}`);
  const isCpu = name === 'cpu';
  if (target.averageValue !== undefined) {
    const proposal = replicasForMean(situation, metrics, millisOf(target.averageValue), isCpu);
    if (typeof proposal === 'string') return fail(what, proposal);
    const title = isWhole ? `${name} resource` : `${name} container resource`;
    return proposed(proposal, title, status({ averageValue: milliText(proposal.value) }));
  }
  const { averageUtilization } = target;
  if (averageUtilization === undefined) {
    return fail(
      what,
      'invalid resource metric source: neither an average utilization target nor an average value (usage) target was set',
    );
  }
  if (situation.pods.length === 0) return fail(what, 'no pods returned by selector while calculating replica count');
  const requests = requestsOf(situation.pods, name, container);
  if (typeof requests === 'string') return fail(what, requests);
  const proposal = replicasForUtilization(situation, metrics, requests, averageUtilization, isCpu);
  if (typeof proposal === 'string') return fail(what, proposal);
  const title = `${name} ${isWhole ? 'resource' : 'container resource'} utilization (percentage of request)`;
  const current = { averageUtilization: proposal.utilization ?? 0, averageValue: milliText(proposal.value) };
  return proposed(proposal, title, status(current));
}

function judgePods(
  { metric, target }: NonNullable<MetricSpec['pods']>,
  response: ApiOutcome | null,
  situation: MetricSituation,
): MetricVerdict {
  const values = customValues(response);
  const fail = (cause: string): MetricVerdict => {
    const message = `unable to get metric ${metric.name}: ${cause}`;
    return {
      type: 'failed',
      reason: 'FailedGetPodsMetric',
      message,
      outer: `failed to get pods metric value: ${message}`,
    };
  };
  if (typeof values === 'string') return fail(`unable to fetch metrics from custom metrics API: ${values}`);
  const metrics = new Map(values.filter(([name]) => situation.names.has(name)));
  if (metrics.size === 0) return fail('no metrics returned from custom metrics API');
  const proposal = replicasForMean(situation, metrics, millisOf(target.averageValue), false);
  if (typeof proposal === 'string') return fail(proposal);
  const current = { averageValue: milliText(proposal.value) };
  return proposed(proposal, `pods metric ${metric.name}`, { type: 'Pods', pods: { metric, current } });
}

function judgeObject(
  { metric, describedObject, target }: NonNullable<MetricSpec['object']>,
  response: ApiOutcome | null,
  situation: MetricSituation,
): MetricVerdict {
  const values = customValues(response);
  const fail = (cause: string): MetricVerdict => {
    const message = `unable to get metric ${metric.name}: ${describedObject.kind} on ${describedObject.name}: ${cause}`;
    return {
      type: 'failed',
      reason: 'FailedGetObjectMetric',
      message,
      outer: `failed to get object metric value: ${message}`,
    };
  };
  if (typeof values === 'string') return fail(`unable to fetch metrics from custom metrics API: ${values}`);
  const value = values[0]?.[1].value;
  if (value === undefined) return fail('no metrics returned from custom metrics API');
  const [proposal, current] = proposeForTotal(value, target, situation);
  const title = `${describedObject.kind} metric ${metric.name}`;
  return proposed(proposal, title, { type: 'Object', object: { metric, describedObject, current } });
}

function judgeExternal(
  { metric, target }: NonNullable<MetricSpec['external']>,
  response: ApiOutcome | null,
  situation: MetricSituation,
): MetricVerdict {
  const selector = formatLabelSelector(compileLabelSelector(metric.selector ?? {}));
  const fail = (cause: string): MetricVerdict => {
    const label = `${situation.pods[0]?.metadata.namespace ?? ''}/${metric.name}/${selector}`;
    const message = `unable to get external metric ${label}: ${cause}`;
    const outer = `failed to get ${metric.name} external metric value: ${message}`;
    return { type: 'failed', reason: 'FailedGetExternalMetric', message, outer };
  };
  const items = measurementsIn(response);
  if (typeof items === 'string') return fail(`unable to fetch metrics from external metrics API: ${items}`);
  if (items.length === 0) return fail('no metrics returned from external metrics API');
  const sum = items.reduce((total, { value }) => total + millisOf(value), 0);
  const [proposal, current] = proposeForTotal(sum, target, situation);
  const title = `external metric ${metric.name}(${selector})`;
  return proposed(proposal, title, { type: 'External', external: { metric, current } });
}

/**
 * Computes the proposal for one value that belongs to all pods together. The target is for the value itself, or for the
 * average per pod.
 */
function proposeForTotal(
  value: number,
  target: MetricTarget,
  situation: MetricSituation,
): readonly [Proposal, MetricCurrent] {
  if (target.averageValue === undefined) {
    return [replicasForValue(situation, value, millisOf(target.value)), { value: milliText(value) }];
  }
  const proposal = replicasForShare(situation, value, millisOf(target.averageValue), situation.statusReplicas);
  return [proposal, { averageValue: milliText(proposal.value) }];
}

function proposed({ replicas }: Proposal, name: string, status: MetricStatus): MetricVerdict {
  return { type: 'proposal', replicas, name, status };
}

/** Returns the measurements of the named pods. Pods that lack the container or the resource are left out. */
function podMetricsOf(
  response: ApiOutcome | null,
  resource: string,
  container: string,
  names: ReadonlySet<string>,
): PodMetrics | string {
  const items = measurementsIn(response);
  if (typeof items === 'string') return `unable to fetch metrics from resource metrics API: ${items}`;
  const metrics = new Map<string, PodMetric>();
  for (const { name, timestamp, window, containers } of items) {
    if (!names.has(name)) continue;
    const used = containers.filter((each) => container === '' || each.name === container);
    const amounts = used.map(({ usage }) => parseQuantity(usage(resource)));
    if (amounts.length === 0 || amounts.includes(undefined)) continue;
    const value = amounts.reduce((total, amount) => total + (amount === undefined ? 0 : milliValueOf(amount)), 0);
    metrics.set(name, { value, timestampMs: parseTimestamp(timestamp) ?? 0, windowMs: windowMsOf(window) });
  }
  return metrics.size === 0 ? 'no metrics returned from resource metrics API' : metrics;
}

function customValues(response: ApiOutcome | null): readonly (readonly [string, PodMetric])[] | string {
  const items = measurementsIn(response);
  if (typeof items === 'string') return items;
  return items.map(({ name, timestamp, windowSeconds = 60, value }) => [
    name,
    { value: millisOf(value), timestampMs: parseTimestamp(timestamp) ?? 0, windowMs: windowSeconds * 1000 },
  ]);
}

/** Reads a duration of less than an hour in Go's format. */
function windowMsOf(text: string): number {
  const match = /^(?:(\d+)m)?([\d.]+)s$/.exec(text);
  return match === null ? 0 : Number(match[1] ?? 0) * 60_000 + Number(match[2]) * 1000;
}

function millisOf(text: string | undefined): number {
  const quantity = parseQuantity(text ?? '');
  return quantity === undefined ? 0 : milliValueOf(quantity);
}

function milliText(millis: number): string {
  return formatQuantity({ nanos: BigInt(Math.trunc(millis)) * 1_000_000n, format: 'decimal' });
}
