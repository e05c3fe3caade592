/**
 * The built-in stress workload `quotas`. Creates more objects than a quota allows, through all API servers at the same
 * moment. Each client has a namespace with a quota of its own.
 */

import type { KubernetesObject } from '../../../kubernetes/api/kubernetes-object.ts';
import type { Attempt } from '../../common/attempt.ts';
import { atOnce, attempt } from '../../common/attempt.ts';
import { manifest } from '../core/manifests.ts';
import { Workload } from '../workload.ts';

const allowed = 2;
const creations = 4;
const hard = { 'count/secrets': String(allowed) };
const quota = 'resourcequota/stress';
/**
 * Only creations within this time count. After a second, the quota controller takes back the charge for an object that
 * it does not see yet.
 */
const countedMs = 500;

export class Quotas extends Workload {
  readonly #invariant = this.invariant('a quota is not exceeded');
  #made = 0;

  override async begin(): Promise<void> {
    for (let client = 0; client < this.clients; client += 1) {
      const namespace = `${this.prefix}-${client}`;
      await this.cluster.api.create(this.own('Namespace', namespace));
      await this.cluster.api.create(manifest('ResourceQuota', { name: 'stress', namespace }, { spec: { hard } }));
    }
  }

  operate(client: number): Promise<Attempt<void>> {
    const namespace = `${this.prefix}-${client}`;
    return this.measure(async () => {
      await this.#makeRoom(namespace);
      const admitted = await atOnce(this.cluster, creations, countedMs, async () => {
        this.#made += 1;
        const name = `${namespace}-${this.#made}`;
        const api = this.apiOf(this.masterAt(this.#made));
        // An API server only enforces the quotas in its cache. After this read, the cache has the quota.
        await api.get(quota, { namespace });
        await api.create(manifest('Secret', { name, namespace }));
        return name;
      });
      if (admitted.length > allowed)
        this.#invariant.note(`${admitted.join(', ')} were created, but the quota allows ${allowed}`);
    });
  }

  /** Deletes the objects, and frees the quota at once. The controller would wait for a second. */
  async #makeRoom(namespace: string): Promise<void> {
    const { api } = this.cluster;
    const secrets = await api.list('secrets', { namespace });
    await Promise.all(
      secrets.map(({ metadata }) => attempt(() => api.delete(`secret/${metadata.name}`, { namespace }))),
    );
    await api.retryOnConflict(async () => {
      const found: KubernetesObject = await api.get(quota, { namespace });
      await api.update({ ...found, status: { hard, used: { 'count/secrets': '0' } } }, { subresource: 'status' });
    });
  }
}
