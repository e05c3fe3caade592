/**
 * The built-in stress workload `placements`. Creates pairs of pods for a node that has room for only one of them. When
 * one is bound, the client tries to bind it again, like a scheduler that does not know yet that another one has taken
 * over.
 */

import { Random } from '../../../base/random.ts';
import { buildRequest } from '../../../cluster/api/build-request.ts';
import { nameOf } from '../../../kubernetes/api/object-meta.ts';
import type { Node } from '../../../kubernetes/kinds/node/strategy.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import { hostname } from '../../checks/core/pod-rules.ts';
import type { Attempt } from '../../common/attempt.ts';
import { attempt, poll } from '../../common/attempt.ts';
import { pauseImage, podSpec, shareOf } from '../core/manifests.ts';
import { HistoryInvariants } from '../history-invariants.ts';
import { Workload } from '../workload.ts';

/** The share of the processors of a node that a pod requests. */
const share = 0.6;
const recheckMs = 50;

export class Placements extends Workload {
  readonly #history = new HistoryInvariants(this, [
    'no node gets more pods than it has room for',
    'no pod is bound twice',
  ]);

  async operate(_client: number, random: Random): Promise<Attempt<void>> {
    const { api } = this.cluster;
    const pair = this.nextName();
    const names = [`${pair}-0`, `${pair}-1`];
    const outcome = await this.measure(async () => {
      const node = await api.get<Node>(`node/${random.pick(this.cluster.nodes())}`);
      const resources = { requests: shareOf(node, 'cpu', share) };
      const spec = podSpec({ image: pauseImage, resources }, { nodeSelector: { [hostname]: nameOf(node) } });
      await Promise.all(names.map((name) => api.create(this.own('Pod', name, { spec }, { labels: { pair } }))));
      const isOver = (pods: readonly Pod[]): boolean => this.signal.aborted || pods.length === 0 || pods.some(isBound);
      const list = (): Promise<Pod[]> => api.list<Pod>('pods', { selector: `pair=${pair}` });
      const bound = (await poll(this.cluster, list, isOver, Infinity, recheckMs)).find(isBound);
      if (bound !== undefined) await attempt(() => this.#bindElsewhere(nameOf(bound)));
    });
    // A pod that stays would take the room of all later ones.
    await Promise.all(names.map((name) => this.remove(`pod/${name}`)));
    return outcome;
  }

  override judge(): Promise<void> {
    return this.#history.judge();
  }

  async #bindElsewhere(name: string): Promise<void> {
    const { api } = this.cluster;
    const { info } = await api.referenceOf(`pod/${name}`);
    const body = { apiVersion: 'v1', kind: 'Binding', metadata: { name }, target: { name: 'elsewhere' } };
    await api.request(buildRequest('create', info, {}, { name, subresource: 'binding', body }));
  }
}

function isBound({ spec }: Pod): boolean {
  return spec.nodeName !== undefined;
}
