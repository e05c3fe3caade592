/**
 * Sends requests to a Service while its Deployment is updated and scaled. Pods and clients are on the last node. If
 * that node has no fault, no request may be lost, whatever happens to the masters.
 */
import type { Deployment } from '../../../../src/kubernetes/kinds/deployment/strategy.ts';
import { untouchedNodes } from '../../../../src/tools/lab/checks/history.ts';
import type { OutcomeKind } from '../../../../src/tools/lab/stress/meter.ts';
import { type Finding, findingOf } from '../../../../src/tools/lab/stress/verdict.ts';
import { ClusterOptionsError } from '../../../cluster/options/options.ts';
import { attempt } from '../../attempt.ts';
import { ServiceClient } from '../../service-client.ts';
import type { Workload, WorkloadContext } from '../context.ts';

const changeChance = 0.02;

export class Service implements Workload {
  readonly #context: WorkloadContext;
  readonly #node: string;
  readonly #client: ServiceClient;
  readonly #lost: string[] = [];
  #version = 0;

  constructor(context: WorkloadContext) {
    this.#context = context;
    this.#node = context.cluster.nodes().at(-1) ?? '';
    if (!context.isSimulated || this.#node === '')
      throw new ClusterOptionsError(
        'the workload service needs a simulated cluster with a node: pass simulated and nodes',
      );
    this.#client = new ServiceClient(context.cluster, this.#node);
  }

  async begin(): Promise<void> {
    const { cluster, prefix: name } = this.#context;
    const metadata = { name, labels: { stress: name } };
    const labels = { app: name };
    // It finishes what it has begun when it is asked to end, as servers do.
    const annotations = { 'threemaster.dev/ready-delay-ms': '50', 'threemaster.dev/stop-latency-ms': '100' };
    const containers = [
      { name: 'main', image: 'shop:0', readinessProbe: { tcpSocket: { port: 80 }, periodSeconds: 1 } },
    ];
    const pod = {
      nodeSelector: { 'kubernetes.io/hostname': this.#node },
      priorityClassName: 'system-cluster-critical',
      containers,
    };
    const strategy = { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } };
    const spec = {
      replicas: 2,
      selector: { matchLabels: labels },
      strategy,
      template: { metadata: { labels, annotations }, spec: pod },
    };
    await cluster.api.create({ apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec });
    await cluster.api.create({
      apiVersion: 'v1',
      kind: 'Service',
      metadata,
      spec: { selector: labels, ports: [{ port: 80 }] },
    });
    await this.#context.settle(() => this.#ask());
  }

  async operate(client: number): Promise<OutcomeKind> {
    const random = this.#context.randomOf(client);
    if (random.chance(changeChance)) void attempt(() => this.#change(random.pick([0, 0, 0, 0, 1, 2, 3, 4])));
    const { type } = await this.#context.measure(async () => {
      const fault = await this.#ask();
      if (fault !== null) throw new Error(this.#lost[this.#lost.push(fault) - 1]);
    });
    return type;
  }

  async judge(): Promise<readonly Finding[]> {
    const { cluster, name, faults } = this.#context;
    const isPromised = untouchedNodes(cluster.nodes(), faults).has(this.#node);
    return isPromised ? [findingOf(name, 'a Service on a node without faults answers every request', this.#lost)] : [];
  }

  async clear(): Promise<void> {
    for (const resource of ['deployments', 'services']) await this.#context.removeOwn(resource);
  }

  async #ask(): Promise<string | null> {
    const outcome = await this.#client.get(`default/${this.#context.prefix}`, 80);
    return outcome.type === 'answered' ? null : `a request was ${outcome.type}: ${outcome.message}`;
  }

  /**
   * Scales the Deployment, or updates it for 0. It is not scaled during a rollout: Kubernetes then scales all
   * ReplicaSets in proportion, and may end the only available pods.
   */
  async #change(replicas: number): Promise<unknown> {
    const { api } = this.#context.cluster;
    const reference = `deployment/${this.#context.prefix}`;
    const { metadata, spec, status = {} } = await api.get<Deployment>(reference);
    const counts = [status.replicas, status.updatedReplicas, status.availableReplicas];
    const isRolledOut =
      status.observedGeneration === metadata.generation && counts.every((count) => count === spec.replicas);
    if (replicas > 0 && isRolledOut)
      return api.patch(reference, { metadata: { resourceVersion: metadata.resourceVersion }, spec: { replicas } });
    this.#version += 1;
    const containers = [{ name: 'main', image: `shop:${this.#version}` }];
    return api.patch(reference, { spec: { template: { spec: { containers } } } }, { type: 'strategic' });
  }
}
