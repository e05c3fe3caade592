/**
 * Creates pairs of pods for a node that has room for only one of them. When one is bound, the client tries to bind it
 * again, like a scheduler that does not know yet that another one has taken over.
 */

import type { NewObject } from '../../../../src/kubernetes/api/kubernetes-object.ts';
import { milliValueOf, parseQuantity } from '../../../../src/kubernetes/api/quantity.ts';
import type { Node } from '../../../../src/kubernetes/kinds/node/strategy.ts';
import type { Pod } from '../../../../src/kubernetes/kinds/pod/types.ts';
import type { OutcomeKind } from '../../../../src/tools/lab/stress/meter.ts';
import type { Finding } from '../../../../src/tools/lab/stress/verdict.ts';
import { buildRequest } from '../../../cluster/api/build-request.ts';
import { attempt } from '../../attempt.ts';
import type { Workload, WorkloadContext } from '../context.ts';
import { HistoryInvariants } from '../history-invariants.ts';

/** The share of the processors of a node that a pod requests. */
const share = 0.6;
const lookMs = 50;
const image = 'registry.k8s.io/pause:3.10';

export class Placements implements Workload {
  readonly #context: WorkloadContext;
  readonly #invariants: HistoryInvariants;
  #made = 0;

  constructor(context: WorkloadContext) {
    this.#context = context;
    this.#invariants = new HistoryInvariants(context, [
      'no node gets more pods than it has room for',
      'no pod is bound twice',
    ]);
  }

  async operate(client: number): Promise<OutcomeKind> {
    const { cluster, prefix } = this.#context;
    this.#made += 1;
    const pair = `${prefix}-${this.#made}`;
    const names = [`${pair}-0`, `${pair}-1`];
    const { type } = await this.#context.measure(async () => {
      const node = await cluster.api.get<Node>(`node/${this.#context.randomOf(client).pick(cluster.nodes())}`);
      await Promise.all(names.map((name) => cluster.api.create(podOf(name, { stress: prefix, pair }, node))));
      const bound = await this.#firstBound(pair);
      if (bound !== null) await attempt(() => this.#bindElsewhere(bound));
    });
    // A pod that stays would take the room of all later ones.
    await Promise.all(names.map((name) => this.#context.remove(`pod/${name}`)));
    return type;
  }

  judge(): Promise<readonly Finding[]> {
    return this.#invariants.findings();
  }

  clear(): Promise<void> {
    return this.#context.removeOwn('pods');
  }

  /** Resolves with the name of a pod that has a node. Null if the pods are gone, or if the run is over. */
  async #firstBound(pair: string): Promise<string | null> {
    const { cluster, signal } = this.#context;
    while (!signal.aborted) {
      await cluster.sleep(lookMs);
      const pods = await cluster.api.list<Pod>('pods', { selector: `pair=${pair}` });
      const bound = pods.find(({ spec }) => spec.nodeName !== undefined);
      if (bound !== undefined || pods.length === 0) return bound?.metadata.name ?? null;
    }
    return null;
  }

  async #bindElsewhere(name: string): Promise<void> {
    const { api } = this.#context.cluster;
    const { info } = await api.referenceOf(`pod/${name}`);
    const body = { apiVersion: 'v1', kind: 'Binding', metadata: { name }, target: { name: 'elsewhere' } };
    await api.request(buildRequest('create', info, {}, { name, subresource: 'binding', body }));
  }
}

function podOf(name: string, labels: Readonly<Record<string, string>>, { metadata, status }: Node): NewObject {
  const processors = parseQuantity(status?.allocatable?.['cpu'] ?? '');
  const requests = { cpu: `${Math.ceil((processors === undefined ? 0 : milliValueOf(processors)) * share)}m` };
  const spec = {
    nodeSelector: { 'kubernetes.io/hostname': metadata.name },
    terminationGracePeriodSeconds: 1,
    containers: [{ name: 'main', image, resources: { requests } }],
  };
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name, labels }, spec };
}
