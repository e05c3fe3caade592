/**
 * Sends requests to a Service while its Deployment is updated and scaled. Pods and clients are on the last node. If
 * that node has no fault, no request may be lost, whatever happens to the masters. There is one exception, as in
 * Kubernetes: with faults, the proxy may hear too late that a pod terminates, and a request can be cut off by its end.
 */

import { Random } from '../../../base/random.ts';
import { ClusterOptionsError } from '../../../cluster/options/options.ts';
import { isBeingDeleted } from '../../../kubernetes/api/object-meta.ts';
import type { Deployment } from '../../../kubernetes/kinds/deployment/strategy.ts';
import { untouchedNodes } from '../../checks/core/history.ts';
import { hostname } from '../../checks/core/pod-rules.ts';
import type { Attempt } from '../../common/attempt.ts';
import { attempt } from '../../common/attempt.ts';
import { ServiceClient } from '../../common/service-client.ts';
import { imagePatch, podSpec, quickProbe, replicatedSpec, serviceSpec } from '../core/manifests.ts';
import { lastSegment } from '../core/names.ts';
import { Workload } from '../workload.ts';
import { rolloutProblem } from './rollouts.ts';

interface Loss {
  readonly text: string;
  /** A terminating pod had accepted the request. */
  readonly isCutOff: boolean;
}

const changeChance = 0.02;

export class Service extends Workload {
  readonly #node = this.cluster.nodes().at(-1) ?? '';
  readonly #client = new ServiceClient(this.cluster, this.#node);
  readonly #losses: Loss[] = [];
  /** The names of the pods that were deleted. */
  readonly #terminating = new Set<string>();
  #version = 0;

  override async begin(): Promise<void> {
    const { cluster, prefix: name } = this;
    if (!this.isSimulated || this.#node === '')
      throw new ClusterOptionsError(
        'the workload service needs a simulated cluster with a node: pass simulated and nodes',
      );
    // It still serves for a moment when it is asked to end, as servers do.
    const annotations = { 'threemaster.dev/ready-delay-ms': '50', 'threemaster.dev/stop-latency-ms': '100' };
    const place = { nodeSelector: { [hostname]: this.#node }, priorityClassName: 'system-cluster-critical' };
    const pod = podSpec({ readinessProbe: quickProbe }, { ...place, terminationGracePeriodSeconds: 30 });
    const strategy = { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } };
    const spec = { strategy, ...replicatedSpec(name, 2, pod, { annotations }) };
    await cluster.api.create(this.own('Deployment', name, { spec }));
    await cluster.api.create(this.own('Service', name, { spec: serviceSpec(name) }));
    await this.settle(async () => (await this.#ask())?.text ?? null);
    this.follow(`/registry/pods/default/${name}-`, ({ key, value }) => {
      if (value === null || isBeingDeleted(JSON.parse(value))) this.#terminating.add(lastSegment(key));
    });
  }

  operate(_client: number, random: Random): Promise<Attempt<void>> {
    if (random.chance(changeChance)) void attempt(() => this.#change(random.pick([0, 0, 0, 0, 1, 2, 3, 4])));
    return this.measure(async () => {
      const loss = await this.#ask();
      if (loss === null) return;
      this.#losses.push(loss);
      throw new Error(loss.text);
    });
  }

  override async judge(): Promise<void> {
    if (!untouchedNodes(this.cluster.nodes(), this.faults).has(this.#node)) return;
    const losses = this.#losses.filter(({ isCutOff }) => !isCutOff || this.faults?.length === 0);
    this.invariant('a Service on a node without faults answers every request').conclude(losses.map(({ text }) => text));
  }

  async #ask(): Promise<Loss | null> {
    const outcome = await this.#client.get(`default/${this.prefix}`, 80);
    if (outcome.type === 'answered') return null;
    const isCutOff = outcome.type === 'lost' && this.#terminating.has(outcome.pod);
    return { text: `a request was ${outcome.type}: ${outcome.message}`, isCutOff };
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
    if (replicas > 0 && rolloutProblem(deployment) === null)
      return api.patch(reference, { metadata: { resourceVersion }, spec: { replicas } });
    this.#version += 1;
    return api.patch(reference, imagePatch(`web:${this.#version}`), { type: 'strategic' });
  }
}
