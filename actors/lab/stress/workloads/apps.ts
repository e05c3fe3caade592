/**
 * Uses a cluster as people do, in a namespace of its own: creates, scales, updates and deletes Deployments,
 * StatefulSets, DaemonSets and Jobs, resizes and deletes their pods, and labels and drains nodes. It does not wait for
 * results. The general checks judge the final state, and the workload judges the history.
 */

import type { Random } from '../../../../src/base/random.ts';
import { controllerOf, isBeingDeleted, nameOf, uidOf } from '../../../../src/kubernetes/api/object-meta.ts';
import { milliValueOf, parseQuantity } from '../../../../src/kubernetes/api/quantity.ts';
import type { Node } from '../../../../src/kubernetes/kinds/node/strategy.ts';
import type { Pod } from '../../../../src/kubernetes/kinds/pod/types.ts';
import { isReady } from '../../../../src/tools/lab/checks/cluster-state.ts';
import type { HistoryClaim } from '../../../../src/tools/lab/checks/history-checks.ts';
import { historyChecks } from '../../../../src/tools/lab/checks/history-checks.ts';
import {
  type AppKind,
  appKinds,
  drawApp,
  modestLabel,
  smallCpus,
} from '../../../../src/tools/lab/stress/app-manifests.ts';
import type { OutcomeKind } from '../../../../src/tools/lab/stress/meter.ts';
import { type Finding, findingOf } from '../../../../src/tools/lab/stress/verdict.ts';
import type { WorkloadInvariant } from '../../../../src/tools/lab/stress/workload-invariant.ts';
import { attempt } from '../../attempt.ts';
import type { Workload, WorkloadContext } from '../context.ts';
import { HistoryInvariants } from '../history-invariants.ts';

interface App {
  readonly kind: AppKind;
  readonly name: string;
}

const appsMax = 5;
/** A drain that meets a budget tries again this often, and then gives up. */
const evictEveryMs = 200;
const evictAttemptsMax = 8;

export class Apps implements Workload {
  readonly #context: WorkloadContext;
  readonly #place: { readonly namespace: string };
  readonly #invariants: HistoryInvariants;
  readonly #answers: WorkloadInvariant;
  readonly #apps: App[] = [];
  readonly #changedNodes = new Set<string>();
  #nodeCpuMillis = 0;
  #made = 0;

