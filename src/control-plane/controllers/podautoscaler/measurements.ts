/**
 * Parses the responses of the metrics APIs for the HorizontalPodAutoscaler controller. They may come from a user's
 * metrics adapter, so fields of an unexpected type are ignored.
 */

import { fieldOf, isJsonObject, itemsOf, type Json, type JsonObject } from '../../../kubernetes/api/json/json.ts';
import { treeOf } from '../../../kubernetes/api/object-tree.ts';
import type { ApiOutcome } from '../../../kubernetes/client/api-client.ts';

/** An item of PodMetricsList, MetricValueList or ExternalMetricValueList; empty texts are absent fields. */
export interface Measurement {
  /** The name of the pod, or of the described object. */
  readonly name: string;
  readonly timestamp: string;
  readonly window: string;
  readonly windowSeconds: number | undefined;
  readonly value: string;
  readonly containers: readonly { readonly name: string; readonly usage: (resource: string) => string }[];
}

/** Returns an error message if there is no response or the request was refused. */
export function measurementsIn(response: ApiOutcome | null): readonly Measurement[] | string {
  if (response === null) return 'no such metrics can be asked for';
  if (response.type === 'unanswered') return 'the API server did not respond';
  if (response.type === 'refused') return response.status.message ?? 'refused';
  const list = treeOf(response.object);
  return itemsOf(partOf(list, 'items')).filter(isJsonObject).map(measurementOf);
}

function measurementOf(item: JsonObject): Measurement {
  const windowSeconds = partOf(item, 'windowSeconds');
  return {
    name: textOf(partOf(item, 'metadata'), 'name') || textOf(partOf(item, 'describedObject'), 'name'),
    timestamp: textOf(item, 'timestamp'),
    window: textOf(item, 'window'),
    windowSeconds: typeof windowSeconds === 'number' ? windowSeconds : undefined,
    value: textOf(item, 'value'),
    containers: itemsOf(partOf(item, 'containers')).map((container) => ({
      name: textOf(container, 'name'),
      usage: (resource) => textOf(partOf(container, 'usage'), resource),
    })),
  };
}

function partOf(value: Json | undefined, name: string): Json | undefined {
  return isJsonObject(value) ? fieldOf(value, name) : undefined;
}

function textOf(value: Json | undefined, name: string): string {
  const text = partOf(value, name);
  return typeof text === 'string' ? text : '';
}
