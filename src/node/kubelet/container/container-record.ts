/**
 * The kubelet's state for one container of a pod: its current instance in the runtime (every restart creates a new
 * one), how the previous instance exited, and the operation in progress. It is plain data: container-start.ts,
 * container-stop.ts, container-resize.ts and container-probes.ts update it, and the ContainerStatus is derived from it.
 */
import type { MonotonicMs, WallMs } from '../../../base/brand.ts';
import type { Container, ContainerRestartRule, ResourceRequirements } from '../../../kubernetes/kinds/pod/types.ts';
import type { RuntimeContainer, RuntimeFailure } from '../../../kubernetes/protocol/runtime.ts';
import type { KubeletLimits } from '../limits.ts';
import type { ProbeWorker } from '../probes/probe-worker.ts';
import { Backoff } from './backoff.ts';

/** A sidecar is an init container with the restart policy Always. An ephemeral container is never restarted. */
export type ContainerRole = 'init' | 'sidecar' | 'main' | 'ephemeral';

export type RestartPolicy = 'Always' | 'OnFailure' | 'Never';

/** How an instance ended. */
export interface Exit {
  readonly containerId: string;
  readonly exitCode: number;
  readonly reason: string;
  readonly message: string;
  readonly startedAtMs: WallMs | null;
  readonly finishedAtMs: WallMs;
}

/** One container in the runtime; a container that is restarted gets a new instance. */
export type Instance =
  | { readonly state: 'created'; readonly id: string }
  | {
      readonly state: 'running';
      readonly id: string;
      readonly startedAtMs: WallMs;
      /** The same moment on the monotonic clock. */
      readonly sinceMs: MonotonicMs;
    }
  | { readonly state: 'exited'; readonly id: string; readonly exit: Exit; readonly sinceMs: MonotonicMs };

/**
 * The operation that is in progress for a container; there is one at a time. It is compared by identity, so that a late
 * reply to an earlier operation is ignored.
 */
export interface Operation {
  readonly type:
    | 'image'
    | 'pull'
    | 'readFiles'
    | 'create'
    | 'start'
    | 'postStart'
    | 'resize'
    | 'preStop'
    | 'awaitTurn'
    | 'stop';
  /** For a stop: when the runtime kills the container. */
  readonly killAtMs: number;
}

interface Waiting {
  readonly reason: string;
  readonly message: string;
}

export interface ContainerRecord {
  spec: Container;
  readonly role: ContainerRole;
  instance: Instance | null;
  lastExit: Exit | null;
  restartCount: number;
  /** The image of the current instance; the spec may have another by now. */
  image: string;
  imageId: string;
  operation: Operation | null;
  /**
   * The resources that the current instance has; null when that is not known. The allocated resources are those of
   * `spec`.
   */
  actuated: ResourceRequirements | null;
  /** It is being restarted to get other resources. */
  isRestarting: boolean;
  /** It restarts regardless of its exit code, because a `RestartAllContainers` rule has matched. */
  startsOver: boolean;
  /** It is being replaced by a container with another image. */
  isReplaced: boolean;
  /** Why the runtime did not change the container's resources, and when that is tried again. */
  resizeFailure: RuntimeFailure | null;
  resizeRetryAtMs: number;
  /** Why it does not run, as its status has it; null: for no special reason. */
  waiting: Waiting | null;
  /** When the next attempt to start or stop it may begin. */
  retryAtMs: number;
  readonly crashBackoff: Backoff;
  readonly pullBackoff: Backoff;
  /** The image that could not be pulled last. */
  refusedImage: string;
  /** A pull was due before the pull secrets were known. */
  needsPullSecrets: boolean;
  /** The id of the last instance for which a BackOff event was recorded, so that each gets only one. */
  reportedBackoffOf: string;
  /** Ids of instances before the last two, which are to be removed. */
  readonly outdated: string[];
  probes: readonly ProbeWorker[];
  /** The startup probe, if there is one, has succeeded. */
  isStarted: boolean;
  isReady: boolean;
}

export function newContainerRecord(spec: Container, role: ContainerRole, limits: KubeletLimits): ContainerRecord {
  const { crashBackoffMinMs, crashBackoffMaxMs, crashBackoffResetMs, pullBackoffMinMs, pullBackoffMaxMs } = limits;
  return {
    spec,
    role,
    instance: null,
    lastExit: null,
    restartCount: 0,
    image: spec.image ?? '',
    imageId: '',
    operation: null,
    actuated: null,
    isRestarting: false,
    startsOver: false,
    isReplaced: false,
    resizeFailure: null,
    resizeRetryAtMs: 0,
    waiting: null,
    retryAtMs: 0,
    crashBackoff: new Backoff({
      minMs: crashBackoffMinMs,
      maxMs: crashBackoffMaxMs,
      resetAfterMs: crashBackoffResetMs,
    }),
    pullBackoff: new Backoff({
      minMs: pullBackoffMinMs,
      maxMs: pullBackoffMaxMs,
      resetAfterMs: 2 * pullBackoffMaxMs,
    }),
    refusedImage: '',
    needsPullSecrets: false,
    reportedBackoffOf: '',
    outdated: [],
    probes: [],
    isStarted: false,
    isReady: false,
  };
}

