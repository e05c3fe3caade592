/**
 * Deletes and changes objects that have finalizers, in random order. Each client uses an API server of its own. An
 * object must exist as long as it has a finalizer, and must be gone when it was deleted and has none.
 */
import type { KubernetesObject } from '../../../../src/kubernetes/api/kubernetes-object.ts';
import { isNotFound } from '../../../../src/kubernetes/api/status-errors.ts';
import type { OutcomeKind } from '../../../../src/tools/lab/stress/meter.ts';
import type { Finding } from '../../../../src/tools/lab/stress/verdict.ts';
import type { WorkloadInvariant } from '../../../../src/tools/lab/stress/workload-invariant.ts';
import type { ApiClient } from '../../../cluster/api/api-client.ts';
import { attempt } from '../../attempt.ts';
import type { Workload, WorkloadContext } from '../context.ts';

const finalizers = ['threemaster.dev/first', 'threemaster.dev/second'];
const withoutFinalizers = { metadata: { finalizers: null } };

/** None of these may remove the object. Users and controllers often delete an object more than once. */
const steps: readonly ((api: ApiClient, reference: string) => Promise<unknown>)[] = [
  (api, reference) => api.delete(reference),
  (api, reference) => api.delete(reference, { body: { gracePeriodSeconds: 0 } }),
  (api, reference) => api.patch(reference, { data: { changed: 'yes' } }),
  (api, reference) => api.patch(reference, { metadata: { finalizers: finalizers.slice(1) } }),
];

export class Finalizers implements Workload {
  readonly #context: WorkloadContext;
  readonly #kept: WorkloadInvariant;
  readonly #removed: WorkloadInvariant;
  #made = 0;

  constructor(context: WorkloadContext) {
    this.#context = context;
    this.#kept = context.invariant('an object exists as long as it has a finalizer');
    this.#removed = context.invariant('a deleted object is gone with its last finalizer');
  }

  async operate(client: number): Promise<OutcomeKind> {
    const { cluster, prefix } = this.#context;
    const random = this.#context.randomOf(client);
    const masters = cluster.masters();
    this.#made += 1;
    const metadata = { name: `${prefix}-${this.#made}`, labels: { stress: prefix }, finalizers };
    const reference = `configmap/${metadata.name}`;
    const { type } = await this.#context.measure(async () => {
      const api = this.#context.apiOf(masters[client % masters.length] ?? '');
      await api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata });
      for (const step of random.shuffle(steps)) await unlessAbsent(step(api, reference));
      if ((await unlessAbsent(api.get(reference))) === null)
        return this.#kept.note(`${metadata.name} is gone, but had a finalizer`);
      await api.patch(reference, withoutFinalizers);
      // A late copy of the first request can create the object again. That one is not being deleted.
      const left = await unlessAbsent<KubernetesObject>(api.get(reference));
      if (left?.metadata.deletionTimestamp !== undefined) this.#removed.note(`${metadata.name} still exists`);
    });
    return type;
  }

  async judge(): Promise<readonly Finding[]> {
    return [this.#kept.finding(), this.#removed.finding()];
  }

  async clear(): Promise<void> {
    const { api } = this.#context.cluster;
    for (const { metadata } of await this.#context.listOwn('configmaps')) {
      await attempt(() => api.patch(`configmap/${metadata.name}`, withoutFinalizers));
      await attempt(() => api.delete(`configmap/${metadata.name}`));
    }
  }
}

function unlessAbsent<T>(answer: Promise<T>): Promise<T | null> {
  return answer.catch((error: unknown) => {
    if (isNotFound(error)) return null;
    throw error;
  });
}
