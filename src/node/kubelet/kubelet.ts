/**
 * The kubelet of one node. It decides and does nothing itself: the actor around it (actors/kubelet) passes on what the
 * API server and the container runtime say, and carries out what `takeWork` returns.
 *
 * What happens when a pod changes:
 *   1. `podSet` takes the new version from the API server. A pod that is new to the node has to be admitted
 *      (admission/pod-admission.ts). The resources that a changed spec asks for have to be allocated
 *      (admission/pod-resizing.ts).
 *   2. `#syncPod` lets the pod's worker (pod/pod-worker.ts) take every step that is possible now, and computes the
 *      pod's status.
 *   3. `takeWork` returns the worker's calls to the runtime, its events, and the pods whose status has to be written.
 *   4. The pod is synced again when the runtime replies to a call, when one of its containers changes, or when the time
 *      has come for which a worker asked.
 *
 * A kubelet starts in this order: `podSet` for each pod of the node, `begin`, `listed`. No worker does anything before
 * the runtime has listed its containers, or a restarted kubelet would start containers twice and remove those of pods
 * that it has not heard of yet.
 * Models kubernetes pkg/kubelet/kubelet.go.
 */

import { assert } from '../../base/assert.ts';
import type { MonotonicMs } from '../../base/brand.ts';
import { TimerQueue } from '../../base/timer-queue.ts';
import { type KubeObject, nameOf, namespaceOf, uidOf } from '../../kubernetes/api/object-meta.ts';
import type { Node } from '../../kubernetes/kinds/node/strategy.ts';
import type { Pod } from '../../kubernetes/kinds/pod/types.ts';
import type { RuntimeContainer, SandboxStatus } from '../../kubernetes/protocol/runtime.ts';
import type { ClockReading } from '../../runtime/actor/input.ts';
import { ActivePods } from './admission/active-pods.ts';
import { hasHistory, type ManagedPod, newManagedPod } from './admission/managed-pod.ts';
import { type KillPod, PodAdmission } from './admission/pod-admission.ts';
import { PodResizing } from './admission/pod-resizing.ts';
import { isMirror, isStatic } from './context/critical-pod.ts';
import type { DesiredPod, KubeletOptions, KubeletWork } from './context/kubelet-work.ts';
import { ObjectCache, type ObjectNeed } from './context/object-cache.ts';
import type { NodeFacts } from './context/pod-context.ts';
import { needsOf } from './context/pod-needs.ts';
import { SyncPass } from './context/sync-pass.ts';
import { MemoryEviction } from './eviction/memory-eviction.ts';
import { AddressPool } from './node/address-pool.ts';
import { AttachedVolumes } from './node/attached-volumes.ts';
import { removeOrphans, removePodData } from './node/garbage-collection.ts';
import { NodeShutdown, type ShutdownPlan } from './node/node-shutdown.ts';
import { PendingCalls } from './node/pending-calls.ts';
import { PodExceptions } from './node/pod-exceptions.ts';
import { PodStatuses } from './node/pod-statuses.ts';
import { RuntimeClasses } from './node/runtime-classes.ts';
import { type MirrorStep, Mirrors } from './node/static-pods.ts';
import type { PodWorker } from './pod/pod-worker.ts';

