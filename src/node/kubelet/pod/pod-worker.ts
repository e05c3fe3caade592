/**
 * The worker of one pod: it brings the pod's containers from what they are to what the spec asks for. `update`,
 * `remove` and `observe` take in what the API server and the container runtime say; `advance` then looks at the whole
 * pod, takes every step that is possible at the moment, and computes the status. It calls nobody: calls to the runtime
 * and events are left in the `SyncPass` that it is given.
 *
 *   volumes -> sandbox -> init containers, one after another -> main containers, all at once
 *                                        |
 *                                        v      deleted, failed as a whole, or finished (pod-termination.ts)
 *                     main containers stopped -> sidecars stopped -> sandbox stopped
 *
 * Because `advance` starts from the whole pod each time, an input that was lost does no harm: the next one makes up for
 * it.
 * Models kubernetes pkg/kubelet/pod_workers.go, kubelet.go SyncPod, SyncTerminatingPod, SyncTerminatedPod and
 * kuberuntime computePodActions.
 */

import { assert } from '../../../base/assert.ts';
import type { MonotonicMs } from '../../../base/brand.ts';
import { parseTimestamp, timestampSeconds } from '../../../base/time.ts';
import { equalJson } from '../../../kubernetes/api/json/json.ts';
import { uidOf } from '../../../kubernetes/api/object-meta.ts';
import { isConditionTrue } from '../../../kubernetes/kinds/condition.ts';
import { isTerminalPhase } from '../../../kubernetes/kinds/pod/phase.ts';
import type { Pod, PodPhase, PodStatus } from '../../../kubernetes/kinds/pod/types.ts';
import type { RuntimeContainer, SandboxStatus } from '../../../kubernetes/protocol/runtime.ts';
import type { PendingResize } from '../allocation/pod-allocation.ts';
import { type ContainerRecord, observeInstance } from '../container/container-record.ts';
import { gracePeriodMsOf } from '../container/grace-period.ts';
import { PodContainers } from '../container/pod-containers.ts';
import type { NodeFacts, PodScope } from '../context/pod-context.ts';
import type { SyncPass } from '../context/sync-pass.ts';
import { podPhaseOf } from '../status/pod-phase.ts';
import { podStatusOf, startingOverCondition } from '../status/pod-status.ts';
import { PodVolumes } from '../volumes/pod-volumes.ts';
import { runInitContainers } from './init-containers.ts';
import { keepRunning } from './keep-running.ts';
import { PodSandbox } from './pod-sandbox.ts';
import { type PodFailure, PodTermination } from './pod-termination.ts';
import { stopContainers } from './stop-containers.ts';

export class PodWorker {
  readonly uid: string;
  readonly #facts: NodeFacts;
  readonly #sandbox: PodSandbox;
  readonly #volumes: PodVolumes;
  readonly #containers: PodContainers;
  readonly #termination: PodTermination;
  /** The `startTime` of the status. */
  readonly #startTime: string;
  #pod: Pod;
  #pendingResize: PendingResize | null = null;
  /** All volumes are set up. */
  #hasVolumes = false;
  /** The init containers have succeeded in the current sandbox. */
  #isInitialized: boolean;
  /** All containers are being stopped, and then start again. */
  #isStartingOver: boolean;
  #isRemoved = false;
  #status: PodStatus | undefined;

  constructor(pod: Pod, facts: NodeFacts, pass: SyncPass) {
    const { spec, status } = pod;
    this.uid = uidOf(pod);
    this.#pod = pod;
    this.#facts = facts;
    this.#status = status;
    this.#sandbox = new PodSandbox(facts);
    this.#volumes = new PodVolumes(facts);
    this.#containers = new PodContainers(pod, facts.limits);
    const startMs = parseTimestamp(status?.startTime ?? '') ?? pass.wallMs;
    this.#startTime = timestampSeconds(startMs);
    const ageMs = Math.max(0, pass.wallMs - startMs);
    this.#termination = new PodTermination(status, (pass.nowMs - ageMs) as MonotonicMs);
    // The condition Initialized is true from the beginning for a pod without init containers. Whether such a pod has
    // run shows in another condition.
    const proof = (spec.initContainers ?? []).length > 0 ? 'Initialized' : 'PodReadyToStartContainers';
    this.#isInitialized = isConditionTrue(status?.conditions, proof);
    this.#isStartingOver = isConditionTrue(status?.conditions, startingOverCondition);
  }

  get pod(): Pod {
    return this.#pod;
  }

  /** The pod's address in the node's pool; null while it has none, and with the host's network. */
  get poolIp(): string | null {
    return this.#sandbox.poolIp;
  }

