/**
 * The built-in stress workload `apps`. Uses a cluster as people do, in a namespace of its own: creates, changes and
 * deletes Deployments, StatefulSets, DaemonSets, Jobs, CronJobs and their pods, and labels, taints and drains nodes. It
 * does not wait for results. The general checks judge the final state, and the workload judges the history.
 */

import { Random } from '../../../base/random.ts';
import { registryPrefix } from '../../../control-plane/apiserver/objects/storage/storage-prefix.ts';
import type { KubeObject } from '../../../kubernetes/api/object-meta.ts';
import { controllerOf, isBeingDeleted, nameOf, uidOf } from '../../../kubernetes/api/object-meta.ts';
import type { Node } from '../../../kubernetes/kinds/node/strategy.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import { isReady } from '../../checks/core/cluster-state.ts';
import type { HistoryClaim } from '../../checks/core/history-checks.ts';
import { historyChecks } from '../../checks/core/history-checks.ts';
import type { Attempt } from '../../common/attempt.ts';
import { attempt, unlessAbsent } from '../../common/attempt.ts';
import type { AppKind } from '../core/app-manifests.ts';
import {
  appKinds,
  attractiveLabel,
  drawApp,
  drawChange,
  fillersOf,
  lateConfigMap,
  modestLabel,
  preemptor,
  smallCpus,
} from '../core/app-manifests.ts';
import { manifest, podSpec, serviceSpec } from '../core/manifests.ts';
import { HistoryInvariants } from '../history-invariants.ts';
import { Workload } from '../workload.ts';

interface App {
  readonly kind: AppKind;
  readonly name: string;
}

const recovery = 'pods that any node can run get ready, and then no more are created';
const appsMax = 5;
/** A drain that meets a budget tries again this often, and then gives up. */
const evictEveryMs = 200;
const evictAttemptsMax = 8;
/** A cluster is settled if it has created no pod for this time. */
const settledMs = 1_000;

export class Apps extends Workload {
  readonly #api = this.cluster.api;
  readonly #scope = { namespace: this.prefix };
  readonly #replies = this.invariant('requests fail only for lack of service or by a conflict');
  readonly #history = new HistoryInvariants(this, Object.keys(historyChecks) as HistoryClaim[], `${this.prefix}/`);
  readonly #apps: App[] = [];
  readonly #changedNodes = new Set<string>();
  #anyNode: Node | undefined;
  #createdMs = 0;