export class Kubelet {
  readonly #facts: NodeFacts;
  /** By uid. */
  readonly #pods = new Map<string, ManagedPod>();
  readonly #admission: PodAdmission;
  readonly #resizing: PodResizing;
  readonly #statuses: PodStatuses;
  /** ConfigMaps, Secrets, claims and whatever else pods name. */
  readonly #objects = new ObjectCache();
  readonly #volumes = new AttachedVolumes();
  readonly #classes = new RuntimeClasses();
  readonly #mirrors: Mirrors;
  readonly #eviction: MemoryEviction;
  readonly #shutdown: NodeShutdown;
  /** Uids of pods that have to be synced again at some time. */
  readonly #timers = new TimerQueue<string>();
  readonly #exceptions = new PodExceptions();
  /** Null until the node has a range of addresses. */
  #addresses: AddressPool | null = null;
  #runtimeName = 'threemaster';
  #node: Node | null = null;
  /** `begin` was called: all pods of the node are known. */
  #hasPods = false;
  /** `listed` was called since. */
  #hasList = false;
  /** These fields accumulate the next result of `takeWork`. */
  readonly #calls = new PendingCalls();
  readonly #events: KubeletWork['events'][number][] = [];
  readonly #probes: SyncPass['probes'] = [];
  #wantsList = false;
  #wantsMirrors = false;
  #hasPulled = false;
  /** True if any input was handled since the last `takeWork`. */
  #hasLearnt = false;