  constructor(context: WorkloadContext) {
    this.#context = context;
    this.#place = { namespace: context.prefix };
    this.#answers = context.invariant('requests fail only for lack of service or by a conflict');
    this.#invariants = new HistoryInvariants(
      context,
      Object.keys(historyChecks) as HistoryClaim[],
      `${context.prefix}/`,
    );
  }

  async begin(): Promise<void> {
    const { cluster, prefix: name } = this.#context;
    const [node] = await cluster.api.list<Node>('nodes');
    const cpu = parseQuantity(node?.status?.allocatable?.['cpu'] ?? '');
    this.#nodeCpuMillis = cpu === undefined ? 0 : milliValueOf(cpu);
    await cluster.api.create({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
    await cluster.api.create({
      apiVersion: 'scheduling.k8s.io/v1',
      kind: 'PriorityClass',
      metadata: { name },
      value: 1,
    });
    await attempt(() =>
      cluster.api.create({ apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'default' } }, this.#place),
    );
    for (let count = 0; count < 2; count += 1) await this.#create(this.#context.randomOf(0));
  }

  operate(client: number): Promise<OutcomeKind> {
    const random = this.#context.randomOf(client);
    const app = this.#apps[random.integer(0, appsMax - 1)];
    const draw = random.fraction();
    return this.#context.request(this.#answers, () => {
      if (app === undefined) return this.#create(random);
      if (draw < 0.02) return this.#passNamespace();
      if (draw < 0.15) return this.#changeNode(random);
      if (draw < 0.35) return this.#changePod(app, random);
      return draw < 0.5 || app.kind === 'Job' ? this.#delete(app, random) : this.#change(app, random);
    });
  }

  async judge(): Promise<readonly Finding[]> {
    const context = this.#context;
    const waiting = await context.settle(async () => {
      await attempt(() => this.#restoreNodes({}));
      const pods = await attempt(() =>
        context.cluster.api.list<Pod>('pods', { ...this.#place, selector: modestLabel }),
      );
      const pod = pods.type === 'done' ? pods.value.find((each) => !isReady(each) && !isBeingDeleted(each)) : undefined;
      return pod === undefined ? null : `${nameOf(pod)} is not Ready`;
    });
    const ready = findingOf(context.name, 'pods that any node can run get ready', waiting === null ? [] : [waiting]);
    return [this.#answers.finding(), ready, ...(await this.#invariants.findings())];
  }

  async clear(): Promise<void> {
    const { prefix } = this.#context;
    for (const resource of ['namespace', 'priorityclass']) await this.#context.remove(`${resource}/${prefix}`);
    await this.#restoreNodes({ [prefix]: null });
  }

  /** A name comes again soon after its object was deleted. */
  async #create(random: Random): Promise<void> {
    const { cluster, prefix } = this.#context;
    const kind = random.pick(appKinds);
    const isFree = (name: string): boolean => this.#apps.every((app) => app.name !== name);
    const name =
      Array.from({ length: appsMax * 2 }, (_, index) => `${kind.toLowerCase()}${index}`).find(isFree) ?? kind;
    this.#apps.push({ kind, name });
    for (const object of drawApp(kind, name, { prefix, nodeCpuMillis: this.#nodeCpuMillis }, random))
      await cluster.api.create(object, this.#place);
  }

  async #delete(app: App, random: Random): Promise<void> {
    this.#apps.splice(this.#apps.indexOf(app), 1);
    const body = { propagationPolicy: random.pick(['Background', 'Background', 'Foreground']) };
    await this.#context.cluster.api.delete(`${app.kind.toLowerCase()}/${app.name}`, { ...this.#place, body });
  }

  #change({ kind, name }: App, random: Random): Promise<unknown> {
    const { api } = this.#context.cluster;
    const reference = `${kind.toLowerCase()}/${name}`;
    if (kind !== 'DaemonSet' && random.chance(0.5)) return api.scale(reference, random.integer(0, 5), this.#place);
    this.#made += 1;
    const containers = [{ name: 'main', image: `web:${this.#made % 4}` }];
    return api.patch(
      reference,
      { spec: { template: { spec: { containers } } } },
      { ...this.#place, type: 'strategic' },
    );
  }

  /** Creates a namespace with an object, and deletes it. */
  async #passNamespace(): Promise<void> {
    const { cluster, prefix } = this.#context;
    this.#made += 1;
    const name = `${prefix}-${this.#made}`;
    await cluster.api.create({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
    await attempt(() => cluster.api.create({ apiVersion: 'v1', kind: 'Secret', metadata: { name, namespace: name } }));
    await cluster.api.delete(`namespace/${name}`);
  }

  /** Deletes a pod, or resizes it if it is a small one. */
  async #changePod({ name }: App, random: Random): Promise<unknown> {
    const { api } = this.#context.cluster;
    const pods = await api.list<Pod>('pods', { ...this.#place, selector: `app=${name}` });
    if (pods.length === 0) return;
    const pod = random.pick(pods);
    if (smallCpus.includes(pod.spec.containers[0]?.resources?.requests?.['cpu'] ?? '') && random.chance(0.6)) {
      const containers = [{ name: 'main', resources: { requests: { cpu: random.pick(smallCpus) } } }];
      const resize = { metadata: { resourceVersion: pod.metadata.resourceVersion }, spec: { containers } };
      return api.patch(`pod/${nameOf(pod)}`, resize, { ...this.#place, type: 'strategic', subresource: 'resize' });
    }
    const isForced = random.chance(0.4);
    if (isForced) this.#invariants.forced.add(uidOf(pod));
    const body = { preconditions: { uid: uidOf(pod) }, ...(isForced ? { gracePeriodSeconds: 0 } : {}) };
    return api.delete(`pod/${nameOf(pod)}`, { ...this.#place, body });
  }

  /** Gives a node a label or takes it away, or drains the node. The last node stays in service. */
  async #changeNode(random: Random): Promise<unknown> {
    const { cluster, prefix } = this.#context;
    const { api } = cluster;
    const node = cluster.nodes()[random.integer(0, Math.max(0, cluster.nodes().length - 2))] ?? 'none';
    this.#changedNodes.add(node);
    if (random.chance(0.4))
      return api.patch(`node/${node}`, { metadata: { labels: { [prefix]: random.pick(['yes', 'yes', null]) } } });
    await api.patch(`node/${node}`, { spec: { unschedulable: true } });
    for (let round = 0; round < evictAttemptsMax; round += 1) {
      const pods = (await api.list<Pod>('pods', this.#place)).filter(({ spec }) => spec.nodeName === node);
      const left = pods.filter((pod) => !isBeingDeleted(pod) && controllerOf(pod)?.kind !== 'DaemonSet');
      if (left.length === 0) break;
      // A StatefulSet gives the name again, perhaps on another node.
      for (const pod of left) await attempt(() => api.evict(nameOf(pod), { ...this.#place, uid: uidOf(pod) }));
      await cluster.sleep(evictEveryMs);
    }
    return api.patch(`node/${node}`, { spec: { unschedulable: null } });
  }

  /** Is repeated, because a request with an unknown result can still take effect. */
  async #restoreNodes(labels: object): Promise<void> {
    for (const node of this.#changedNodes)
      await this.#context.cluster.api.patch(`node/${node}`, { metadata: { labels }, spec: { unschedulable: null } });
  }
}
