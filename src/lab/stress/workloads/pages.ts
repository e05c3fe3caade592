/**
 * The built-in stress workload `pages`. Lists objects page by page, through changing API servers, and changes objects
 * between the pages. All pages must show the state at the version of the first one.
 */

import { Random } from '../../../base/random.ts';
import { nameOf } from '../../../kubernetes/api/object-meta.ts';
import type { Attempt } from '../../common/attempt.ts';
import { configMaps, Reader } from '../reader.ts';
import { Workload } from '../workload.ts';

const objects = 6;
const perPage = 2;

export class Pages extends Workload {
  readonly #invariant = this.invariant('all pages of a list show one state');
  readonly #names = Array.from({ length: objects }, () => this.nextName());

  override async begin(): Promise<void> {
    for (const name of this.#names) await this.cluster.api.create(this.own('ConfigMap', name));
  }

  operate(_client: number, random: Random): Promise<Attempt<void>> {
    const selection = { resource: configMaps, labelSelector: `stress=${this.prefix}` };
    const change = (): Promise<unknown> =>
      this.cluster.api.patch(`configmap/${random.pick(this.#names)}`, { data: { value: `${random.uint32()}` } });
    return this.measure(async () => {
      const { items, version } = await new Reader(this, selection, random).list({ limit: `${perPage}` }, change);
      const names = items.map(nameOf).join(', ');
      if (names !== this.#names.join(', ')) this.#invariant.note(`the list at version ${version} has ${names}`);
      for (const { name, resourceVersion } of items.map(({ metadata }) => metadata)) {
        if (Number(resourceVersion) > version)
          this.#invariant.note(`${name} has the version ${resourceVersion} in the list at version ${version}`);
      }
    });
  }
}