  constructor(options: KubeletOptions) {
    const { limits, allocatable } = options;
    const killPod: KillPod = (uid, failure, graceMs, pass) => {
      this.#pods.get(uid)?.worker.terminate(failure, graceMs, pass);
      this.#syncPod(uid, pass);
    };
    const active = new ActivePods(this.#pods);
    this.#statuses = new PodStatuses(limits);
    this.#shutdown = new NodeShutdown(killPod);
    this.#eviction = new MemoryEviction(limits, allocatable, killPod);
    const handlers = [() => this.#shutdown.refusal, (pod: Pod) => this.#eviction.refusalOf(pod)];
    this.#admission = new PodAdmission(options, this.#pods, active, handlers, killPod);
    this.#resizing = new PodResizing(allocatable, this.#pods, active, (uid, pass) => this.#syncPod(uid, pass));
    this.#mirrors = new Mirrors(options.staticPods ?? []);
    this.#facts = {
      ...options,
      objects: this.#objects,
      isAttached: (volume) => this.#volumes.has(volume),
      runtimeName: () => this.#runtimeName,
      handlerOf: (runtimeClass) => this.#classes.handlerOf(runtimeClass),
      allocateAddress: (uid) => this.#addresses?.allocate(uid) ?? null,
    };
  }

  get podCount(): number {
    return this.#pods.size;
  }

  /** The addresses of the node's pods; null while the node has no range of them. */
  get addresses(): AddressPool | null {
    return this.#addresses;
  }

  /** Returns the pods with their statuses as this kubelet knows them. */
  pods(): readonly Pod[] {
    return Array.from(this.#workers(), ({ pod, status }) => (status === undefined ? pod : { ...pod, status }));
  }

  /** How often the runtime was called, by the type of the call. */
  get runtimeCalls(): ReadonlyMap<string, number> {
    return this.#calls.counts;
  }

  /** When `wake` has to be called; undefined when nothing is due. */
  nextAtMs(): MonotonicMs | undefined {
    const times = [this.#timers.nextAtMs(), this.#exceptions.nextAtMs(), this.#shutdown.nextAtMs];
    const nextAtMs = Math.min(...times.filter((time) => time !== undefined));
    return nextAtMs === Number.POSITIVE_INFINITY ? undefined : (nextAtMs as MonotonicMs);
  }

  /**
   * True if `takeWork` may have something new. It stays false for inputs such as heartbeats, which change nothing here.
   */
  get hasLearnt(): boolean {
    return this.#hasLearnt || this.#wantsMirrors;
  }

  /** Returns what has come up since the last call. */
  takeWork(): KubeletWork {
    this.#hasLearnt = false;
    const work = {
      events: this.#events.splice(0),
      probes: this.#probes.splice(0),
      exceptions: this.#exceptions.take(),
      changed: this.#statuses.takeChanged(),
      wantsList: this.#wantsList,
      hasPulled: this.#hasPulled,
      wantsMirrors: this.#wantsMirrors,
      ...this.#calls.take(),
      ...this.#objects.takeChanges(),
    };
    this.#wantsList = false;
    this.#hasPulled = false;
    this.#wantsMirrors = false;
    return work;
  }

  /** Returns what the API should show of a pod; null once the pod is gone from it. */
  desired(uid: string): DesiredPod | null {
    const worker = this.#pods.get(uid)?.worker;
    if (worker?.status === undefined || worker.isRemoved) return null;
    const { pod, status, isDeletable } = worker;
    if (!isStatic(pod)) return { pod, status, deletable: isDeletable };
    const mirror = this.#mirrors.of(pod);
    return mirror === undefined ? null : { pod: mirror, status, deletable: false };
  }

  /**
   * Finds a pod by namespace, name and, unless empty, uid; of several with one name the newest. A static pod goes by
   * the uid of its mirror pod, too.
   */
  find(namespace: string, name: string, uid: string): PodWorker | undefined {
    const isNamed = (pod: Pod): boolean => nameOf(pod) === name && namespaceOf(pod) === namespace;
    const ownPod = this.#mirrors.statics.find(isNamed);
    const known = this.#pods.get(uid) ?? this.#pods.get(ownPod === undefined ? '' : uidOf(ownPod));
    if (known !== undefined || uid !== '') return known?.worker;
    return [...this.#workers()].findLast(({ pod }) => isNamed(pod));
  }

  /** Some pod names a RuntimeClass: `handlersKnown` has to be called. */
  get wantsHandlers(): boolean {
    return this.#classes.areNeeded;
  }

  /** Returns what has to be done in the API so that it shows the static pods. */
  mirrorSteps(): readonly MirrorStep[] {
    return this.#hasPods ? this.#mirrors.steps(this.#node) : [];
  }

  get isShuttingDown(): boolean {
    return this.#shutdown.hasBegun;
  }

  /** Memory is short, or was until a moment ago. */
  get hasMemoryPressure(): boolean {
    return this.#eviction.hasPressure;
  }

  /** Returns the unique names of the attached volumes that must not be detached, sorted. */
  volumesInUse(): readonly string[] {
    return this.#volumes.inUse();
  }

  /** The API has a pod for this node, or a new version of one. */
  podSet(pod: Pod, moment: ClockReading): void {
    const pass = this.#passAt(moment);
    if (isMirror(pod)) this.#mirrorSet(pod);
    else this.#exceptions.contain(pod, pass.nowMs, () => this.#podSet(pod, pass));
  }

  #podSet(pod: Pod, pass: SyncPass): void {
    const uid = uidOf(pod);
    const known = this.#pods.get(uid);
    const knownSpec = known?.allocation.desired.spec;
    if (known !== undefined) known.allocation.desired = pod;
    const managed = known ?? this.#add(pod, pass);
    if (this.#hasPods) {
      this.#admission.admit(managed, pass);
      this.#resizing.resize(managed, pass);
    } else managed.worker.update(managed.allocation.allocated, managed.allocation.pending);
    // Most new versions only show the status that this kubelet wrote. A pod's needs follow from its spec.
    if (managed.allocation.desired.spec !== knownSpec) this.#watchObjects(uid);
    this.#syncPod(uid, pass);
    if (known !== undefined) this.#statuses.compare(known.worker, pod);
  }

  /** A pod is gone from the API; `pod` is its last version. */
  podDeleted(pod: Pod, moment: ClockReading): void {
    if (isMirror(pod)) {
      this.#mirrors.delete(pod);
      this.#wantsMirrors = true;
      return;
    }
    const pass = this.#passAt(moment);
    this.#exceptions.forget(uidOf(pod));
    this.#withPod(uidOf(pod), pass, ({ allocation, worker }) => {
      allocation.desired = pod;
      worker.remove(allocation.allocated);
    });
    this.#syncPod(uidOf(pod), pass);
  }

  /** The pod's latest status was written, which led to this resourceVersion. */
  statusWritten(uid: string, revision: number): void {
    this.#hasLearnt = true;
    this.#statuses.written(uid, revision);
  }

  /** The API has a new version of the node itself. */
  nodeSet(node: Node, moment: ClockReading): void {
    this.#admission.setNode(node);
    this.#node = node;
    this.#wantsMirrors ||= this.mirrorSteps().length > 0;
    if (node.spec?.podCIDR !== undefined) this.cidrSet(node.spec.podCIDR, moment);
    if (this.#volumes.setNode(node)) this.#objectsChanged([...this.#pods.keys()], moment);
  }

  /** The node has its range of pod addresses, which never changes. */
  cidrSet(cidr: string, moment: ClockReading): void {
    if (this.#addresses !== null) return;
    this.#addresses = new AddressPool(cidr);
    for (const managed of this.#pods.values()) this.#reserveAddress(managed);
    this.#syncAll(moment);
  }

  /** Takes the handlers of all RuntimeClasses, by name. */
  handlersKnown(handlers: ReadonlyMap<string, string>, moment: ClockReading): void {
    if (this.#classes.set(handlers)) this.#syncAll(moment);
  }

  /** An object that pods need has changed or, with null, is gone. */
  objectSet(need: ObjectNeed, name: string, object: KubeObject | null, moment: ClockReading): void {
    this.#objectsChanged(this.#objects.set(need, name, object), moment);
  }

  /** All objects of `need` have been passed to `objectSet`. */
  objectsKnown(need: ObjectNeed, moment: ClockReading): void {
    this.#objectsChanged(this.#objects.known(need), moment);
  }

  /** All pods of the node have been passed to `podSet`, and the node itself to `nodeSet` if the API has it. */
  begin(moment: ClockReading): void {
    this.#hasPods = true;
    this.#wantsList = true;
    this.#wantsMirrors = true;
    for (const pod of this.#mirrors.statics) {
      const status = this.#mirrors.of(pod)?.status;
      this.#exceptions.contain(pod, moment.monotonicMs, () => {
        this.#add(status === undefined ? pod : { ...pod, status }, this.#passAt(moment));
        this.#watchObjects(uidOf(pod));
      });
    }
    const createdAt = ([, { worker }]: [string, ManagedPod]): string => worker.pod.metadata.creationTimestamp ?? '';
    // The oldest are admitted first, so that the latest are refused when not all fit.
    for (const [uid, managed] of [...this.#pods].sort((left, right) => (createdAt(left) < createdAt(right) ? -1 : 1))) {
      const pass = this.#passAt(moment);
      this.#withPod(uid, pass, () => this.#admission.admit(managed, pass));
      this.#collect(uid, managed, pass);
    }
    // Resizes come after all admissions: a pod may not grow at the expense of one that was there.
    for (const [uid, managed] of this.#pods) {
      const pass = this.#passAt(moment);
      this.#withPod(uid, pass, () => this.#resizing.resize(managed, pass));
      this.#collect(uid, managed, pass);
    }
    this.#syncAll(moment);
  }

  runtimeNamed(name: string): void {
    this.#runtimeName = name;
  }

  runtimeEnded(): void {
    for (const { worker } of this.#pods.values()) worker.runtimeEnded();
  }

  /** Takes everything that the runtime has, and removes the sandboxes and containers of pods that the API lacks. */
  listed(sandboxes: readonly SandboxStatus[], containers: readonly RuntimeContainer[], moment: ClockReading): void {
    // A list from before `begin` is too old: pods may have come since.
    if (!this.#hasPods) return;
    this.#hasList = true;
    const pass = this.#passAt(moment);
    const sandboxesOf = Map.groupBy(sandboxes, ({ config }) => config.uid);
    const containersOf = Map.groupBy(containers, ({ podUid }) => podUid);
    for (const [uid, managed] of this.#pods) {
      this.#withPod(uid, pass, ({ worker }) => {
        worker.observe(sandboxesOf.get(uid) ?? [], containersOf.get(uid) ?? [], pass);
        managed.isObserved = true;
        this.#reserveAddress(managed);
      });
    }
    removeOrphans(sandboxes, this.#pods, pass);
    this.#collect('', undefined, pass);
    this.#syncAll(moment);
  }

  containerChanged(container: RuntimeContainer, moment: ClockReading): void {
    if (!this.#pods.has(container.podUid)) return;
    const pass = this.#passAt(moment);
    this.#withPod(container.podUid, pass, ({ worker }) => worker.observeContainer(container, pass));
    this.#syncPod(container.podUid, pass);
  }

  /** Takes the reply to a call of `takeWork`, to the runtime or for a token. */
  replied(id: number, reply: unknown, moment: ClockReading): void {
    const call = this.#calls.finish(id);
    if (call === undefined) return;
    const pass = this.#passAt(moment);
    if (this.#pods.has(call.uid)) this.#withPod(call.uid, pass, () => call.onReply(reply, pass));
    else call.onReply(reply, pass);
    this.#syncPod(call.uid, pass);
  }

  /** The runtime is gone or did not respond in time. */
  unanswered(id: number, moment: ClockReading): void {
    this.replied(id, { type: 'unreachable' }, moment);
  }

  /** The time has come that `nextAtMs` gave. */
  wake(moment: ClockReading): void {
    const takeDue = (): string | undefined => this.#timers.takeDue(moment.monotonicMs);
    for (let uid = takeDue(); uid !== undefined; uid = takeDue()) this.#syncPod(uid, this.#passAt(moment));
    this.#exceptions.retryDue(moment.monotonicMs, (pod) => {
      // The exception may have cut off any step, so the pod is read again from the API and from the runtime.
      this.podSet(this.#pods.get(uidOf(pod))?.allocation.desired ?? pod, moment);
      this.#objectsChanged([uidOf(pod)], moment);
      this.#wantsList ||= this.#hasPods;
    });
    this.#shutdown.advance(this.#workers(), this.#passAt(moment));
  }

  /**
   * Takes how much memory each pod uses, in bytes by uid. If it is too much, one pod is evicted, and the next
   * measurement shows if that was enough.
   */
  memoryMeasured(usedBytes: ReadonlyMap<string, number>, moment: ClockReading): void {
    this.#eviction.measured(usedBytes, this.#workers(), this.#passAt(moment));
  }

  /** The node is about to be shut down. */
  shutDown(plan: ShutdownPlan, moment: ClockReading): void {
    this.#shutdown.begin(plan, moment.monotonicMs);
    this.#shutdown.advance(this.#workers(), this.#passAt(moment));
  }

  #passAt({ monotonicMs, wallMs }: ClockReading): SyncPass {
    this.#hasLearnt = true;
    return new SyncPass(monotonicMs, wallMs);
  }

  *#workers(): Iterable<PodWorker> {
    for (const { worker } of this.#pods.values()) yield worker;
  }

  #add(pod: Pod, pass: SyncPass): ManagedPod {
    const managed = newManagedPod(pod, this.#facts, this.#hasList, pass);
    this.#pods.set(uidOf(pod), managed);
    this.#statuses.add(pod);
    // Containers of a pod that ran here before are found in a list only.
    this.#wantsList ||= hasHistory(pod) && this.#hasPods;
    return managed;
  }

  #mirrorSet(mirror: Pod): void {
    this.#mirrors.set(mirror);
    this.#wantsMirrors ||= this.mirrorSteps().length > 0;
    const pod = this.#mirrors.behind(mirror);
    const worker = pod === undefined ? undefined : this.#pods.get(uidOf(pod))?.worker;
    if (worker !== undefined) this.#statuses.compareMirror(worker, mirror);
  }

  /** Objects that these pods need have changed, or volumes were attached. */
  #objectsChanged(uids: readonly string[], moment: ClockReading): void {
    for (const uid of uids) {
      const pass = this.#passAt(moment);
      this.#pods.get(uid)?.worker.sourcesChanged();
      this.#withPod(uid, pass, () => this.#watchObjects(uid));
      this.#syncPod(uid, pass);
    }
  }

  /** Lets all objects be watched that a pod needs, as far as it is known which these are. */
  #watchObjects(uid: string): void {
    const worker = this.#pods.get(uid)?.worker;
    if (worker?.hasEnded === false) this.#objects.want(uid, needsOf(worker.pod, this.#objects));
  }

  #syncAll(moment: ClockReading): void {
    // From a copy: pods that are over are deleted on the way.
    for (const uid of Array.from(this.#pods.keys())) this.#syncPod(uid, this.#passAt(moment));
  }

  /** Lets a pod's worker take the steps that are possible now, and passes on what came of it. */
  #syncPod(uid: string, pass: SyncPass): void {
    const managed = this.#pods.get(uid);
    if (managed?.isObserved === true && !this.#admission.mustWait(managed)) {
      this.#withPod(uid, pass, ({ worker }) => {
        worker.advance(pass);
        if (this.#resizing.follow(managed, pass)) worker.advance(pass);
        this.#volumes.update(worker);
        this.#statuses.update(worker, pass);
        managed.cancelTimer();
        if (Number.isFinite(pass.wakeAtMs)) managed.cancelTimer = this.#timers.add(pass.wakeAtMs as MonotonicMs, uid);
        if (worker.hasEnded) this.#podEnded(managed, pass);
      });
    }
    this.#collect(uid, managed, pass);
    // Critical pods are stopped once the ordinary ones have ended.
    this.#shutdown.advance(this.#workers(), pass);
  }

  /** Runs work for a known pod. If it throws for a pod that is gone from the API, the containers become orphans. */
  #withPod(uid: string, pass: SyncPass, work: (managed: ManagedPod) => void): void {
    const managed = this.#pods.get(uid);
    if (managed === undefined || this.#exceptions.contain(managed.worker.pod, pass.nowMs, () => work(managed))) return;
    if (!managed.worker.isRemoved) return;
    this.#podEnded(managed, pass);
    pass.wantsList = true;
  }

  /** Gives back what a pod had of the node; the pod is forgotten once it is gone from the API, too. */
  #podEnded(managed: ManagedPod, pass: SyncPass): void {
    const { uid, poolIp, isRemoved, sandboxIds, hasVolumes } = managed.worker;
    this.#objects.want(uid, []);
    if (managed.holdsResources) {
      if (poolIp !== null) this.#addresses?.release(poolIp, uid);
      this.#resizing.retryWaiting(pass);
      managed.holdsResources = false;
    }
    if (!isRemoved) return;
    managed.cancelTimer();
    this.#pods.delete(uid);
    this.#statuses.delete(uid);
    this.#exceptions.forget(uid);
    removePodData(uid, sandboxIds, hasVolumes || sandboxIds.length > 0, pass);
  }

  /** A pod that has ended has given its address back, which another pod may have by now. */
  #reserveAddress({ worker, holdsResources }: ManagedPod): void {
    if (holdsResources && worker.poolIp !== null) this.#addresses?.reserve(worker.poolIp, worker.uid);
  }

  /** Keeps what came up in a pass for `takeWork`. */
  #collect(uid: string, managed: ManagedPod | undefined, pass: SyncPass): void {
    const type = pass.calls[0]?.type;
    assert(!type || this.#hasList, 'a kubelet calls the runtime only when it knows all pods and containers', { type });
    this.#hasLearnt = true;
    this.#calls.add(uid, pass);
    if (managed !== undefined) for (const event of pass.events) this.#events.push({ pod: managed.worker.pod, event });
    this.#probes.push(...pass.probes);
    this.#wantsList ||= pass.wantsList;
    this.#hasPulled ||= pass.hasPulled;
  }
}
