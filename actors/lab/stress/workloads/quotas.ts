/**
 * Creates more objects than a quota allows, through all API servers at the same moment. Each client has a namespace
 * with a quota of its own.
 */
import type { KubernetesObject } from '../../../../src/kubernetes/api/kubernetes-object.ts';
import type { OutcomeKind } from '../../../../src/tools/lab/stress/meter.ts';
import type { Finding } from '../../../../src/tools/lab/stress/verdict.ts';
import type { WorkloadInvariant } from '../../../../src/tools/lab/stress/workload-invariant.ts';
import { partsOf } from '../../../cluster/cluster.ts';
import { withinTime } from '../../../cluster/fabric/deadline.ts';
import { attempt } from '../../attempt.ts';
import type { Workload, WorkloadContext } from '../context.ts';

const allowed = 2;
const creations = 4;
const hard = { 'count/secrets': String(allowed) };
const quota = 'resourcequota/stress';
/**
 * Only creations within this time count. After a second, the quota controller takes back the charge for an object that
 * it does not see yet.
 */
const countedMs = 500;

export class Quotas implements Workload {
  readonly #context: WorkloadContext;
  readonly #invariant: WorkloadInvariant;
  readonly #namespaces: readonly string[];
  #made = 0;

  constructor(context: WorkloadContext) {
    this.#context = context;
    this.#invariant = context.invariant('a quota is not exceeded');
    this.#namespaces = Array.from({ length: context.clients }, (_, client) => `${context.prefix}-${client}`);
  }

  async begin(): Promise<void> {
    const { api } = this.#context.cluster;
    for (const namespace of this.#namespaces) {
      await api.create({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } });
      const metadata = { name: 'stress', namespace };
      await api.create({ apiVersion: 'v1', kind: 'ResourceQuota', metadata, spec: { hard } });
    }
  }

  async operate(client: number): Promise<OutcomeKind> {
    const namespace = this.#namespaces[client] ?? '';
    const { type } = await this.#context.measure(async () => {
      await this.#makeRoom(namespace);
      const admitted = await this.#createAtOnce(namespace);
      if (admitted.length > allowed)
        this.#invariant.note(`${admitted.join(', ')} were created, but the quota allows ${allowed}`);
    });
    return type;
  }

  async judge(): Promise<readonly Finding[]> {
    return [this.#invariant.finding()];
  }

  async clear(): Promise<void> {
    for (const namespace of this.#namespaces) await this.#context.cluster.api.delete(`namespace/${namespace}`);
  }

  /** Deletes the objects, and frees the quota at once. The controller would wait for a second. */
  async #makeRoom(namespace: string): Promise<void> {
    const { api } = this.#context.cluster;
    const secrets = await api.list('secrets', { namespace });
    await Promise.all(
      secrets.map(({ metadata }) => attempt(() => api.delete(`secret/${metadata.name}`, { namespace }))),
    );
    await api.retryOnConflict(async () => {
      const found: KubernetesObject = await api.get(quota, { namespace });
      await api.update({ ...found, status: { hard, used: { 'count/secrets': '0' } } }, { subresource: 'status' });
    });
  }

  /** Resolves with the names of the objects that count. */
  async #createAtOnce(namespace: string): Promise<readonly string[]> {
    const { cluster } = this.#context;
    const masters = cluster.masters();
    const endMs = cluster.nowMs() + countedMs;
    const admitted: string[] = [];
    const created = Array.from({ length: creations }, async () => {
      this.#made += 1;
      const name = `${namespace}-${this.#made}`;
      const api = this.#context.apiOf(masters[this.#made % masters.length] ?? '');
      const { type } = await attempt(async () => {
        // An API server only enforces the quotas in its cache. After this read, the cache has the quota.
        await api.get(quota, { namespace });
        await api.create({ apiVersion: 'v1', kind: 'Secret', metadata: { name, namespace } });
      });
      if (type === 'done' && cluster.nowMs() < endMs) admitted.push(name);
    });
    // An API server that is cut off must not hold up the client.
    await withinTime<unknown>(partsOf(cluster).fabric, Promise.all(created), countedMs, null);
    return admitted;
  }
}
