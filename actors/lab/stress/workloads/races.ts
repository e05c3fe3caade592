/**
 * Sends writes that exclude each other through all API servers at the same moment: creations of one name, and then
 * changes and deletions of one version. Each operation has an object of its own.
 */
import type { KubernetesObject } from '../../../../src/kubernetes/api/kubernetes-object.ts';
import { isNotFound } from '../../../../src/kubernetes/api/status-errors.ts';
import type { OutcomeKind } from '../../../../src/tools/lab/stress/meter.ts';
import type { Finding } from '../../../../src/tools/lab/stress/verdict.ts';
import type { WorkloadInvariant } from '../../../../src/tools/lab/stress/workload-invariant.ts';
import type { ApiClient } from '../../../cluster/api/api-client.ts';
import { partsOf } from '../../../cluster/cluster.ts';
import { withinTime } from '../../../cluster/fabric/deadline.ts';
import { attempt } from '../../attempt.ts';
import type { Workload, WorkloadContext } from '../context.ts';

const runLabel = 'stress';
/** An API server that is cut off must not hold up the client. Its later answer does not count. */
const raceMs = 500;

export class Races implements Workload {
  readonly #context: WorkloadContext;
  readonly #oneCreation: WorkloadInvariant;
  readonly #isFound: WorkloadInvariant;
  readonly #oneChange: WorkloadInvariant;
  #made = 0;

  constructor(context: WorkloadContext) {
    this.#context = context;
    this.#oneCreation = context.invariant('only one creation of a name succeeds');
    this.#isFound = context.invariant('an object can be changed as soon as it is created');
    this.#oneChange = context.invariant('only one write of a version succeeds');
  }

  async operate(): Promise<OutcomeKind> {
    this.#made += 1;
    const name = `${this.#context.prefix}-${this.#made}`;
    const { type } = await this.#context.measure(async () => {
      if (await this.#createAtOnce(name)) await this.#changeAtOnce(name);
    });
    return type;
  }

  async judge(): Promise<readonly Finding[]> {
    return [this.#oneCreation, this.#isFound, this.#oneChange].map((claim) => claim.finding());
  }

  clear(): Promise<void> {
    return this.#context.removeOwn('configmaps');
  }

  /** Resolves with whether the object was created. */
  async #createAtOnce(name: string): Promise<boolean> {
    const metadata = { name, labels: { [runLabel]: this.#context.prefix } };
    let isOver = false;
    const patch = (api: ApiClient): Promise<unknown> =>
      api.patch(`configmap/${name}`, { data: { isPatched: 'yes' } }).catch((error: unknown) => {
        // A late patch may come after the deletion.
        if (isNotFound(error) && !isOver) this.#isFound.note(`a patch did not find configmap/${name}`);
      });
    const creators: string[] = [];
    await this.#race(async (api, _turn, master) => {
      await api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata });
      if (isOver) return;
      creators.push(master);
      await this.#race(patch);
    });
    isOver = true;
    if (creators.length > 1) this.#oneCreation.note(`${creators.join(' and ')} created configmap/${name}`);
    return creators.length > 0;
  }

  async #changeAtOnce(name: string): Promise<void> {
    const reference = `configmap/${name}`;
    const found: KubernetesObject = await this.#context.cluster.api.get(reference);
    const body = { preconditions: { resourceVersion: found.metadata.resourceVersion ?? '' } };
    const writers = await this.#race((api, turn) =>
      turn % 2 === 0 ? api.update({ ...found, data: { turn: String(turn) } }) : api.delete(reference, { body }),
    );
    if (writers.length > 1) this.#oneChange.note(`${writers.join(' and ')} wrote one version of ${reference}`);
    await attempt(() => this.#context.cluster.api.delete(reference));
  }

  /** Sends a request through each API server, and at least two. Resolves with the masters at which it succeeded. */
  async #race(request: (api: ApiClient, turn: number, master: string) => Promise<unknown>): Promise<readonly string[]> {
    const { cluster } = this.#context;
    const masters = cluster.masters();
    const winners: string[] = [];
    const requests = Array.from({ length: Math.max(2, masters.length) }, async (_, turn) => {
      const master = masters[(this.#made + turn) % masters.length] ?? '';
      const { type } = await attempt(() => request(this.#context.apiOf(master), turn, master));
      if (type === 'done') winners.push(master);
    });
    await withinTime<unknown>(partsOf(cluster).fabric, Promise.all(requests), raceMs, null);
    return [...winners];
  }
}
