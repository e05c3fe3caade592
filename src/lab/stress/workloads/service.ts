/**
 * The built-in stress workload `service`. Sends requests to a Service while its Deployment is updated and scaled. Pods
 * and clients are on the last node. No request may be lost unless a fault explains that very loss.
 */

import { Random } from '../../../base/random.ts';
import { hasShortcut } from '../../../base/shortcuts.ts';
import { ClusterOptionsError } from '../../../cluster/options/options.ts';
import { isBeingDeleted } from '../../../kubernetes/api/object-meta.ts';
import { isConditionTrue } from '../../../kubernetes/kinds/condition.ts';
import type { Deployment } from '../../../kubernetes/kinds/deployment/strategy.ts';
import { unknownFaults } from '../../checks/core/exemptions.ts';
import { hostname } from '../../checks/core/pod-rules.ts';
import type { Attempt } from '../../common/attempt.ts';
import { attempt } from '../../common/attempt.ts';
import { ServiceClient } from '../../common/service-client.ts';
import { imagePatch, podSpec, quickProbe, replicatedSpec, serviceSpec } from '../core/manifests.ts';
import { lastSegment } from '../core/names.ts';
import { exemptedRequests, type ServiceRequest, stopMs } from '../core/service-requests.ts';
import { Workload } from '../workload.ts';
import { rolloutProblem } from './rollouts.ts';

const changeChance = 0.02;

export class Service extends Workload {
  readonly #node = this.cluster.nodes().at(-1) ?? '';
  readonly #client = new ServiceClient(this.cluster, this.#node);
  readonly #requests: ServiceRequest[] = [];
  readonly #deletedMs = new Map<string, number>();
  readonly #nodeLostMs: number[] = [];
  #version = 0;

  override async begin(): Promise<void> {
    const { cluster, prefix: name } = this;
    if (!this.isSimulated || this.#node === '')
      throw new ClusterOptionsError(
        'the workload service needs a simulated cluster with a node: pass simulated and nodes',
      );
    // If the kubelet does not wait for the proxies, a correct server does.
    const servesMs = hasShortcut(cluster.inspection.options.timing, 'gentleTermination') ? stopMs : 2 * stopMs;
    const annotations = { 'threemaster.dev/ready-delay-ms': '50', 'threemaster.dev/stop-latency-ms': `${servesMs}` };
    const placement = { nodeSelector: { [hostname]: this.#node }, priorityClassName: 'system-cluster-critical' };
    const pod = podSpec({ readinessProbe: quickProbe }, { ...placement, terminationGracePeriodSeconds: 30 });
    const strategy = { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } };
    const spec = { strategy, ...replicatedSpec(name, 2, pod, { annotations }) };
    await cluster.api.create(this.own('Deployment', name, { spec }));
    await cluster.api.create(this.own('Service', name, { spec: serviceSpec(name) }));
    await this.settle(async () => (await this.#ask()).loss);
    this.follow(`/registry/pods/default/${name}-`, ({ key, value }) => {
      const isDeleted = value === null || isBeingDeleted(JSON.parse(value));
      if (isDeleted && !this.#deletedMs.has(lastSegment(key))) this.#deletedMs.set(lastSegment(key), cluster.nowMs());
    });
    this.follow(`/registry/nodes/${this.#node}`, ({ key, value }) => {
      const isReady = value !== null && isConditionTrue(JSON.parse(value).status?.conditions, 'Ready');
      if (lastSegment(key) === this.#node && !isReady) this.#nodeLostMs.push(cluster.nowMs());
    });
  }

  operate(_client: number, random: Random): Promise<Attempt<void>> {
    if (random.chance(changeChance)) void attempt(() => this.#change(random.pick([0, 0, 0, 0, 1, 2, 3, 4])));
    return this.measure(async () => {
      const request = await this.#ask();
      this.#requests.push(request);
      if (request.loss !== null) throw new Error(request.loss);
    });
  }

  override async judge(): Promise<void> {
    const invariant = this.invariant('a Service on a node without faults answers every request');
    const requests = this.#requests;
    const history = {
      node: this.#node,
      pods: `default/${this.prefix}-`,
      requests,
      deletedMs: this.#deletedMs,
      nodeLostMs: this.#nodeLostMs,
    };
    const reasons = exemptedRequests(history, this.exemptions);
    invariant.isApplied = reasons.length === 0 || reasons.includes(null);
    for (const [index, { loss, untilMs }] of requests.entries()) {
      const reason = reasons[index] ?? null;
      if (reason !== null) invariant.skip(reason);
      else if (this.exemptions.areKnown) invariant.note(loss, { atMs: untilMs });
      else if (loss !== null) invariant.doubt ??= `${loss}; ${unknownFaults}`;
    }
    if (await this.hasConverged())
      await this.eventually('a Service answers again when the faults have ended', async () => (await this.#ask()).loss);
  }

  async #ask(): Promise<ServiceRequest> {
    const fromMs = this.cluster.nowMs();
    const outcome = await this.#client.get(`default/${this.prefix}`, 80);
    const times = { fromMs, untilMs: this.cluster.nowMs() };
    if (outcome.type === 'replied') return { loss: null, ...times };
    const loss = `a request was ${outcome.type}: ${outcome.message}`;
    return { loss, ...times, ...(outcome.type === 'lost' && { pod: outcome.pod }) };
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
