/**
 * Computes the status of a pod from the state of its worker: phase, conditions, container statuses.
 * Models kubernetes pkg/kubelet/kubelet_pods.go generateAPIPodStatus and pkg/kubelet/status/generate.go.
 */

import type { WallMs } from '../../../base/brand.ts';
import { timestampSeconds } from '../../../base/time.ts';
import type { Mutable } from '../../../kubernetes/api/json/json.ts';
import { generationOf } from '../../../kubernetes/api/object-meta.ts';
import { type Condition, findCondition, isConditionTrue } from '../../../kubernetes/kinds/condition.ts';
import { isTerminalPhase } from '../../../kubernetes/kinds/pod/phase.ts';
import { qosClassOf } from '../../../kubernetes/kinds/pod/qos.ts';
import type { ContainerState, ContainerStatus, Pod, PodPhase, PodStatus } from '../../../kubernetes/kinds/pod/types.ts';
import type { PendingResize } from '../allocation/pod-allocation.ts';
import { type ContainerRecord, type Exit, hasSucceeded } from '../container/container-record.ts';
import type { PodContainers } from '../container/pod-containers.ts';
import { resizeConditions } from './resize-conditions.ts';

export interface PodView {
  readonly pod: Pod;
  readonly phase: PodPhase;
  /** Why the pod as a whole failed; empty otherwise. */
  readonly reason: string;
  readonly message: string;
  /** The node did not admit the pod, so the status has no containers. */
  readonly isRefused: boolean;
  /** The message of the condition DisruptionTarget; null when the pod has none. */
  readonly disruption: string | null;
  readonly containers: Pick<PodContainers, 'init' | 'main' | 'ephemeral'>;
  /** Null when the pod has the resources that it asks for, or is getting them. */
  readonly pendingResize: PendingResize | null;
  readonly isInitialized: boolean;
  /** All containers are being stopped, and then start again. */
  readonly isStartingOver: boolean;
  readonly hasSandbox: boolean;
  /** Null until the pod has one. */
  readonly podIp: string | null;
  readonly hostIp: string;
  /** When the kubelet first saw the pod. */
  readonly startTime: string;
  readonly runtimeName: string;
}

/** The condition of pods that have a rule to start all containers over. */
export const startingOverCondition = 'AllContainersRestarting';

/** Why a container that has not started yet waits. */
export const startingReason = { creating: 'ContainerCreating', heldUp: 'PodInitializing' } as const;

/**
 * Returns the status. A condition that has not changed keeps its transition time from `former`. Conditions of others
 * are left out, so that a patch does not change them.
 */
export function podStatusOf(view: PodView, former: PodStatus | undefined, wallMs: WallMs): PodStatus {
  const { pod, podIp, hostIp, reason, message } = view;
  const { init, main, ephemeral } = view.containers;
  if (view.isRefused) return refusedStatusOf(view, former);
  const statusesOf = (records: readonly ContainerRecord[]) => records.map((record) => containerStatusOf(record, view));
  const status: PodStatus = {
    observedGeneration: generationOf(pod),
    phase: view.phase,
    conditions: conditionsOf(view, former?.conditions, wallMs),
    hostIP: hostIp,
    hostIPs: [{ ip: hostIp }],
    startTime: view.startTime,
    containerStatuses: statusesOf(main),
    qosClass: pod.status?.qosClass ?? qosClassOf(pod),
    ...(init.length === 0 ? {} : { initContainerStatuses: statusesOf(init) }),
    ...(ephemeral.length === 0 ? {} : { ephemeralContainerStatuses: statusesOf(ephemeral) }),
    ...(podIp === null ? {} : { podIP: podIp, podIPs: [{ ip: podIp }] }),
    ...(reason === '' ? {} : { reason }),
    ...(message === '' ? {} : { message }),
  };
  return status;
}

function refusedStatusOf(
  { pod, phase, reason, message, startTime }: PodView,
  former: PodStatus | undefined,
): PodStatus {
  return {
    observedGeneration: generationOf(pod),
    phase,
    conditions: former?.conditions ?? [],
    startTime,
    qosClass: pod.status?.qosClass ?? qosClassOf(pod),
    ...(reason === '' ? {} : { reason }),
    ...(message === '' ? {} : { message }),
  };
}

