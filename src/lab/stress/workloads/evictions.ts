/**
 * The built-in stress workload `evictions`. Puts pods on a node that has stopped reporting: a Node object without a
 * kubelet. The pods must be evicted, so that their controllers can replace them on other nodes.
 */

import { isBeingDeleted, nameOf } from '../../../kubernetes/api/object-meta.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { Attempt } from '../../common/attempt.ts';
import { attempt } from '../../common/attempt.ts';
import { podSpec } from '../core/manifests.ts';
import { maxWaitMs, Workload } from '../workload.ts';

const claim = 'the pods of a dead node are evicted';
/** No kubelet confirms that the pods have ended. */
const atOnce = { body: { gracePeriodSeconds: 0 } };
const tolerations = [
  { key: 'node.kubernetes.io/unreachable', operator: 'Exists', effect: 'NoExecute', tolerationSeconds: 1 },
];

export class Evictions extends Workload {
  readonly #node = `${this.prefix}-dead`;

  override async begin(): Promise<void> {
    const status = { conditions: [{ type: 'Ready', status: 'True' }] };
    await this.cluster.api.create(this.own('Node', this.#node, { spec: { unschedulable: true }, status }));
  }

  /** Removes the pods that were evicted, and adds one if none is left. */
  operate(): Promise<Attempt<void>> {
    const { api } = this.cluster;
    return this.measure(async () => {
      const pods = await this.listOwn<Pod>('pods');
      for (const pod of pods.filter(isBeingDeleted)) await api.delete(`pod/${nameOf(pod)}`, atOnce);
      const spec = podSpec({}, { nodeName: this.#node, tolerations });
      if (pods.every(isBeingDeleted)) await api.create(this.own('Pod', this.nextName(), { spec }));
    });
  }

  override async judge(): Promise<void> {
    const leftOver = async (): Promise<string | null> => {
      const left = (await this.listOwn<Pod>('pods')).find((pod) => !isBeingDeleted(pod));
      return left === undefined ? null : `${nameOf(left)} is still on ${this.#node}`;
    };
    if (this.cluster.nodes().length === 0) this.invariant(claim).doubt = 'nothing is evicted while all nodes are dead';
    else await this.eventually(claim, leftOver, this.cluster.inspection.options.timing.nodeGraceMs + maxWaitMs);
  }

  override async clear(): Promise<void> {
    for (const pod of await this.listOwn<Pod>('pods'))
      await attempt(() => this.cluster.api.delete(`pod/${nameOf(pod)}`, atOnce));
    await super.clear();
  }
}