  override async begin(): Promise<void> {
    [this.#anyNode] = await this.#api.list<Node>('nodes');
    await this.#api.create(this.own('Namespace', this.prefix));
    await this.#api.create(this.own('PriorityClass', this.prefix, { value: 1 }));
    await attempt(() => this.#api.create(manifest('ServiceAccount', { name: 'default' }), this.#scope));
    this.follow(`${registryPrefix}pods/${this.prefix}/`, ({ previous }) => {
      if (previous === null) this.#createdMs = this.cluster.nowMs();
    });
    for (let count = 0; count < 2; count += 1) await this.#create(this.randomOf(0));
  }

  operate(_client: number, random: Random): Promise<Attempt<unknown>> {
    const app = this.#apps[random.integer(0, appsMax - 1)];
    const draw = random.fraction();
    return this.request(this.#replies, () => {
      if (app === undefined) return this.#create(random);
      if (draw < 0.08) return this.#changeAround(app, random);
      if (draw < 0.23) return this.#changeNode(random);
      if (draw < 0.45) return this.#changePod(app, random);
      return draw < (app.kind === 'Job' ? 0.75 : 0.58) ? this.#delete(app, random) : this.#change(app, random);
    });
  }

  /**
   * Faults can leave damage that no object shows, such as a wrong count in a cache. So the cluster gets new work when
   * it has converged. Before that, new work could hide what the cluster has left undone.
   */
  override async judge(): Promise<void> {
    if (await this.hasConverged()) {
      const random = this.randomOf(0);
      for (const app of random.chance(0.5) ? this.#apps : []) await attempt(() => this.#change(app, random));
      await this.eventually(recovery, async () => {
        await this.#restore({});
        const pods = await this.#api.list<Pod>('pods', { ...this.#scope, selector: modestLabel });
        // A kubelet rejects a pod if its node got a taint after the scheduler's choice. Such a pod is replaced.
        const admitted = pods.filter(({ status }) => status?.reason !== 'TaintToleration');
        const waiting = admitted.find((pod) => !isReady(pod) && !isBeingDeleted(pod));
        if (waiting !== undefined) return `${nameOf(waiting)} is not Ready`;
        return this.cluster.nowMs() - this.#createdMs < settledMs ? 'pods keep being recreated' : null;
      });
      await attempt(() => this.#fillNodes());
    } else this.invariant(recovery).skipAll('the cluster did not converge');
    await this.#history.judge();
  }

  override async clear(): Promise<void> {
    await this.#restore({ [this.prefix]: null });
    await super.clear();
  }

  /** Offers each node a pod that is just too large, and one that fits exactly. */
  async #fillNodes(): Promise<void> {
    const pods = await this.#api.list<Pod>('pods', { namespace: '' });
    for (const node of await this.#api.list<Node>('nodes'))
      for (const filler of fillersOf(node, pods)) await this.#api.create(filler, this.#scope);
  }

  /** A name comes again soon after its object was deleted. The new object adopts what the old one has left. */
  async #create(random: Random): Promise<void> {
    const kind = random.pick(appKinds);
    const isFree = (name: string): boolean => this.#apps.every((app) => app.name !== name);
    const name =
      Array.from({ length: appsMax * 2 }, (_, index) => `${kind.toLowerCase()}${index}`).find(isFree) ?? kind;
    this.#apps.push({ kind, name });
    for (const object of drawApp(kind, name, { prefix: this.prefix, node: this.#anyNode }, random))
      await this.#api.create(object, this.#scope);
  }

  #delete(app: App, random: Random): Promise<unknown> {
    this.#apps.splice(this.#apps.indexOf(app), 1);
    const propagationPolicy = random.pick(['Background', 'Background', 'Foreground', 'Orphan']);
    return this.#api.delete(`${app.kind.toLowerCase()}/${app.name}`, { ...this.#scope, body: { propagationPolicy } });
  }

  #change({ kind, name }: App, random: Random): Promise<unknown> {
    const reference = `${kind.toLowerCase()}/${name}`;
    const isScaled = (kind === 'Deployment' || kind === 'StatefulSet') && random.chance(0.45);
    if (isScaled) return this.#api.scale(reference, random.integer(0, 5), this.#scope);
    return this.#api.patch(reference, drawChange(kind, random), { ...this.#scope, type: 'strategic' });
  }

  /** Changes what pods need or what follows them, preempts them, or leaves something for a collector. */
  async #changeAround({ name: app }: App, random: Random): Promise<unknown> {
    const api = this.#api;
    const name = this.nextName();
    const draw = random.fraction();
    if (random.chance(0.25))
      return api.create(preemptor(name, { prefix: this.prefix, node: this.#anyNode }), this.#scope);
    if (draw < 0.25) return api.apply(manifest('ConfigMap', { name: lateConfigMap }), this.#scope);
    if (draw < 0.5)
      return api.create(manifest('Pod', { name }, { spec: podSpec({}, { nodeName: name }) }), this.#scope);
    if (draw < 0.75)
      return api.patch(`service/${random.pick(this.#apps).name}`, { spec: serviceSpec(app) }, this.#scope);
    await api.create(manifest('Namespace', { name }));
    await attempt(() => api.create(manifest('Secret', { name, namespace: name })));
    return api.delete(`namespace/${name}`);
  }

  /** Deletes a pod, changes its labels, or resizes it if it is a small one. */
  async #changePod({ kind, name }: App, random: Random): Promise<unknown> {
    const pods = await this.#api.list<Pod>('pods', { ...this.#scope, selector: `app=${name}` });
    if (pods.length === 0) return;
    const pod = random.pick(pods);
    const reference = `pod/${nameOf(pod)}`;
    const { resourceVersion, uid = '' } = pod.metadata;
    if (smallCpus.includes(pod.spec.containers[0]?.resources?.requests?.['cpu'] ?? '') && random.chance(0.4)) {
      const containers = [{ name: 'main', resources: { requests: { cpu: random.pick(smallCpus) } } }];
      const resize = { metadata: { resourceVersion }, spec: { containers } };
      return this.#api.patch(reference, resize, { ...this.#scope, type: 'strategic', subresource: 'resize' });
    }
    const labels = kind === 'Deployment' && random.chance(0.5) ? { app: null } : { [attractiveLabel]: '' };
    if (random.chance(0.3)) return this.#api.patch(reference, { metadata: { resourceVersion, labels } }, this.#scope);
    const isForced = random.chance(0.4);
    if (isForced) this.#history.forced.add(uid);
    const body = { preconditions: { uid }, ...(isForced ? { gracePeriodSeconds: 0 } : {}) };
    return this.#api.delete(reference, { ...this.#scope, body });
  }

  /** Gives a node a label or a taint, or takes it away, or drains the node. The last node stays in service. */
  async #changeNode(random: Random): Promise<unknown> {
    const api = this.#api;
    const nodes = this.cluster.nodes();
    const draw = random.fraction();
    const node = nodes[random.integer(0, Math.max(0, nodes.length - 2))] ?? 'none';
    this.#changedNodes.add(node);
    const labels = { [this.prefix]: random.pick(['yes', 'yes', null]) };
    if (draw < 0.35) return api.patch(`node/${node}`, { metadata: { labels } });
    // With NoExecute alone, pods that tolerate it for a time would be scheduled there and evicted without an end.
    if (draw < 0.6) return this.#taint(node, random.pick([['NoSchedule'], ['NoSchedule', 'NoExecute'], []]));
    await api.patch(`node/${node}`, { spec: { unschedulable: true } });
    for (let round = 0; round < evictAttemptsMax; round += 1) {
      const pods = (await api.list<Pod>('pods', this.#scope)).filter(({ spec }) => spec.nodeName === node);
      const left = pods.filter((pod) => !isBeingDeleted(pod) && controllerOf(pod)?.kind !== 'DaemonSet');
      if (left.length === 0) break;
      // A StatefulSet gives the name again, perhaps on another node.
      for (const pod of left) await attempt(() => api.evict(nameOf(pod), { ...this.#scope, uid: uidOf(pod) }));
      await this.cluster.sleep(evictEveryMs);
    }
    return api.patch(`node/${node}`, { spec: { unschedulable: null } });
  }

  async #taint(node: string, effects: readonly string[]): Promise<void> {
    const { metadata, spec } = await this.#api.get<Node>(`node/${node}`);
    const others = (spec.taints ?? []).filter(({ key }) => key !== this.prefix);
    const taints = [...others, ...effects.map((effect) => ({ key: this.prefix, effect }))];
    await this.#api.patch(`node/${node}`, {
      metadata: { resourceVersion: metadata.resourceVersion },
      spec: { taints },
    });
  }

  /**
   * Removes all blockers for modest pods, and suspends the CronJobs. Is repeated, because a request with an unknown
   * result can still arrive.
   */
  async #restore(labels: object): Promise<void> {
    await this.#api.apply(manifest('ConfigMap', { name: lateConfigMap }), this.#scope);
    for (const cronJob of await this.#api.list<KubeObject>('cronjobs', this.#scope))
      await unlessAbsent(this.#api.patch(`cronjob/${nameOf(cronJob)}`, { spec: { suspend: true } }, this.#scope));
    for (const node of this.#changedNodes) {
      await this.#api.patch(`node/${node}`, { metadata: { labels }, spec: { unschedulable: null } });
      await this.#taint(node, []);
    }
  }
}
