/**
 * Publishes metrics for autoscalers. Each value is a key in the store, so that all API servers serve it
 * (src/control-plane/apiserver/requests/metrics).
 */

import { ArgumentError } from '../../base/argument-checks.ts';
import { timestampSeconds } from '../../base/time.ts';
import {
  customPrefix,
  externalPrefix,
  labelsKey,
  type PublishedMetric,
} from '../../control-plane/apiserver/requests/metrics/metric-keys.ts';
import { formatGroupResource } from '../../kubernetes/api/group-version.ts';
import { canonicalQuantity } from '../../kubernetes/api/quantity.ts';
import type { FabricClock } from '../../runtime/fabric/fabric.ts';
import { checkCalls } from '../../runtime/spawned/checked-calls.ts';
import type { StoreClient } from '../../store/client/store-client.ts';
import { metricCalls } from '../cluster-calls.ts';
import type { ApiClient } from './api-client.ts';

/** Identifies a metric. */
export interface MetricReference {
  readonly name: string;
  /**
   * The described object, such as `pod/web-1` or `service/web`. Without it, the metric is external: it describes
   * something outside the cluster.
   */
  readonly of?: string;
  /** Default: `default`. */
  readonly namespace?: string;
  readonly labels?: Readonly<Record<string, string>>;
}

export interface MetricValue extends MetricReference {
  /** A quantity: `15`, `1500m`, `2Gi`. */
  readonly value: string;
}

const nameForm = /^[A-Za-z0-9_.-]{1,128}$/;

export class MetricPublisher {
  readonly #store: StoreClient;
  readonly #api: ApiClient;
  readonly #fabric: FabricClock;

  constructor(store: StoreClient, api: ApiClient, fabric: FabricClock) {
    this.#store = store;
    this.#api = api;
    this.#fabric = fabric;
  }

  /**
   * Sets a value. It remains until it is set again or withdrawn. Rejects with TypeError for an invalid name or value.
   */
  async publish(metric: MetricValue): Promise<void> {
    const value = canonicalQuantity(metric.value);
    if (value === undefined)
      throw new ArgumentError(`a metric's value must be a quantity such as 15 or 1500m, not ${metric.value}`);
    const { key, kind, apiVersion } = await this.#locate(metric);
    const timestamp = timestampSeconds(this.#fabric.wallMs());
    const published: PublishedMetric = { value, timestamp, labels: metric.labels ?? {}, kind, apiVersion };
    await this.#store.put(key, JSON.stringify(published));
  }

  /** Removes a value. Resolves with false if there was none. */
  async withdraw(metric: MetricReference): Promise<boolean> {
    return this.#store.delete((await this.#locate(metric)).key);
  }

  async #locate(
    metric: MetricReference,
  ): Promise<{ readonly key: string; readonly kind: string; readonly apiVersion: string }> {
    const { name, of, namespace = 'default', labels = {} } = metric;
    if (!nameForm.test(name))
      throw new ArgumentError(
        `a metric name must consist of letters, digits, dots, dashes and underscores, not ${name}`,
      );
    if (of === undefined) return { key: externalPrefix(namespace, name) + labelsKey(labels), kind: '', apiVersion: '' };
    const { info, name: object, apiVersion } = await this.#api.referenceOf(of);
    const prefix = customPrefix(info.isNamespaced ? namespace : '', formatGroupResource(info), name);
    return { key: prefix + object, kind: info.kind, apiVersion };
  }
}

checkCalls(MetricPublisher, (message) => new ArgumentError(message), metricCalls);