function containerStatusOf(record: ContainerRecord, view: PodView): ContainerStatus {
  const { spec, instance, lastExit, imageId, role } = record;
  const state = stateOf(record, view);
  const former = state.waiting !== undefined && instance?.state === 'exited' ? instance.exit : lastExit;
  const shown = state.running === undefined && state.terminated === undefined ? former?.containerId : instance?.id;
  return {
    name: spec.name,
    state,
    lastState: former === null ? {} : { terminated: terminatedOf(former, view) },
    ready: role === 'init' ? hasSucceeded(record) : role !== 'ephemeral' && record.isReady,
    restartCount: startedTimesOf(record),
    image: spec.image ?? '',
    imageID: imageId,
    ...(shown === undefined || shown === '' ? {} : { containerID: `${view.runtimeName}://${shown}` }),
    ...resourcesOf(record),
    ...(role === 'ephemeral' ? {} : { started: instance?.state === 'running' && record.isStarted }),
  };
}

/**
 * Returns how often a container was started again. An instance that was created but not started does not count yet, so
 * a client that sees the new count also sees the container running, or why it does not.
 */
function startedTimesOf({ instance, lastExit, restartCount }: ContainerRecord): number {
  return instance?.state === 'created' && lastExit !== null ? restartCount - 1 : restartCount;
}

/** Returns the resources that a container has and those that are allocated to it. */
function resourcesOf({ spec, instance, role, actuated, isRestarting }: ContainerRecord): Partial<ContainerStatus> {
  const isRunning = instance?.state === 'running';
  if ((!isRunning && !isRestarting) || role === 'ephemeral') return {};
  const { resources = {}, volumeMounts = [] } = spec;
  const mounts = volumeMounts.map(({ name, mountPath, readOnly, recursiveReadOnly: asked = 'Disabled' }) => ({
    name,
    mountPath,
    ...(readOnly === true ? { readOnly, recursiveReadOnly: asked === 'Disabled' ? asked : 'Enabled' } : {}),
  }));
  return {
    ...(resources.requests === undefined ? {} : { allocatedResources: resources.requests }),
    resources: actuated ?? resources,
    ...(mounts.length === 0 ? {} : { volumeMounts: mounts }),
  };
}

function stateOf(record: ContainerRecord, view: PodView): ContainerState {
  const { instance, waiting } = record;
  if (instance?.state === 'running') return { running: { startedAt: timestampSeconds(instance.startedAtMs) } };
  const isOver = isTerminalPhase(view.phase);
  if (waiting !== null && !isOver) {
    return {
      waiting: { reason: waiting.reason, ...(waiting.message === '' ? {} : { message: waiting.message }) },
    };
  }
  if (instance?.state === 'exited') return { terminated: terminatedOf(instance.exit, view) };
  const isHeldUp = record.role !== 'ephemeral' && view.containers.init.length > 0 && !view.isInitialized;
  return { waiting: { reason: isHeldUp ? startingReason.heldUp : startingReason.creating } };
}

function terminatedOf(exit: Exit, view: PodView): NonNullable<ContainerState['terminated']> {
  const { containerId, exitCode, reason, message, startedAtMs, finishedAtMs } = exit;
  return {
    exitCode,
    reason,
    ...(message === '' ? {} : { message }),
    startedAt: timestampSeconds(startedAtMs ?? finishedAtMs),
    finishedAt: timestampSeconds(finishedAtMs),
    ...(containerId === '' ? {} : { containerID: `${view.runtimeName}://${containerId}` }),
  };
}

type Finding = readonly [isTrue: boolean, reason: string, message: string];