export function fieldPathOf({ role, spec }: ContainerRecord): string {
  const lists = {
    init: 'initContainers',
    sidecar: 'initContainers',
    main: 'containers',
    ephemeral: 'ephemeralContainers',
  };
  return `spec.${lists[role]}{${spec.name}}`;
}

export function isRunning(record: ContainerRecord): boolean {
  return record.instance?.state === 'running';
}

/** Tells whether the current instance has ended with exit code 0, and the container does not start over. */
export function hasSucceeded({ instance, startsOver }: ContainerRecord): boolean {
  return instance?.state === 'exited' && instance.exit.exitCode === 0 && !startsOver;
}

/**
 * Tells whether a container that has ended is started again: by its restart rules, else by its own restart policy, else
 * by the pod's.
 * Models kubernetes pkg/kubelet/container/helpers.go ShouldContainerBeRestarted and podutil.ContainerShouldRestart.
 */
export function isRestarted(record: ContainerRecord, podPolicy: RestartPolicy): boolean {
  const { role, spec } = record;
  if (role === 'ephemeral') return false;
  if (role === 'sidecar' || record.isRestarting || record.startsOver) return true;
  if (role === 'init' && hasSucceeded(record)) return false;
  if (ruledAction(record) !== null) return true;
  const policy = (spec.restartPolicy as RestartPolicy | undefined) ?? podPolicy;
  return policy === 'Always' || (policy === 'OnFailure' && !hasSucceeded(record));
}

/** Returns the action of the first restart rule for the exit code of the current instance; null if there is none. */
export function ruledAction({ instance, spec, startsOver }: ContainerRecord): ContainerRestartRule['action'] | null {
  if (instance?.state !== 'exited' || startsOver) return null;
  const { exitCode } = instance.exit;
  return (spec.restartPolicyRules ?? []).find((rule) => isMatched(rule, exitCode))?.action ?? null;
}

function isMatched({ exitCodes }: ContainerRestartRule, exitCode: number): boolean {
  if (exitCodes === undefined) return false;
  const isListed = (exitCodes.values ?? []).includes(exitCode);
  return exitCodes.operator === 'NotIn' ? !isListed : isListed;
}

/** Takes the state of an instance from the runtime, unless a newer instance is known. */
export function observeInstance(
  record: ContainerRecord,
  seen: RuntimeContainer,
  nowMs: MonotonicMs,
  wallMs: WallMs,
): void {
  const { attempt } = seen.config;
  const isSame = record.instance?.id === seen.id;
  if (!isSame && record.instance !== null && attempt <= record.restartCount) return;
  if (!isSame) {
    if (record.instance?.state === 'exited') record.lastExit = record.instance.exit;
    record.restartCount = attempt;
  }
  if (isSame && record.instance?.state === 'exited') return;
  // A change that was sent again can arrive after a newer list or reply.
  if (isSame && record.instance?.state === 'running' && seen.state === 'created') return;
  // The runtime may report the new state before it replies to `startContainer`, and that reply may be lost or ignored.
  if (seen.state !== 'created' && !(isSame && isRunning(record))) clearAfterStart(record);
  record.image = seen.config.image;
  record.imageId = seen.config.imageId;
  record.instance = instanceOf(seen, nowMs, wallMs);
  if (record.instance.state === 'exited') clearAfterExit(record);
}

/** The runtime does not have the instance any more, so it has ended; its exit code is lost. */
export function lostInstance(record: ContainerRecord, nowMs: MonotonicMs, wallMs: WallMs): void {
  const { instance } = record;
  if (instance === null || instance.state === 'exited') return;
  const exit: Exit = {
    containerId: instance.id,
    exitCode: 137,
    reason: 'ContainerStatusUnknown',
    message: 'The container could not be located when the pod was terminated',
    startedAtMs: instance.state === 'running' ? instance.startedAtMs : null,
    finishedAtMs: wallMs,
  };
  record.instance = { state: 'exited', id: instance.id, exit, sinceMs: nowMs };
  clearAfterExit(record);
}

/** Lets a container start again in another sandbox. */
export function forgetInstance(record: ContainerRecord): void {
  if (record.instance?.state === 'exited') record.lastExit = record.instance.exit;
  record.instance = null;
  clearAfterExit(record);
}

/** Forgets what has kept a container from starting. */
export function clearAfterStart(record: ContainerRecord): void {
  record.waiting = null;
  record.isReplaced = false;
  record.retryAtMs = 0;
}

function clearAfterExit(record: ContainerRecord): void {
  record.probes = [];
  record.isStarted = false;
  record.isReady = false;
  record.resizeFailure = null;
  // The operation was for the instance that has ended: the next instance is only created after that.
  record.operation = null;
}

function instanceOf(seen: RuntimeContainer, nowMs: MonotonicMs, wallMs: WallMs): Instance {
  const { id, state, startedAtMs, finishedAtMs, exitCode, reason, message } = seen;
  if (state === 'created') return { state, id };
  const startMs = startedAtMs ?? wallMs;
  if (state === 'running') {
    return { state, id, startedAtMs: startMs, sinceMs: (nowMs - Math.max(0, wallMs - startMs)) as MonotonicMs };
  }
  const endMs = finishedAtMs ?? wallMs;
  const exit: Exit = { containerId: id, exitCode, reason, message, startedAtMs, finishedAtMs: endMs };
  return { state, id, exit, sinceMs: (nowMs - Math.max(0, wallMs - endMs)) as MonotonicMs };
}
