/**
 * Rules of the convergence check for pods and nodes. Each rule gets a snapshot of the cluster and returns the work that
 * the scheduler, a kubelet or the node controller has left undone, or null. A node is `live` if it has no fault, `dead`
 * if no master hears from it, and `unsure` otherwise.
 */
import { parseTimestamp } from '../../../base/time.ts';
import {
  annotationsOf,
  finalizersOf,
  isBeingDeleted,
  labelsOf,
  nameOf,
  namespaceOf,
  uidOf,
} from '../../../kubernetes/api/object-meta.ts';
import { compileLabelSelector, matchesLabels } from '../../../kubernetes/api/selectors/label-selector.ts';
import { findCondition, isConditionTrue } from '../../../kubernetes/kinds/condition.ts';
import type { Node } from '../../../kubernetes/kinds/node/strategy.ts';
import { requiredNodes } from '../../../kubernetes/kinds/pod/node-selector.ts';
import { nanoAmountsOf, podRequests } from '../../../kubernetes/kinds/pod/requests.ts';
import type { PodAffinityTerm } from '../../../kubernetes/kinds/pod/scheduling-types.ts';
import { tolerates, untoleratedTaint } from '../../../kubernetes/kinds/pod/toleration.ts';
import type { Container, Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { RuntimeContainer } from '../../../kubernetes/protocol/runtime.ts';
import { type ClusterState, hasEnded, isActive, isReady, type Rule, type RuleResult } from './cluster-state.ts';

/** The checks wait for delays up to this length that a user has asked for. */
export const shortSeconds = 5;
const addressesMin = 250;
export const hostname = 'kubernetes.io/hostname';
const unreachable = { key: 'node.kubernetes.io/unreachable', effect: 'NoExecute' } as const;

export const podRules: readonly Rule[] = [
  { kind: 'Node', component: 'kubelet', check: liveNodeProblem },
  { kind: 'Node', component: 'node-controller', check: nodeConditionProblem },
  { kind: 'Pod', component: 'scheduler', check: bindingProblem },
  { kind: 'Pod', component: 'kubelet', check: kubeletProblem },
  { kind: 'Pod', component: 'kubelet', check: resizeProblem },
  { kind: 'Pod', component: 'node-controller', check: evictionProblem },
  { kind: 'Pod', component: 'node-controller', check: taintProblem },
  { kind: 'Pod', component: 'pod-garbage-collector', check: strayProblem },
];

function liveNodeProblem(node: Node, state: ClusterState): string | null {
  const isDue = state.healthOf(nameOf(node)) === 'live' && state.facts.hasFakeContainers;
  return isDue && !isConditionTrue(node.status?.conditions, 'Ready') ? 'is healthy, but not Ready' : null;
}

function nodeConditionProblem(node: Node, state: ClusterState): string | null {
  if (!isConditionTrue(node.status?.conditions, 'Ready')) return null;
  if (state.healthOf(nameOf(node)) === 'dead') return 'is down, but still Ready';
  const taint = node.spec?.taints?.find(({ key }) => /^node.kubernetes.io\/(not-ready|unreachable)$/.test(key));
  return taint === undefined || state.healthOf(nameOf(node)) !== 'live'
    ? null
    : `is Ready, but has the taint ${taint.key}`;
}

function bindingProblem(pod: Pod, state: ClusterState): RuleResult {
  const { nodeName, schedulerName, schedulingGates = [] } = pod.spec;
  if (nodeName || !isActive(pod) || schedulerName !== 'default-scheduler' || schedulingGates.length > 0) return null;
  const repelsWidely = (each: Pod): boolean => repulsions(each).some(({ topologyKey }) => topologyKey !== hostname);
  const isSimple = hasOnlyPlainNeeds(pod) && !state.all<Pod>('Pod').some(repelsWidely);
  if (!isSimple) return { skipped: 'a pending pod has volumes, devices, the host network or anti-affinity by zone' };
  const canRun = (node: Node): boolean => hasRoom(node, pod, state) && hasRightNeighbours(node, pod, state);
  const node = state.all<Node>('Node').find(canRun);
  if (node !== undefined) return `is not bound, although ${nameOf(node)} can run it`;
  const hasReason = findCondition(pod.status?.conditions, 'PodScheduled') !== undefined;
  return hasReason ? null : 'is not bound, and its status gives no reason';
}

function hasOnlyPlainNeeds({ spec }: Pod): boolean {
  if (spec.resourceClaims || spec.hostNetwork) return false;
  return (spec.volumes ?? []).every((volume) => volume.emptyDir || volume.name.startsWith('kube-api-access-'));
}

/** Whether the node certainly meets the pod's affinity and spread. Only plain rules about single nodes are known. */
function hasRightNeighbours(node: Node, pod: Pod, state: ClusterState): boolean {
  const { affinity, topologySpreadConstraints = [], priority = 0 } = pod.spec;
  const attractions = affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
  const spreads = topologySpreadConstraints.filter((each) => each.whenUnsatisfiable === 'DoNotSchedule');
  const countOn = (its: Node, { labelSelector }: Pick<PodAffinityTerm, 'labelSelector'>): number =>
    state.selectedBy(pod, labelSelector).filter((each) => isActive(each) && each.spec.nodeName === nameOf(its)).length;
  const isPlain = (rule: { readonly topologyKey: string }, fields: number): boolean =>
    rule.topologyKey === hostname && Object.keys(rule).length === fields && priority === 0;
  const hasFewest = (rule: (typeof spreads)[number]): boolean =>
    state.all<Node>('Node').every((other) => countOn(node, rule) <= countOn(other, rule));
  return (
    attractions.length <= 1 &&
    attractions.every((term) => isPlain(term, 2) && countOn(node, term) > 0) &&
    spreads.every((rule) => isPlain(rule, 4) && hasFewest(rule))
  );
}

/** Whether the node's labels and taints allow the pod. */
export function admits(node: Node, pod: Pick<Pod, 'spec'>): boolean {
  if (requiredNodes(pod)?.({ name: nameOf(node), labels: labelsOf(node) }) === false) return false;
  return (
    untoleratedTaint(node.spec?.taints ?? [], pod.spec.tolerations ?? [], ['NoSchedule', 'NoExecute']) === undefined
  );
}

/** Pods of lower priority make room, unless the node is in the middle of that or of a resize. */
function hasRoom(node: Node, pod: Pod, state: ClusterState): boolean {
  const name = nameOf(node);
  if (state.healthOf(name) !== 'live' || node.spec?.unschedulable || !admits(node, pod)) return false;
  const isNominated = (other: Pod): boolean => other !== pod && other.status?.nominatedNodeName === name;
  const isResized = ({ status }: Pod): boolean =>
    status?.conditions?.some(({ type }) => type.startsWith('PodResize')) ?? false;
  const bound = state.podsOn(name).filter((each) => !hasEnded(each));
  if (bound.some(isResized) || state.all<Pod>('Pod').some(isNominated)) return false;
  const { priority = 0, preemptionPolicy } = pod.spec;
  const preempts = preemptionPolicy !== 'Never' && !awaitsVictims(pod, state) && bound.every(isActive);
  return fits(node, [pod, ...bound.filter(({ spec }) => !preempts || (spec.priority ?? 0) >= priority)]);
}

/** A pod waits for the pods that it has preempted, as long as their node could run it. */
function awaitsVictims(pod: Pod, state: ClusterState): boolean {
  const node = state.get<Node>('Node', pod.status?.nominatedNodeName ?? '');
  if (node === undefined || node.spec?.unschedulable || !admits(node, pod)) return false;
  const isVictim = (other: Pod): boolean =>
    isBeingDeleted(other) &&
    (other.spec.priority ?? 0) < (pod.spec.priority ?? 0) &&
    findCondition(other.status?.conditions, 'DisruptionTarget')?.reason === 'PreemptionByScheduler';
  return state.podsOn(nameOf(node)).some(isVictim);
}

function repulsions({ spec }: Pod): readonly PodAffinityTerm[] {
  return spec.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
}

/** Whether the pods can share the node. Namespaces, protocols and addresses are not told apart. */
export function fits(node: Node, pods: readonly Pod[]): boolean {
  const containers = pods.flatMap(({ spec }) => [...(spec.initContainers ?? []), ...spec.containers]);
  const hostPorts = containers.flatMap(({ ports = [] }) => ports.flatMap(({ hostPort }) => hostPort || []));
  const repels = (pod: Pod): boolean =>
    repulsions(pod).some(({ labelSelector }) =>
      pods.some((other) => other !== pod && matchesLabels(compileLabelSelector(labelSelector), labelsOf(other))),
    );
  if (new Set(hostPorts).size < hostPorts.length || pods.some(repels)) return false;
  return [...roomOn(node, pods).values()].every((amount) => amount >= 0n);
}

/** Returns what the pods leave of each resource of a node, in billionths. */
export function roomOn({ status }: Node, pods: readonly Pod[]): ReadonlyMap<string, bigint> {
  const free = nanoAmountsOf(status?.allocatable);
  for (const pod of pods) {
    for (const [name, amount] of podRequests(pod).set('pods', 10n ** 9n))
      free.set(name, (free.get(name) ?? 0n) - amount);
  }
  return free;
}

function kubeletProblem(pod: Pod, state: ClusterState): RuleResult {
  const { spec, status = {} } = pod;
  if (state.healthOf(spec.nodeName) !== 'live') return null;
  const states = (status.containerStatuses ?? []).map((each) => each.state ?? {});
  const isPlain = state.facts.hasFakeContainers && startsAtOnce(pod) && isProvidedFor(pod, state);
  if (isBeingDeleted(pod)) {
    const isDue =
      (parseTimestamp(pod.metadata.deletionTimestamp ?? '') ?? 0) < state.facts.wallMs + shortSeconds * 1_000;
    if (!isDue && !(isPlain && spec.containers.every(({ lifecycle }) => lifecycle === undefined)))
      return { skipped: 'a terminating pod has a long grace period' };
    return hasEnded(pod) && finalizersOf(pod).length > 0 ? null : 'is stuck terminating';
  }
  if (hasEnded(pod)) return isReady(pod) ? 'has terminated, but is still Ready' : null;
  if (status.startTime === undefined) return `is not picked up by the kubelet of ${spec.nodeName}`;
  if (!isPlain)
    return isReady(pod) ? null : { skipped: 'a pod that is not Ready has commands, probes, volumes or other needs' };
  if (states.length === 0 || states.some(({ waiting }) => waiting?.reason === 'ContainerCreating'))
    return 'does not start';
  if (annotationsOf(pod)['threemaster.dev/run-ms'] !== undefined)
    return spec.restartPolicy === 'Never' ? 'does not terminate' : null;
  if (states.every(({ terminated }) => terminated) && spec.restartPolicy === 'Never') return 'has no terminal phase';
  const isRunning = states.every(({ running }) => running);
  return isRunning && !(isReady(pod) && status.phase === 'Running') ? 'runs, but is not Ready' : null;
}

/** A running container has the CPU that it asks for, unless its pod says that the node has no room. */
function resizeProblem(pod: Pod, state: ClusterState): string | null {
  const { spec, status = {} } = pod;
  const has = (type: string): boolean => findCondition(status.conditions, type) !== undefined;
  const isDue = state.facts.hasFakeContainers && state.healthOf(spec.nodeName) === 'live' && isActive(pod);
  if (!isDue || !isReady(pod) || has('PodResizePending')) return null;
  const cpuOf = ({ resources }: Pick<Container, 'resources'>) => nanoAmountsOf(resources?.requests).get('cpu');
  const odd = spec.containers.find((container) =>
    status.containerStatuses?.some(
      (reported) => reported.name === container.name && cpuOf(reported) !== cpuOf(container),
    ),
  );
  return odd === undefined && !has('PodResizeInProgress') ? null : 'is not resized';
}

/** Whether the token of the pod can be mounted, and its node has an address for it. */
function isProvidedFor(pod: Pod, state: ClusterState): boolean {
  const { serviceAccountName, nodeName = '' } = pod.spec;
  const has = (kind: string, name?: string): boolean => state.get(kind, `${namespaceOf(pod)}/${name}`) !== undefined;
  const hasToken = has('ServiceAccount', serviceAccountName) && has('ConfigMap', 'kube-root-ca.crt');
  return hasToken && state.podsOn(nodeName).length <= addressesMin;
}

/** Whether nothing in a fake pod can keep it from getting ready, or from stopping, within seconds. */
function startsAtOnce(pod: Pod): boolean {
  const { spec } = pod;
  const isShort = ([name, value]: readonly [string, string]): boolean =>
    !name.startsWith('threemaster.dev/') ||
    (/\/(\w+-latency-ms|ready-delay-ms|run-ms|exit-code|cpu-millis)$/.test(name) &&
      Number(value) <= shortSeconds * 1_000);
  const isPlain = ({ command, args, env, envFrom, readinessProbe, ...rest }: Container): boolean => {
    const { tcpSocket, periodSeconds, initialDelaySeconds, successThreshold } = readinessProbe ?? {};
    const isQuick =
      typeof tcpSocket?.port === 'number' && periodSeconds === 1 && !initialDelaySeconds && successThreshold === 1;
    if (command || args || env || envFrom || (readinessProbe && !isQuick)) return false;
    return !(rest.livenessProbe || rest.startupProbe || rest.lifecycle || rest.securityContext || rest.restartPolicy);
  };
  if (
    spec.initContainers ||
    spec.readinessGates ||
    spec.runtimeClassName ||
    spec.hostnameOverride ||
    spec.setHostnameAsFQDN
  )
    return false;
  return hasOnlyPlainNeeds(pod) && spec.containers.every(isPlain) && Object.entries(annotationsOf(pod)).every(isShort);
}

/** Evictions are slow or stop if many nodes fail, so they are demanded only for a single node among others. */
function evictionProblem(pod: Pod, state: ClusterState): string | null {
  const { nodeName = '' } = pod.spec;
  const nodes = state.all<Node>('Node');
  if (state.healthOf(nodeName) !== 'dead' || !isActive(pod) || state.get('Node', nodeName) === undefined) return null;
  const isAlone =
    nodes.length > 1 && nodes.every((node) => nameOf(node) === nodeName || state.healthOf(nameOf(node)) === 'live');
  if (!isAlone || nodes.some((node) => 'topology.kubernetes.io/zone' in labelsOf(node))) return null;
  if (isReady(pod)) return `is Ready on ${nodeName}, which is down`;
  return mayStay(pod, unreachable) ? null : `is not evicted from ${nodeName}, which is down`;
}

/** The taints of a live node are those of a user. */
function taintProblem(pod: Pod, state: ClusterState): string | null {
  const { nodeName = '' } = pod.spec;
  const { taints = [] } = state.get<Node>('Node', nodeName)?.spec ?? {};
  const taint = taints.find((each) => each.effect === 'NoExecute' && !mayStay(pod, each));
  return taint && isActive(pod) && state.healthOf(nodeName) === 'live'
    ? `is not evicted despite the taint ${taint.key}`
    : null;
}

function mayStay({ spec: { tolerations = [] } }: Pod, taint: Parameters<typeof tolerates>[1]): boolean {
  return tolerations.some((each) => tolerates(each, taint) && (each.tolerationSeconds ?? Infinity) > shortSeconds);
}

function strayProblem(pod: Pod, state: ClusterState): string | null {
  const { nodeName } = pod.spec;
  const isStray = nodeName && state.get('Node', nodeName) === undefined && !isBeingDeleted(pod);
  return isStray ? `outlives its node ${nodeName}` : null;
}

/**
 * Compares the containers in the runtime of a node with its pods. Returns the differences by the uids of the pods.
 * `deleted` has the last states of pods that are gone, as far as they are known.
 */
export function containerProblems(
  node: string,
  containers: readonly RuntimeContainer[],
  state: ClusterState,
  deleted: readonly Pod[],
): Map<string, string> {
  const problems = new Map<string, string>();
  const running = containers.filter((each) => each.state === 'running');
  const pods = state.podsOn(node).filter((pod) => !hasEnded(pod));
  for (const { podUid, id, config } of running) {
    const pod = state.withUid(podUid) as Pod | undefined;
    const last = pod ?? deleted.find((each) => uidOf(each) === podUid);
    const { containerStatuses = [], initContainerStatuses = [], ephemeralContainerStatuses = [] } = pod?.status ?? {};
    const reported = [...containerStatuses, ...initContainerStatuses, ...ephemeralContainerStatuses];
    if (
      last === undefined ||
      reported.some(({ containerID = '', state: its }) => containerID.endsWith(id) && its?.running)
    )
      continue;
    // A hook delays the status, and a container has its grace period even if its pod is gone.
    const mayLinger = pods.includes(last)
      ? last.spec.containers.some(({ lifecycle }) => lifecycle !== undefined)
      : (last.spec.terminationGracePeriodSeconds ?? 0) > shortSeconds &&
        !(state.facts.hasFakeContainers && startsAtOnce(last));
    if (!mayLinger)
      problems.set(podUid, `${node} runs the container ${config.name} of ${nameOf(last)}, which no status shows`);
  }
  const addresses = new Map<string | undefined, Pod>();
  for (const pod of pods) {
    const { containerStatuses = [], podIP } = pod.status ?? {};
    const reported = containerStatuses.filter(({ state: its }) => its?.running);
    if (reported.some(({ containerID = '' }) => !running.some(({ id }) => containerID.endsWith(id))))
      problems.set(uidOf(pod), `the status of ${nameOf(pod)} shows a container that ${node} does not run`);
    if (reported.length === 0 || pod.spec.hostNetwork) continue;
    const twin = addresses.get(podIP);
    if (twin !== undefined) problems.set(uidOf(pod), `${nameOf(pod)} and ${nameOf(twin)} have the address ${podIP}`);
    addresses.set(podIP, pod);
  }
  return problems;
}
