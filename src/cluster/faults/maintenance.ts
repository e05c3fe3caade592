/**
 * Implements the faults `rollout` and `drain` of fault plans. They use only the Kubernetes API, as kubectl does, and
 * take time, so `FaultRun` calls their `advance` periodically until they are complete.
 */

import type { Random } from '../../base/random.ts';
import {
  controllerOf,
  isBeingDeleted,
  type KubeObject,
  nameOf,
  namespaceOf,
  uidOf,
} from '../../kubernetes/api/object-meta.ts';
import { isNotFound } from '../../kubernetes/api/status-errors.ts';
import type { Node } from '../../kubernetes/kinds/node/strategy.ts';
import { isTerminalPhase } from '../../kubernetes/kinds/pod/phase.ts';
import type { Pod } from '../../kubernetes/kinds/pod/types.ts';
import { type SettlingResource, unsettled } from '../../kubernetes/kinds/unsettled.ts';
import type { FabricClock } from '../../runtime/fabric/fabric.ts';
import { Deadline } from '../../waiting/deadline.ts';
import { retry } from '../../waiting/retry.ts';
import type { ApiClient } from '../api/api-client.ts';
import type { LifecycleQueue } from '../fabric/lifecycle-queue.ts';
import { describePods, type PodChoice } from './core/pod-targets.ts';
import type { InjectedFault } from './core/report.ts';
import { controllerName, type NamedController, type RolloutChoice } from './core/rollout-targets.ts';
import { takeShare } from './core/targets.ts';
import { listPods } from './labelled-targets.ts';

export interface MaintenanceWorld {
  readonly api: Pick<ApiClient, 'get' | 'list' | 'patch' | 'evict'>;
  readonly fabric: FabricClock;
  readonly queue: LifecycleQueue;
}

/**
 * A rollout or drain in progress. Its functions use only the clients that they are passed, because a fork of the
 * cluster continues it with its own clients.
 */
export interface Maintenance {
  readonly targets: readonly string[];
  /** Takes the next step, and resolves with what is still missing, or null. `isDue`: its duration is over. */
  readonly advance: (world: MaintenanceWorld, isDue: boolean) => Promise<string | null>;
  /** Resolves after the last step with what it has left undone. */
  readonly review?: (world: MaintenanceWorld) => Promise<Pick<InjectedFault, 'prevented' | 'missed'>>;
  readonly heal: (world: MaintenanceWorld) => Promise<void>;
}

interface Controller extends KubeObject {
  readonly spec: {
    readonly replicas?: number;
    readonly paused?: boolean;
    readonly updateStrategy?: { readonly type?: string; readonly rollingUpdate?: { readonly partition?: number } };
  };
}

const restartedAt = 'kubectl.kubernetes.io/restartedAt';
const uncordonTimeoutMs = 60_000;

/** Rejects if there is nothing to roll out. */
export async function beginRollout(
  { api, fabric }: MaintenanceWorld,
  choices: readonly RolloutChoice[],
  random: Random,
): Promise<Maintenance> {
  const chosen = new Map<string, NamedController>();
  for (const choice of choices)
    for (const each of 'reference' in choice ? [choice] : await controllersOf(api, choice, random))
      chosen.set(controllerName(each), each);
  const controllers = [...chosen.values()];
  for (const controller of controllers) await assertRolls(api, controller);
  const annotations = { [restartedAt]: new Date(fabric.wallMs()).toISOString() };
  for (const { reference, namespace } of controllers)
    await api.patch(reference, { spec: { template: { metadata: { annotations } } } }, { namespace });
  const advance: Maintenance['advance'] = async (world) => {
    const problems = await Promise.all(controllers.map((each) => rolloutProblem(world.api, each)));
    return problems.find((problem) => problem !== null) ?? null;
  };
  return { targets: [...chosen.keys()], advance, heal: async () => {} };
}

async function controllersOf(
  api: MaintenanceWorld['api'],
  choice: PodChoice,
  random: Random,
): Promise<readonly NamedController[]> {
  const { namespace, share } = choice;
  const pods = (await listPods(api, choice)).filter((pod) => !isBeingDeleted(pod));
  const references = pods.flatMap((pod) => referenceOf(pod) ?? []);
  if (references.length === 0) throw new Error(`no Deployment, StatefulSet or DaemonSet has ${describePods(choice)}`);
  return takeShare(references, share, references.length, random).map((reference) => ({ reference, namespace }));
}

/** A Deployment names its ReplicaSets by adding the hash that their pods have as a label. */
function referenceOf(pod: Pod): string | null {
  const { kind, name = '' } = controllerOf(pod) ?? {};
  if (kind === 'StatefulSet' || kind === 'DaemonSet') return `${kind.toLowerCase()}/${name}`;
  const suffix = `-${pod.metadata.labels?.['pod-template-hash']}`;
  return kind === 'ReplicaSet' && name.endsWith(suffix) ? `deployment/${name.slice(0, -suffix.length)}` : null;
}