  /** It runs or will run, so it uses resources of the node. */
  get isActive(): boolean {
    const { isRefused, phase } = this.#termination;
    return !this.hasEnded && !isRefused && !(phase !== null && this.#sandbox.isAbsent);
  }

  /** All containers are stopped for good, and the sandbox too. */
  get hasEnded(): boolean {
    return this.#termination.hasBegun && this.#sandbox.isOver && !this.#containers.areBusy;
  }

  /** It is being stopped for good, or has ended. */
  get isEnding(): boolean {
    return this.#termination.hasBegun;
  }

  /** The pod was deleted and has ended, so its API object can be removed. */
  get isDeletable(): boolean {
    return this.#termination.isDeletion && this.hasEnded;
  }

  /** The API object is gone. */
  get isRemoved(): boolean {
    return this.#isRemoved;
  }

  /** The status as of the last `advance`. */
  get status(): PodStatus | undefined {
    return this.#status;
  }

  get containers(): PodContainers {
    return this.#containers;
  }

  /** Returns the container of that name, whatever its role. */
  container(name: string): ContainerRecord | undefined {
    return this.#containers.find(name);
  }

  /** The ids of all sandboxes that the pod has had, as far as known. */
  get sandboxIds(): readonly string[] {
    return this.#sandbox.ids;
  }

  /** Some volume of the pod has to be attached. Up to date after each `advance`. */
  get hasAttachments(): boolean {
    return !this.hasEnded && this.#volumes.haveAttachments;
  }

  /** Adds the unique names of the volumes that have to be attached for the pod to `names`. */
  collectAttachments(names: Set<string>): void {
    if (!this.hasEnded) this.#volumes.collectAttachments(names);
  }

  /** The runtime may have volumes of this pod. */
  get hasVolumes(): boolean {
    return this.#volumes.areInRuntime;
  }

  /** The node does not admit the pod: it fails and never runs. */
  refuse(failure: PodFailure, pass: SyncPass): void {
    this.#termination.refuse(failure, pass);
  }

  /** Lets the pod fail and stops it within `graceMs`, or within its own grace period if that is shorter. */
  terminate(failure: PodFailure, graceMs: number, pass: SyncPass): void {
    this.#termination.terminate(failure, pass.nowMs + Math.min(graceMs, gracePeriodMsOf(this.#pod)));
  }

  /** API objects that the pod refers to have changed, or the volumes that are attached to the node. */
  sourcesChanged(): void {
    this.#volumes.markStale();
  }

  /**
   * Takes a new version of the pod, in whose spec are the allocated resources. A spec that is the same object as before
   * has not changed.
   */
  update(pod: Pod, pendingResize: PendingResize | null = null): void {
    assert(uidOf(pod) === this.uid, 'a worker belongs to one pod', { uid: this.uid });
    const { spec, metadata } = this.#pod;
    this.#pod = pod;
    this.#pendingResize = pendingResize;
    const isSameSpec = pod.spec === spec;
    if (!isSameSpec) this.#containers.update(pod);
    const { labels, annotations } = pod.metadata;
    // Volumes of the downward API show labels and annotations.
    const isShownAlike = equalJson(labels, metadata.labels) && equalJson(annotations, metadata.annotations);
    if (!isSameSpec || !isShownAlike) this.#volumes.markStale();
  }

  /** The API object is gone; `pod` is its last version. */
  remove(pod: Pod): void {
    this.#isRemoved = true;
    this.update(pod, this.#pendingResize);
  }

  /** Takes all sandboxes and containers that the runtime has of this pod. */
  observe(sandboxes: readonly SandboxStatus[], containers: readonly RuntimeContainer[], pass: SyncPass): void {
    const isEnding = this.#termination.hasBegun || this.#termination.phase !== null;
    if (!this.#sandbox.observe(sandboxes, this.#isInitialized, isEnding)) this.#sandboxLost(isEnding);
    this.#containers.observe(containers, pass);
    const hasBegun = this.#containers.main.some(({ instance }) => instance !== null && instance.state !== 'exited');
    if (hasBegun) this.#isInitialized = true;
  }

  /**
   * Handles a restart of the runtime, which may have lost the pod's volumes. A pod with a sandbox notices this when the
   * next relist lacks the sandbox. A pod without one would not, so its volumes are set up again now.
   */
  runtimeEnded(): void {
    if (!this.#sandbox.wasMade) this.#volumes.forget();
  }

  /** The containers have to start again in another sandbox, unless the pod is being stopped. */
  #sandboxLost(isEnding: boolean): void {
    // A runtime that has lost the sandbox may have lost the volumes too.
    this.#volumes.forget();
    if (isEnding) return;
    this.#isInitialized = false;
    this.#containers.forgetInit();
  }

  /** Takes the state of one container that has changed. */
  observeContainer(seen: RuntimeContainer, pass: SyncPass): void {
    const record = this.container(seen.config.name);
    if (record !== undefined) observeInstance(record, seen, pass.nowMs, pass.wallMs);
  }

  /** Takes every step that is possible now, and computes the status. */
  advance(pass: SyncPass): void {
    this.#termination.advance(this.#pod, this.#isRemoved, pass);
    if (!this.#termination.hasBegun) this.#run(pass);
    if (!this.#termination.hasBegun && !this.#isStartingOver) this.#findFinish(pass);
    if (this.#termination.hasBegun) this.#stop(pass);
    this.#refreshStatus(pass);
  }

  #run(pass: SyncPass): void {
    this.#hasVolumes = this.#volumes.advance(this.#pod, pass);
    const scope = this.#scope();
    if (scope === null) {
      if (this.#sandbox.isAbsent && this.#hasVolumes) this.#sandbox.make(this.#pod, pass);
      return;
    }
    if (!this.#areReadyToRun(scope, pass)) return;
    const { init, main, ephemeral } = this.#containers;
    for (const record of ephemeral) keepRunning(record, scope, pass);
    this.#isInitialized = runInitContainers(init, this.#isInitialized, scope, pass);
    if (!this.#isInitialized) return;
    for (const record of main) keepRunning(record, scope, pass);
  }

  /**
   * Stops all containers if one has matched a `RestartAllContainers` rule. They get no grace period, and preStop hooks
   * do not run. Returns whether containers can run now.
   */
  #areReadyToRun(scope: PodScope, pass: SyncPass): boolean {
    this.#isStartingOver ||= this.#containers.wantStartOver;
    if (!this.#isStartingOver) return true;
    if (!stopContainers(this.#containers, pass.nowMs, scope, pass)) return false;
    this.#containers.startOver();
    this.#isStartingOver = false;
    this.#isInitialized = false;
    return true;
  }

  /** Returns null while there is no sandbox in which containers can run. */
  #scope(): PodScope | null {
    const { ready } = this.#sandbox;
    if (ready === null) return null;
    const { id: sandboxId, config: sandbox } = ready;
    return { pod: this.#pod, facts: this.#facts, sandboxId, sandbox, hasVolumes: this.#hasVolumes };
  }

  /** Begins the termination when all containers have ended and none will be restarted. */
  #findFinish(pass: SyncPass): void {
    const phase = this.#phase();
    if (isTerminalPhase(phase)) this.#termination.finish(phase, pass.nowMs + gracePeriodMsOf(this.#pod));
  }

  #stop(pass: SyncPass): void {
    this.#containers.abandon(!this.#sandbox.isAbsent);
    const scope = this.#scope();
    const drainedAtMs = this.#termination.drainingSinceMs + (scope?.facts.limits.endpointDrainMs ?? 0);
    // A ready container keeps serving until proxies have had time to remove its endpoint. A container with a preStop
    // hook is exempt, because it can wait in that hook.
    const isServing = this.#containers.main.some(
      ({ isReady, spec }) => isReady && spec.lifecycle?.preStop === undefined,
    );
    if (isServing && pass.nowMs < drainedAtMs) {
      pass.wakeAt(drainedAtMs);
      return;
    }
    const areStopped = scope === null ? this.hasEnded : this.#stopContainers(scope, pass);
    if (!areStopped) return;
    // A pod that was stopped before it finished has failed, unless all its containers succeeded.
    this.#termination.complete(this.#containers.haveSucceeded ? 'Succeeded' : 'Failed');
    if (scope === null) return;
    assert(!this.#containers.areRunning, 'a sandbox is stopped after its containers', { uid: this.uid });
    this.#sandbox.stop(pass);
  }

  #stopContainers(scope: PodScope, pass: SyncPass): boolean {
    return stopContainers(this.#containers, this.#termination.killAtMs, scope, pass);
  }

  #phase(): PodPhase {
    const { init, main } = this.#containers;
    return podPhaseOf(init, main, this.#pod.spec.restartPolicy ?? 'Always', this.#isInitialized);
  }

  #refreshStatus(pass: SyncPass): void {
    const { phase: finalPhase, failure, isRefused } = this.#termination;
    const isOver = finalPhase !== null && (isTerminalPhase(this.#status?.phase) || !this.#containers.areRunning);
    if (isOver && !isRefused) this.#containers.terminateUnstarted(this.#isInitialized, pass);
    const cause = (isOver ? failure : null) ?? this.#status;
    const status = podStatusOf(
      {
        pod: this.#pod,
        phase: isOver ? finalPhase : this.#openPhase(),
        reason: cause?.reason ?? '',
        message: cause?.message ?? '',
        isRefused,
        disruption: failure?.disruption ?? null,
        containers: this.#containers,
        pendingResize: this.#pendingResize,
        isInitialized: this.#isInitialized,
        isStartingOver: this.#isStartingOver,
        hasSandbox: this.#sandbox.ready !== null,
        podIp: this.#addressInStatus(),
        hostIp: this.#facts.hostIp,
        startTime: this.#startTime,
        runtimeName: this.#facts.runtimeName(),
      },
      this.#status ?? this.#pod.status,
      pass.wallMs,
    );
    // An equal status stays the same object.
    if (!equalJson(this.#status, status)) this.#status = status;
  }

  /**
   * The phase while containers run or may run: a pod that is being stopped is Running until all containers are stopped.
   */
  #openPhase(): PodPhase {
    const phase = this.#phase();
    return isTerminalPhase(phase) ? 'Running' : phase;
  }

  /** The address of the sandbox; while there is none, the one that the status had before. */
  #addressInStatus(): string | null {
    if (this.#pod.spec.hostNetwork === true) return this.#facts.hostIp;
    return (this.#sandbox.wasMade ? this.#sandbox.podIp : null) ?? this.#status?.podIP ?? null;
  }
}
