/**
 * Serves metrics.k8s.io/v1beta1: the current CPU and memory usage of nodes and pods. The metrics have the names and
 * labels of their nodes and pods, and selectors apply to these labels. Models metrics-server pkg/api.
 */

import { utf8 } from '../../../../base/bytes.ts';
import { timestampSeconds } from '../../../../base/time.ts';
import { apiVersionOf } from '../../../../kubernetes/api/group-version.ts';
import { formatQuantity } from '../../../../kubernetes/api/quantity.ts';
import { notFound } from '../../../../kubernetes/api/status-errors.ts';
import { getOptions, listOptions } from '../../../../kubernetes/http/options.ts';
import type { Usage } from '../../../../kubernetes/protocol/kubelet.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { inSlices } from '../../../../runtime/actor/sliced-work.ts';
import type { CacheEntry } from '../../objects/cache/cache-entry.ts';
import { type Call, callForm, callSelection } from '../../objects/calls/call.ts';
import { rendered, renderedList } from '../../objects/calls/form.ts';
import { complete, type HandlerResult } from '../../objects/calls/handler-result.ts';
import type { RequestEnvironment } from '../environment.ts';
import { freshen } from '../handlers/get.ts';
import { latestUsage } from './usage.ts';
import type { Measured, UsageRound } from './usage-round.ts';

export function* handleMetricsGet(environment: RequestEnvironment, call: Call): Flow<HandlerResult> {
  const { includeObject } = getOptions(call.request);
  yield* freshen(environment, '0');
  const round = yield* latestUsage(environment);
  const { namespace, name } = call.request;
  const { stored, info } = measuredBy(environment, call);
  const entry = environment.cache.get(stored, info.isNamespaced ? namespace : '', name);
  const metrics = entry === undefined ? null : metricsOf(environment, call, entry, round);
  if (metrics === null) throw notFound(call.served.info, name);
  return complete(200, rendered(environment, callForm(call, includeObject), encode(metrics)));
}

export function* handleMetricsList(environment: RequestEnvironment, call: Call): Flow<HandlerResult> {
  const options = listOptions(call.request);
  const selection = callSelection(call, options);
  yield* freshen(environment, '0');
  const round = yield* latestUsage(environment);
  const items: Uint8Array[] = [];
  environment.cache.scan(measuredBy(environment, call).stored, selection, null, (entry) => {
    const metrics = metricsOf(environment, call, entry, round);
    if (metrics !== null) items.push(encode(metrics));
    return true;
  });
  return complete(200, yield* inSlices(renderedList(environment, callForm(call, options.includeObject), items, {})));
}

/** Returns the resource whose objects are measured: the one with the same name in the core group. */
function measuredBy(
  { catalog }: RequestEnvironment,
  { served }: Call,
): ReturnType<RequestEnvironment['catalog']['mustServe']> {
  return catalog.mustServe({ group: '', version: 'v1', resource: served.info.resource });
}

/** Returns the metrics of an object; null if there are no measurements of the object. */
function metricsOf(environment: RequestEnvironment, call: Call, entry: CacheEntry, round: UsageRound): object | null {
  const { labels, uid } = entry.facts;
  const { info } = call.served;
  const metadata = {
    name: entry.name,
    ...(info.isNamespaced ? { namespace: entry.namespace } : {}),
    creationTimestamp: timestampSeconds(environment.stamp.wallMs),
    ...(Object.keys(labels).length === 0 ? {} : { labels }),
  };
  const head = { kind: info.kind, apiVersion: apiVersionOf(info), metadata };
  if (!info.isNamespaced) {
    const summary = round.nodes.get(entry.name);
    if (summary === undefined) return null;
    return { ...head, ...timesOf(summary), usage: amountsOf(summary.node) };
  }
  const sample = round.pods.get(uid);
  if (sample === undefined) return null;
  const containers = sample.usage.containers.map((usage) => ({ name: usage.name, usage: amountsOf(usage) }));
  return { ...head, ...timesOf(sample.summary), containers };
}

function timesOf({ measuredAtMs, windowMs }: Measured): object {
  return { timestamp: timestampSeconds(measuredAtMs), window: windowText(windowMs) };
}

/** Returns a duration in the format of Go. */
function windowText(windowMs: number): string {
  const minutes = Math.floor(windowMs / 60_000);
  const seconds = `${(windowMs % 60_000) / 1000}s`;
  return minutes === 0 ? seconds : `${minutes}m${seconds}`;
}

function amountsOf({ cpuNanocores, workingSetBytes }: Usage): object {
  return {
    cpu: formatQuantity({ nanos: BigInt(Math.round(cpuNanocores)), format: 'decimal' }),
    memory: formatQuantity({ nanos: BigInt(Math.round(workingSetBytes)) * 1_000_000_000n, format: 'binary' }),
  };
}

function encode(metrics: object): Uint8Array {
  return utf8(JSON.stringify(metrics));
}
