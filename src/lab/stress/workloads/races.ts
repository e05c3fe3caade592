/**
 * The built-in stress workload `races`. Sends writes that exclude each other through all API servers at the same
 * moment: creations of one name, and then changes and deletions of one version. Each operation has an object of its
 * own.
 */

import type { ApiClient } from '../../../cluster/api/api-client.ts';
import type { KubernetesObject } from '../../../kubernetes/api/kubernetes-object.ts';
import type { Attempt } from '../../common/attempt.ts';
import { atOnce, attempt, unlessAbsent } from '../../common/attempt.ts';
import { Workload } from '../workload.ts';

/** An API server that is cut off must not hold up the client. Its later reply does not count. */
const raceMs = 500;

export class Races extends Workload {
  readonly #oneCreation = this.invariant('only one creation of a name succeeds');
  readonly #isFound = this.invariant('an object can be changed as soon as it is created');
  readonly #oneChange = this.invariant('only one write of a version succeeds');
  #first = 0;

  operate(): Promise<Attempt<void>> {
    const name = this.nextName();
    this.#first += 1;
    return this.measure(async () => {
      if (await this.#createAtOnce(name)) await this.#changeAtOnce(`configmap/${name}`);
    });
  }

  /** Resolves with whether the object was created. */
  async #createAtOnce(name: string): Promise<boolean> {
    let isOver = false;
    const patch = async (api: ApiClient): Promise<void> => {
      const patched = await unlessAbsent(api.patch(`configmap/${name}`, { data: { isPatched: 'yes' } }));
      // A late patch may come after the deletion.
      if (patched === null && !isOver) this.#isFound.note(`a patch did not find configmap/${name}`);
    };
    const creators: string[] = [];
    await this.#race(async (api, _turn, master) => {
      await api.create(this.own('ConfigMap', name));
      if (isOver) return;
      creators.push(master);
      await this.#race(patch);
    });
    isOver = true;
    if (creators.length > 1) this.#oneCreation.note(`${creators.join(' and ')} created configmap/${name}`);
    return creators.length > 0;
  }

  async #changeAtOnce(reference: string): Promise<void> {
    const found: KubernetesObject = await this.cluster.api.get(reference);
    const body = { preconditions: { resourceVersion: found.metadata.resourceVersion ?? '' } };
    const writers = await this.#race((api, turn) =>
      turn % 2 === 0 ? api.update({ ...found, data: { turn: String(turn) } }) : api.delete(reference, { body }),
    );
    if (writers.length > 1) this.#oneChange.note(`${writers.join(' and ')} wrote one version of ${reference}`);
    await attempt(() => this.cluster.api.delete(reference));
  }

  /** Sends a request through each API server, and at least two. Resolves with the masters at which it succeeded. */
  #race(request: (api: ApiClient, turn: number, master: string) => Promise<unknown>): Promise<readonly string[]> {
    return atOnce(this.cluster, Math.max(2, this.cluster.masters().length), raceMs, async (turn) => {
      const master = this.masterAt(this.#first + turn);
      await request(this.apiOf(master), turn, master);
      return master;
    });
  }
}