async function assertRolls(api: MaintenanceWorld['api'], controller: NamedController): Promise<void> {
  const { spec } = await api.get<Controller>(controller.reference, { namespace: controller.namespace });
  const name = controllerName(controller);
  if (spec.replicas === 0) throw new Error(`${name} has no replicas: scale it up first`);
  if (spec.paused === true) throw new Error(`${name} is paused: resume it first`);
  if (spec.updateStrategy?.type === 'OnDelete')
    throw new Error(`${name} has the update strategy OnDelete: use deletePods with graceful instead`);
  if ((spec.updateStrategy?.rollingUpdate?.partition ?? 0) > 0)
    throw new Error(`${name} has a partition, so it would keep old pods: set the partition to 0`);
}

/** The status of a Deployment leaves out its terminating pods, which can still drop requests. */
async function rolloutProblem(
  api: MaintenanceWorld['api'],
  { reference, namespace }: NamedController,
): Promise<string | null> {
  const resource = `${reference.split('/')[0]}s` as SettlingResource;
  const controller = await api.get(reference, { namespace }).catch(nullIfNotFound);
  const problem = controller && unsettled(resource, [controller]);
  if (problem !== null) return problem;
  const pods = await api.list<Pod>('pods', { namespace });
  return unsettled(
    'pods',
    pods.filter((pod) => isBeingDeleted(pod) && referenceOf(pod) === reference),
  );
}

function nullIfNotFound(error: unknown): null {
  if (isNotFound(error)) return null;
  throw error;
}

/** Rejects if one of the nodes is cordoned already, because the end of the drain would undo that. */
export async function beginDrain(world: MaintenanceWorld, nodes: readonly string[]): Promise<Maintenance> {
  const { api } = world;
  for (const node of nodes) {
    const { spec } = await api.get<Node>(`node/${node}`);
    if (spec?.unschedulable === true) throw new Error(`${node} is cordoned already`);
  }
  const before = (await evictablePodsOn(api, nodes)).filter((pod) => !isBeingDeleted(pod));
  const heal: Maintenance['heal'] = (later) =>
    retry(new Deadline(later.queue, uncordonTimeoutMs), () => setUnschedulable(later.api, nodes, null), {
      isRetryable: () => true,
      minMs: 500,
    });
  await setUnschedulable(api, nodes, true).catch(async (error: unknown) => {
    await heal(world);
    throw error;
  });
  return {
    targets: nodes,
    advance: (later, isDue) => evictFrom(later.api, nodes, isDue),
    review: async (later) => drainResult(before, await evictablePodsOn(later.api, nodes)),
    heal,
  };
}

function drainResult(before: readonly Pod[], after: readonly Pod[]): Pick<InjectedFault, 'prevented' | 'missed'> {
  if (before.length === 0) return { prevented: 'there was no pod to evict' };
  const [first] = after;
  if (first === undefined) return { prevented: null };
  const others = after.length > 1 ? ` and ${after.length - 1} more` : '';
  const missed = `pod ${namespaceOf(first)}/${nameOf(first)}${others} could not be evicted in time: check the PodDisruptionBudgets, or drain for longer`;
  const remaining = new Set(after.map(uidOf));
  return before.every((pod) => remaining.has(uidOf(pod))) ? { prevented: missed } : { prevented: null, missed };
}

/** Skips a node that is gone, because an autoscaler removes empty ones. */
async function setUnschedulable(
  api: MaintenanceWorld['api'],
  nodes: readonly string[],
  unschedulable: true | null,
): Promise<void> {
  await Promise.all(nodes.map((node) => api.patch(`node/${node}`, { spec: { unschedulable } }).catch(nullIfNotFound)));
}

/** Like `kubectl drain --ignore-daemonsets --delete-emptydir-data`, but pods that nothing would replace stay. */
async function evictFrom(
  api: MaintenanceWorld['api'],
  nodes: readonly string[],
  isDue: boolean,
): Promise<string | null> {
  const pods = await evictablePodsOn(api, nodes);
  const leaving = unsettled('pods', pods.filter(isBeingDeleted));
  if (isDue) return leaving;
  const evictions = pods
    .filter((pod) => !isBeingDeleted(pod))
    .map((pod) => api.evict(nameOf(pod), { namespace: namespaceOf(pod), uid: uidOf(pod) }));
  // The next step retries those that a budget has refused.
  await Promise.allSettled(evictions);
  return leaving;
}

async function evictablePodsOn(api: MaintenanceWorld['api'], nodes: readonly string[]): Promise<readonly Pod[]> {
  const all = await api.list<Pod>('pods', { namespace: '' });
  return all.filter((pod) => nodes.includes(pod.spec.nodeName ?? '') && isEvictable(pod));
}

function isEvictable(pod: Pod): boolean {
  const kind = controllerOf(pod)?.kind;
  return kind !== undefined && kind !== 'DaemonSet' && (isBeingDeleted(pod) || !isTerminalPhase(pod.status?.phase));
}