function conditionsOf(view: PodView, former: readonly Condition[] | undefined, wallMs: WallMs): readonly Condition[] {
  const observedGeneration = generationOf(view.pod);
  const conditions: Condition[] = [];
  const add = (condition: Mutable<Condition>): void => {
    const before = findCondition(former, condition.type);
    const sinceThen = before?.status === condition.status ? before.lastTransitionTime : undefined;
    condition.lastTransitionTime = sinceThen ?? timestampSeconds(wallMs);
    conditions.push(condition);
  };
  const find = (type: string, [isTrue, reason, message]: Finding): void => {
    const condition: Mutable<Condition> = { type, status: isTrue ? 'True' : 'False', observedGeneration };
    if (reason !== '') condition.reason = reason;
    if (message !== '') condition.message = message;
    add(condition);
  };
  const readiness = containersReady(view);
  find('PodReadyToStartContainers', [view.hasSandbox, '', '']);
  find('Initialized', initialized(view));
  find('Ready', ready(view, former, readiness));
  find('ContainersReady', readiness);
  if (view.disruption !== null) find('DisruptionTarget', [true, 'TerminationByKubelet', view.disruption]);
  const { init, main } = view.containers;
  if ([...init, ...main].some(canStartAllOver)) find(startingOverCondition, startingOver(view));
  const isOver = isTerminalPhase(view.phase);
  if (!isOver)
    for (const resize of resizeConditions(view.pod, view.pendingResize, [...init, ...main])) add({ ...resize });
  const scheduled = findCondition(former, 'PodScheduled');
  if (scheduled?.status === 'True') conditions.push(scheduled);
  else add({ type: 'PodScheduled', status: 'True', observedGeneration });
  return conditions;
}

/** A pod without init containers counts as initialized from the beginning. */
function initialized({ containers: { init }, isInitialized, phase }: PodView): Finding {
  if (isInitialized || init.length === 0) return [true, phase === 'Succeeded' ? 'PodCompleted' : '', ''];
  const names = init.filter((record) => !isInitDone(record)).map(({ spec }) => spec.name);
  return [false, 'ContainersNotInitialized', `containers with incomplete status: [${names.join(' ')}]`];
}

function canStartAllOver({ spec }: ContainerRecord): boolean {
  return (spec.restartPolicyRules ?? []).some(({ action }) => action === 'RestartAllContainers');
}

function startingOver({ phase, isStartingOver }: PodView): Finding {
  if (phase === 'Succeeded') return [false, 'PodCompleted', ''];
  if (phase === 'Failed') return [false, 'PodFailed', ''];
  if (!isStartingOver) return [false, '', ''];
  return [true, 'RestartAllContainersStarted', 'container exited with restart policy rule'];
}

function isInitDone(record: ContainerRecord): boolean {
  return record.role === 'sidecar' ? record.isStarted : hasSucceeded(record);
}

function containersReady({ phase, containers: { init, main } }: PodView): Finding {
  if (phase === 'Succeeded') return [false, 'PodCompleted', ''];
  if (phase === 'Failed') return [false, 'PodFailed', ''];
  const unready: string[] = [];
  for (const { role, isReady, spec } of init) if (role === 'sidecar' && !isReady) unready.push(spec.name);
  for (const { isReady, spec } of main) if (!isReady) unready.push(spec.name);
  if (unready.length === 0) return [true, '', ''];
  return [false, 'ContainersNotReady', `containers with unready status: [${unready.join(' ')}]`];
}

function ready(view: PodView, former: readonly Condition[] | undefined, containers: Finding): Finding {
  const gates = view.pod.spec.readinessGates ?? [];
  if (!containers[0] || gates.length === 0) return containers;
  const conditions = view.pod.status?.conditions ?? former;
  const unmet = gates.filter(({ conditionType }) => !isConditionTrue(conditions, conditionType));
  if (unmet.length === 0) return containers;
  const messages = unmet.map(({ conditionType }) =>
    findCondition(conditions, conditionType) === undefined
      ? `corresponding condition of pod readiness gate "${conditionType}" does not exist.`
      : `the status of pod readiness gate "${conditionType}" is not "True", but ${findCondition(conditions, conditionType)?.status}`,
  );
  return [false, 'ReadinessGatesNotReady', messages.join(', ')];
}
