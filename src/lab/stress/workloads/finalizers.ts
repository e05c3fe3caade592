/**
 * The built-in stress workload `finalizers`. Deletes and changes objects that have finalizers, in random order. Each
 * client uses an API server of its own. An object must exist as long as it has a finalizer, and must be gone when it
 * was deleted and has none.
 */

import { Random } from '../../../base/random.ts';
import type { ApiClient } from '../../../cluster/api/api-client.ts';
import type { KubernetesObject } from '../../../kubernetes/api/kubernetes-object.ts';
import type { Attempt } from '../../common/attempt.ts';
import { attempt, unlessAbsent } from '../../common/attempt.ts';
import { Workload } from '../workload.ts';

const finalizers = ['threemaster.dev/first', 'threemaster.dev/second'];
const withoutFinalizers = { metadata: { finalizers: null } };

/** None of these may remove the object. Users and controllers often delete an object more than once. */
const steps: readonly ((api: ApiClient, reference: string) => Promise<unknown>)[] = [
  (api, reference) => api.delete(reference),
  (api, reference) => api.delete(reference, { body: { gracePeriodSeconds: 0 } }),
  (api, reference) => api.patch(reference, { data: { changed: 'yes' } }),
  (api, reference) => api.patch(reference, { metadata: { finalizers: finalizers.slice(1) } }),
];

export class Finalizers extends Workload {
  readonly #kept = this.invariant('an object exists as long as it has a finalizer');
  readonly #removed = this.invariant('a deleted object is gone with its last finalizer');

  operate(client: number, random: Random): Promise<Attempt<void>> {
    const name = this.nextName();
    const reference = `configmap/${name}`;
    return this.measure(async () => {
      const api = this.apiOf(this.masterAt(client));
      await api.create(this.own('ConfigMap', name, {}, { finalizers }));
      for (const step of random.shuffle(steps)) await unlessAbsent(step(api, reference));
      if ((await unlessAbsent(api.get(reference))) === null)
        return this.#kept.note(`${name} is gone, but had a finalizer`);
      await api.patch(reference, withoutFinalizers);
      // A late copy of the first request can create the object again. That one is not being deleted.
      const left = await unlessAbsent<KubernetesObject>(api.get(reference));
      if (left?.metadata.deletionTimestamp !== undefined) this.#removed.note(`${name} still exists`);
    });
  }

  override async clear(): Promise<void> {
    for (const { metadata } of await this.listOwn('configmaps'))
      await attempt(() => this.cluster.api.patch(`configmap/${metadata.name}`, withoutFinalizers));
    await super.clear();
  }
}
