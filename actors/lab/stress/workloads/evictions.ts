/**
 * Puts pods on a node that has stopped reporting: a Node object without a kubelet. The pods must be evicted, so that
 * their controllers can replace them on other nodes.
 */
import type { NewObject } from '../../../../src/kubernetes/api/kubernetes-object.ts';
import type { OutcomeKind } from '../../../../src/tools/lab/stress/meter.ts';
import { type Finding, unknownFinding } from '../../../../src/tools/lab/stress/verdict.ts';
import { partsOf } from '../../../cluster/cluster.ts';
import { attempt } from '../../attempt.ts';
import { patienceMs, type Workload, type WorkloadContext } from '../context.ts';

const claim = 'the pods of a dead node are evicted';
/** No kubelet confirms that the pods have ended. */
const atOnce = { body: { gracePeriodSeconds: 0 } };

export class Evictions implements Workload {
  readonly #context: WorkloadContext;
  readonly #node: string;
  #made = 0;

  constructor(context: WorkloadContext) {
    this.#context = context;
    this.#node = `${context.prefix}-dead`;
  }

  async begin(): Promise<void> {
    const status = { conditions: [{ type: 'Ready', status: 'True' }] };
    const node = { metadata: { name: this.#node }, spec: { unschedulable: true }, status };
    await this.#context.cluster.api.create({ apiVersion: 'v1', kind: 'Node', ...node });
  }

  /** Removes the pods that were evicted, and adds one if none is left. */
  async operate(): Promise<OutcomeKind> {
    const { api } = this.#context.cluster;
    const { type } = await this.#context.measure(async () => {
      const pods = await this.#context.listOwn('pods');
      const evicted = pods.filter(({ metadata }) => metadata.deletionTimestamp !== undefined);
      for (const { metadata } of evicted) await api.delete(`pod/${metadata.name}`, atOnce);
      if (evicted.length === pods.length) await api.create(this.#nextPod());
    });
    return type;
  }

  async judge(): Promise<readonly Finding[]> {
    const { cluster, name } = this.#context;
    if (cluster.nodes().length === 0)
      return [unknownFinding(name, claim, 'nothing is evicted while all nodes are dead')];
    const leftOver = async (): Promise<string | null> => {
      const left = (await this.#context.listOwn('pods')).find(
        ({ metadata }) => metadata.deletionTimestamp === undefined,
      );
      return left === undefined ? null : `${left.metadata.name} is still on ${this.#node}`;
    };
    return [await this.#context.eventually(claim, leftOver, partsOf(cluster).options.timing.nodeGraceMs + patienceMs)];
  }

  async clear(): Promise<void> {
    const { api } = this.#context.cluster;
    for (const { metadata } of await this.#context.listOwn('pods'))
      await attempt(() => api.delete(`pod/${metadata.name}`, atOnce));
    await api.delete(`node/${this.#node}`);
  }

  #nextPod(): NewObject {
    const { prefix } = this.#context;
    this.#made += 1;
    const tolerations = [
      { key: 'node.kubernetes.io/unreachable', operator: 'Exists', effect: 'NoExecute', tolerationSeconds: 1 },
    ];
    const spec = { nodeName: this.#node, tolerations, containers: [{ name: 'main', image: 'web' }] };
    return {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: `${prefix}-${this.#made}`, labels: { stress: prefix } },
      spec,
    };
  }
}
