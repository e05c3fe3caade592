/**
 * Sends requests to a Service while its Deployment is updated and scaled. Pods and clients are on the last node. If
 * that node has no fault, no request may be lost, whatever happens to the masters.
 */

import { Random } from '../../../base/random.ts';
import { ClusterOptionsError } from '../../../cluster/options/options.ts';
import type { Deployment } from '../../../kubernetes/kinds/deployment/strategy.ts';
import type { Attempt } from '../../attempt.ts';
import { attempt } from '../../attempt.ts';
import { untouchedNodes } from '../../core/checks/history.ts';
import { hostname } from '../../core/checks/pod-rules.ts';
import { imagePatch, podSpec, quickProbe, replicatedSpec, serviceSpec } from '../../core/stress/manifests.ts';
import { ServiceClient } from '../../service-client.ts';
import { Workload } from '../workload.ts';
import { rolloutFault } from './rollouts.ts';

const changeChance = 0.02;

export class Service extends Workload {
  readonly #node = this.cluster.nodes().at(-1) ?? '';
  readonly #client = new ServiceClient(this.cluster, this.#node);
  readonly #lost: string[] = [];
  #version = 0;

  override async begin(): Promise<void> {
    const { cluster, prefix: name } = this;
    if (!this.isSimulated || this.#node === '')
      throw new ClusterOptionsError(
        'the workload service needs a simulated cluster with a node: pass simulated and nodes',
      );
    // It finishes what it has begun when it is asked to end, as servers do.
    const annotations = { 'threemaster.dev/ready-delay-ms': '50', 'threemaster.dev/stop-latency-ms': '100' };
    const place = { nodeSelector: { [hostname]: this.#node }, priorityClassName: 'system-cluster-critical' };
    const pod = podSpec({ readinessProbe: quickProbe }, { ...place, terminationGracePeriodSeconds: 30 });
    const strategy = { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } };
    const spec = { strategy, ...replicatedSpec(name, 2, pod, { annotations }) };
    await cluster.api.create(this.own('Deployment', name, { spec }));
    await cluster.api.create(this.own('Service', name, { spec: serviceSpec(name) }));
    await this.settle(() => this.#ask());
  }

  operate(_client: number, random: Random): Promise<Attempt<void>> {
    if (random.chance(changeChance)) void attempt(() => this.#change(random.pick([0, 0, 0, 0, 1, 2, 3, 4])));
    return this.measure(async () => {
      const fault = await this.#ask();
      if (fault !== null) throw new Error(this.#lost[this.#lost.push(fault) - 1]);
    });
  }

  override async judge(): Promise<void> {
    if (untouchedNodes(this.cluster.nodes(), this.faults).has(this.#node))
      this.invariant('a Service on a node without faults answers every request').conclude(this.#lost);
  }

  async #ask(): Promise<string | null> {
    const outcome = await this.#client.get(`default/${this.prefix}`, 80);
    return outcome.type === 'answered' ? null : `a request was ${outcome.type}: ${outcome.message}`;
  }

  /**
   * Scales the Deployment, or updates it for 0. It is not scaled during a rollout: Kubernetes then scales all
   * ReplicaSets in proportion, and may end the only available pods.
   */
  async #change(replicas: number): Promise<unknown> {
    const { api } = this.cluster;
    const reference = `deployment/${this.prefix}`;
    const deployment = await api.get<Deployment>(reference);
    const { resourceVersion } = deployment.metadata;
    if (replicas > 0 && rolloutFault(deployment) === null)
      return api.patch(reference, { metadata: { resourceVersion }, spec: { replicas } });
    this.#version += 1;
    return api.patch(reference, imagePatch(`web:${this.#version}`), { type: 'strategic' });
  }
}
