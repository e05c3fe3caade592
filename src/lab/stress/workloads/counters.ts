/**
 * The built-in stress workload `counters`. Counters with optimistic concurrency: clients read, increase and update
 * them, and try again after a conflict. At the end, the counters must match the number of acknowledged updates.
 */

import { Random } from '../../../base/random.ts';
import type { KubernetesObject } from '../../../kubernetes/api/kubernetes-object.ts';
import type { Attempt } from '../../common/attempt.ts';
import { hadNoEffect } from '../../common/attempt.ts';
import { Workload } from '../workload.ts';

type Counter = KubernetesObject & { data: { count: string } };

const clientsPerCounter = 4;

export class Counters extends Workload {
  readonly #counters = Array.from({ length: Math.ceil(this.clients / clientsPerCounter) }, (_, index) => {
    return { name: `${this.prefix}-${index}`, acknowledged: 0, unclear: 0 };
  });

  override async begin(): Promise<void> {
    for (const { name } of this.#counters)
      await this.cluster.api.create(this.own('ConfigMap', name, { data: { count: '0' } }));
  }

  async operate(_client: number, random: Random): Promise<Attempt<void>> {
    const { api } = this.cluster;
    const tally = random.pick(this.#counters);
    let isSent = false;
    const outcome = await this.measure(async () => {
      const counter = await api.get<Counter>(`configmap/${tally.name}`);
      counter.data.count = String(Number(counter.data.count) + 1);
      isSent = true;
      await api.update(counter);
    });
    if (outcome.type === 'done') tally.acknowledged += 1;
    else if (isSent && !hadNoEffect(outcome)) tally.unclear += 1;
    return outcome;
  }

  override judge(): Promise<void> {
    return this.eventually('no acknowledged increase is lost, and none is counted twice', () => this.#problem(), 0);
  }

  async #problem(): Promise<string | null> {
    for (const { name, acknowledged, unclear } of this.#counters) {
      const count = Number((await this.cluster.api.get<Counter>(`configmap/${name}`)).data.count);
      if (count < acknowledged || count > acknowledged + unclear)
        return `${name} is ${count}: ${acknowledged} increments were acknowledged, and ${unclear} are indeterminate`;
    }
    return null;
  }
}
