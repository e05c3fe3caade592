/** Reads and writes ConfigMaps through all API servers. Each client uses the API server of a master of its own. */
import type { Random } from '../../../../src/base/random.ts';
import type { KubernetesObject } from '../../../../src/kubernetes/api/kubernetes-object.ts';
import { isNotFound } from '../../../../src/kubernetes/api/status-errors.ts';
import type { ApiClient } from '../../../cluster/api/api-client.ts';
import type { WorkloadContext } from '../context.ts';
import type { KeyAnswer, KeyCall } from '../histories.ts';
import { type KeyAccess, type SharedKey, uniqueValue } from './linearizable-keys.ts';

const writeShare = 0.4;
/** The share of reads that are lists. */
const listShare = 0.3;
/** The share of the other reads that are empty patches. A write that changes nothing must see the latest state, too. */
const patchShare = 0.3;
const runLabel = 'stress';
const objectLabel = 'stress-object';

interface Holder extends KubernetesObject {
  readonly data?: { readonly value?: string };
}

export class ObjectAccess implements KeyAccess {
  readonly #context: WorkloadContext;
  readonly #random: Random;

  constructor(context: WorkloadContext) {
    this.#context = context;
    this.#random = context.randomOf(0).fork('lists');
  }

  draw(object: SharedKey, random: Random): KeyCall {
    const { key } = object;
    return random.chance(writeShare) ? { op: 'put', key, value: uniqueValue(object, random) } : { op: 'get', key };
  }

  async run({ op, key, value = '' }: KeyCall, master: string): Promise<KeyAnswer> {
    const api = this.#context.apiOf(master);
    const name = key.replace('/', '-');
    if (op === 'put') return this.#write(api, name, value);
    if (this.#random.chance(listShare)) {
      const [found] = await api.list<Holder>('configmaps', { selector: `${objectLabel}=${name}` });
      return found?.data?.value ?? null;
    }
    try {
      const reference = `configmap/${name}`;
      const isPatch = this.#random.chance(patchShare);
      const found = await (isPatch ? api.patch<Holder>(reference, {}) : api.get<Holder>(reference));
      return found.data?.value ?? null;
    } catch (error: unknown) {
      if (isNotFound(error)) return null;
      throw error;
    }
  }

  clear(): Promise<void> {
    return this.#context.removeOwn('configmaps');
  }

  /** The first write of an object creates it. If another client was faster, the creation had no effect. */
  async #write(api: ApiClient, name: string, value: string): Promise<boolean> {
    const data = { value };
    try {
      // After a timeout, the client would repeat a merge patch. The same value could then be written twice.
      await api.patch(`configmap/${name}`, [{ op: 'add', path: '/data', value: data }], { type: 'json' });
    } catch (error: unknown) {
      if (!isNotFound(error)) throw error;
      const labels = { [runLabel]: this.#context.prefix, [objectLabel]: name };
      await api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, labels }, data });
    }
    return true;
  }
}
