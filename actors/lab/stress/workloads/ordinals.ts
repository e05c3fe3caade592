/** Creates StatefulSets, waits until they are ready, and deletes them. Their pods must start one after another. */
import type { KubernetesObject, NewObject } from '../../../../src/kubernetes/api/kubernetes-object.ts';
import type { OutcomeKind } from '../../../../src/tools/lab/stress/meter.ts';
import { startedInOrder } from '../../../../src/tools/lab/stress/pod-checks.ts';
import type { Finding } from '../../../../src/tools/lab/stress/verdict.ts';
import { attempt } from '../../attempt.ts';
import type { Workload, WorkloadContext } from '../context.ts';
import { PodInvariants } from '../pod-invariants.ts';

interface StatefulSet extends KubernetesObject {
  readonly status?: { readonly readyReplicas?: number };
}

const replicas = 3;
const readyWithinMs = 30_000;

export class Ordinals implements Workload {
  readonly #context: WorkloadContext;
  readonly #invariants: PodInvariants;
  #made = 0;

  constructor(context: WorkloadContext) {
    this.#context = context;
    this.#invariants = new PodInvariants(context, { 'the pods of a StatefulSet start in order': startedInOrder() });
  }

  async operate(): Promise<OutcomeKind> {
    const { cluster, prefix } = this.#context;
    this.#made += 1;
    const name = `${prefix}-${this.#made}`;
    const { type } = await this.#context.measure(async () => {
      await cluster.api.create(statefulSetOf(name, prefix));
      const isReady = ({ status }: StatefulSet): boolean => status?.readyReplicas === replicas;
      await cluster.waitFor<StatefulSet>(`statefulset/${name}`, isReady, { timeoutMs: readyWithinMs });
    });
    await attempt(() => cluster.api.delete(`statefulset/${name}`));
    return type;
  }

  judge(): Promise<readonly Finding[]> {
    return this.#invariants.findings();
  }

  clear(): Promise<void> {
    return this.#context.removeOwn('statefulsets');
  }
}

function statefulSetOf(name: string, prefix: string): NewObject {
  const labels = { app: name };
  const pod = { terminationGracePeriodSeconds: 1, containers: [{ name: 'main', image: 'web' }] };
  const spec = { replicas, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: pod } };
  return { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name, labels: { stress: prefix } }, spec };
}
