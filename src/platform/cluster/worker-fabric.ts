/**
 * Starts, links, pauses and kills the real threads that run a cluster's actors. `Cluster` does all this through the
 * `ClusterFabric` interface, which the simulator implements too. Each thread is a Worker, except for the main thread,
 * which can run actors too.
 * Built-in actors are started by RPC calls to their thread. Actors that users spawn run on the threads of the mesh,
 * which connects those threads to each other and takes commands as one-way messages.
 */

import { randomUUID } from 'node:crypto';
import { defer, finalize, type Observable } from 'rxjs';
import { must } from '../../base/assert.ts';
import type { WallMs } from '../../base/brand.ts';
import type { BugName } from '../../base/bugs.ts';
import { changeBetween } from '../../base/list-change.ts';
import type { ClusterFabric, ScheduledTask } from '../../cluster/fabric/cluster-fabric.ts';
import { noPodFaults, type PodFaults, type RealPod } from '../../kubernetes/ports/pod-faults.ts';
import type { Role } from '../../runtime/actor/role.ts';
import { withinTime } from '../../runtime/fabric/deadline.ts';
import type { FabricEvents, LinkEnd, ThreadSpec } from '../../runtime/fabric/fabric.ts';
import { spawnedEntry } from '../../runtime/fabric/topology.ts';
import type { ActorSpec } from '../../runtime/host/cell.ts';
import { type HostFaults, noHostFaults } from '../../runtime/host/faults/host-faults.ts';
import type { FaultRule } from '../../runtime/host/faults/link-faults.ts';
import type { HostReport } from '../../runtime/host/host-report.ts';
import { clearTimeout, lateValue, performance, setTimeout, wallClockMs } from '../../waiting/real-timers.ts';
import { PortTable } from '../system/port-table.ts';
import { StarvationMeter } from '../system/starvation-meter.ts';
import { Mesh } from '../threads/mesh.ts';
import { linkThreads, OwnThread, type Thread, terminateWaitMs, WorkerThread } from '../threads/thread.ts';
import { ThreadClocks } from '../threads/thread-clocks.ts';
import type { ThreadControl } from '../threads/thread-control.ts';
import { ThreadWorld } from '../threads/thread-world.ts';
import { forgottenStop } from './forgotten-stop.ts';
import { startLongTimer } from './long-timer.ts';
import { nodeEnvironment } from './node-system.ts';

export interface WorkerFabricOptions extends FabricEvents {
  readonly clusterSeed: number;
  /** The known bugs that the lab has switched on in the masters, to check that it finds them. */
  readonly bugs: readonly BugName[];
  /** The name of the main thread, and the roles that its actors can have. */
  readonly ownThread: string;
  readonly ownRoles: readonly Role[];
}

/** If a thread needs longer than this to report on its actors, it counts as not responding. */
const inspectTimeoutMs = 500;

/**
 * How long to wait for a thread to apply a link, new actor arguments or a fault. After that the caller continues, and
 * the thread applies them later, in order. A user's actor may block its thread forever, and must not block the cluster.
 */
const maxWaitMs = 1_000;
const namedActorsMax = 10;
/** Pod faults get more time, because a node first waits for its pods' processes and for the packet filter. */
const podFaultsWaitMs = 5_000;

/**
 * Memory for the young generation of a thread's heap. By default, V8 takes 48 MB for it under load and never returns
 * them. Half as much is equally fast. A thread with few nodes does little work.
 */
const youngGenerationMb = 24;
const fewNodesYoungGenerationMb = 6;
const fewNodes = 4;

/**
 * The heap of a thread with many nodes has room for all their pods. With the default limit, thousands of nodes would
 * have too little, and V8 would let the garbage of a hundred grow to three times the live heap.
 */
const nodesBaseHeapMb = 768;
const nodeHeapMb = 4;
const manyNodes = 64;

function nodesHeapMb({ entry, members }: ThreadSpec): number | undefined {
  return entry === 'node' && members >= manyNodes ? nodesBaseHeapMb + nodeHeapMb * members : undefined;
}

export class WorkerFabric implements ClusterFabric {
  readonly environment = nodeEnvironment;
  readonly #options: WorkerFabricOptions;
  readonly #world: ThreadWorld;
  readonly #own: OwnThread;
  readonly #mesh: Mesh;
  readonly #placements = { name: `threemaster-${randomUUID()}`, posted: new Int32Array(new SharedArrayBuffer(4)) };
  readonly #workers = new Map<string, WorkerThread>();
  readonly #spawnedWorkers = new Set<WorkerThread>();
  /** The workers that `startThread` is still setting up. */
  readonly #starting = new Set<WorkerThread>();
  readonly #clocks = new ThreadClocks();
  readonly #podPorts = new PortTable();
  readonly #starvation = new StarvationMeter();
  /** Threads that were paused by name. They remain paused when the whole cluster resumes. */
  readonly #paused = new Set<string>();
  #isPausedWhole = false;
  #rules: readonly FaultRule[] = [];
  #hostFaults = noHostFaults;
  #podFaults = noPodFaults;
  readonly #realPods = new WeakMap<WorkerThread, readonly RealPod[]>();
  #isObserving = false;
  /** The number of calls and subscriptions that are open. */
  #uses = 0;
  #usedAtMs = Number.NEGATIVE_INFINITY;
  /** The timers of the cluster's own tasks, as opposed to those of the program's calls. */
  readonly #taskTimers = new Set<() => void>();
  #unwatch = (): void => {};

  constructor(options: WorkerFabricOptions) {
    this.#options = options;
    const { ownThread, ownRoles, clusterSeed } = options;
    this.#world = new ThreadWorld({
      thread: ownThread,
      clusterSeed,
      roles: ownRoles,
      report: (event) => options.onEvent(ownThread, event),
      catchUpWithReports: () => {
        for (const { reports } of this.#spawnedWorkers) reports.catchUp();
      },
      clock: this.#clocks.take(),
    });
    this.#own = new OwnThread(this.#world);
    const placements = this.#world.followPlacements(this.#placements);
    placements.open([]);
    this.#mesh = new Mesh(this.#world.directory, placements);
  }

  /** From now until `close`, the program gets a hint if nothing but this fabric keeps it running. */
  watchForForgottenStop(): void {
    const unusedMs = (): number => (this.#uses > 0 ? 0 : performance.now() - this.#usedAtMs);
    this.#unwatch = forgottenStop.watch({ unusedMs, resources: () => this.#ownResources() });
  }

  async startThread(threadSpec: ThreadSpec): Promise<void> {
    const { name, entry, members, memoryLimitMb = nodesHeapMb(threadSpec) } = threadSpec;
    const { bugs } = this.#options;
    const clock = this.#clocks.take();
    const actors = new Set<string>();
    const worker = new WorkerThread({
      name,
      entry,
      clusterSeed: this.#options.clusterSeed,
      bugs,
      clock,
      podPorts: this.#podPorts,
      onEvent: (event) => {
        if (event.type === 'started') actors.add(event.path);
        else if (event.type === 'ended') actors.delete(event.path);
        this.#options.onEvent(name, event);
      },
      onExit: (exit) => {
        this.#clocks.release(clock);
        this.#spawnedWorkers.delete(worker);
        if (exit.reason === 'abandoned') this.#abandon(name, [...actors]);
        if (this.#workers.get(name) === worker) {
          this.#workers.delete(name);
          this.#paused.delete(name);
          this.#mesh.leave(name);
        }
        if (exit.reason === 'crashed' || exit.reason === 'outOfMemory')
          this.#options.onCrash(name, `${exit.reason} ${exit.message}`.trim());
      },
      resourceLimits: {
        maxYoungGenerationSizeMb:
          entry === 'node' && members <= fewNodes ? fewNodesYoungGenerationMb : youngGenerationMb,
        ...(memoryLimitMb === undefined ? {} : { maxOldGenerationSizeMb: memoryLimitMb }),
      },
    });
    this.#workers.set(name, worker);
    if (entry === spawnedEntry) this.#spawnedWorkers.add(worker);
    this.#starting.add(worker);
    await this.#setUp(worker, threadSpec).finally(() => this.#starting.delete(worker));
  }

  async #setUp(worker: WorkerThread, { name, entry, expected }: ThreadSpec): Promise<void> {
    await worker.call((control) => control.setFaults(this.#rules));
    if (this.#hostFaults !== noHostFaults) await worker.call((control) => control.setHostFaults(this.#hostFaults));
    if (this.#podFaults !== noPodFaults) await worker.call((control) => control.setPodFaults(this.#podFaults));
    if (this.#isObserving) await worker.call((control) => control.observe(true));
    if (entry !== spawnedEntry) return;
    // Actors can spawn children on this thread as soon as it joins the mesh. So it first gets its faults and subscribes
    // to the placements, which say on which thread each actor runs.
    await worker.call((control) => control.followPlacements(this.#placements));
    await worker.joinMesh(this.#mesh.join(name, expected));
  }

  async startActors(thread: string, specs: readonly ActorSpec[]): Promise<void> {
    if (!this.#mesh.has(thread)) return this.#command(thread, (control) => control.start(specs));
    for (const spec of specs) this.#mesh.command(thread, { type: 'start', spec });
  }

  async stopActor(thread: string, path: string): Promise<void> {
    if (!this.#mesh.has(thread)) return this.#thread(thread).call((control) => control.stop(path));
    this.#mesh.command(thread, { type: 'stop', path });
  }

  killActor(thread: string, path: string): Promise<void> {
    return this.#injectFault(thread, 'kill', path);
  }

  async reconfigureActor(thread: string, path: string, args: unknown): Promise<void> {
    if (!this.#mesh.has(thread)) return this.#notify(thread, (control) => control.reconfigure(path, args));
    this.#mesh.command(thread, { type: 'reconfigure', path, args });
  }

  suspendActor(thread: string, path: string): Promise<void> {
    return this.#injectFault(thread, 'suspend', path);
  }

  resumeActor(thread: string, path: string): Promise<void> {
    return this.#injectFault(thread, 'resume', path);
  }

  async link(left: LinkEnd, right: LinkEnd): Promise<void> {
    const opened = linkThreads(
      { thread: this.#thread(left.thread), paths: left.paths },
      { thread: this.#thread(right.thread), paths: right.paths },
    );
    if (!this.#isWorkerPaused(left.thread) && !this.#isWorkerPaused(right.thread)) {
      return withinTime(this, opened, maxWaitMs, undefined);
    }
    void opened.catch(() => {});
  }

  addRoutes(thread: string, paths: readonly string[]): void {
    this.#mesh.setRoutes(thread, paths);
  }

  removeRoutes(paths: readonly string[]): void {
    this.#mesh.setRoutes(null, paths);
  }

  drainThread(name: string): void {
    this.#mesh.command(name, { type: 'drain', paused: [...this.#paused] });
  }

  unlinkThread(name: string): boolean {
    return this.#mesh.unlink(name);
  }

  transitMs(): number {
    return 0;
  }

  async killThread(name: string): Promise<void> {
    if (this.#mesh.endSupervision(name)) this.#world.host.giveUp(name);
    await this.#workers.get(name)?.kill();
  }

  pauseThread(name: string): void {
    const worker = this.#workers.get(name);
    if (worker === undefined) return;
    worker.pause();
    this.#paused.add(name);
  }

  resumeThread(name: string): void {
    this.#paused.delete(name);
    if (!this.#isPausedWhole) this.#workers.get(name)?.resume();
  }

  pauseAll(): void {
    if (this.#isPausedWhole) return;
    this.#isPausedWhole = true;
    this.#clocks.stop();
    for (const worker of this.#workers.values()) worker.pause();
  }

  resumeAll(): void {
    if (!this.#isPausedWhole) return;
    this.#isPausedWhole = false;
    this.#clocks.resume();
    for (const [name, worker] of this.#workers) if (!this.#paused.has(name)) worker.resume();
  }

  /** Waits until the threads have paused. The timeout is in real time, because `pauseAll` stops the cluster's clock. */
  async whenThreadsPaused(threads: readonly string[]): Promise<void> {
    const taken = Promise.all(threads.map((name) => this.#workers.get(name)?.whenPaused()));
    await Promise.race([taken, lateValue(maxWaitMs, null)]);
  }

  isPaused(name: string): boolean {
    return this.#paused.has(name);
  }

  threads(): readonly string[] {
    return [...this.#workers.keys()];
  }

  async setFaults(rules: readonly FaultRule[]): Promise<void> {
    this.#rules = rules;
    await this.#callAll((control) => control.setFaults(rules));
  }

  async setHostFaults(faults: HostFaults): Promise<void> {
    const { actors = [], ...others } = faults;
    // A thread that is starting gets all rules afterwards, and before its first actor.
    const change = changeBetween(this.#hostFaults.actors ?? [], actors);
    this.#hostFaults = faults;
    await this.#callAll((control) => control.setHostFaults(others, change));
  }

  async setPodFaults(faults: PodFaults, threads: readonly string[]): Promise<readonly RealPod[]> {
    this.#podFaults = faults;
    const workers = threads.flatMap((name) => this.#workers.get(name) ?? []);
    const apply = async (worker: WorkerThread): Promise<void> => {
      const applied = worker.call((control) => control.setPodFaults(faults)).catch(() => []);
      const noted = applied.then((pods) => void this.#realPods.set(worker, pods));
      if (!worker.isPaused) await withinTime(this, noted, podFaultsWaitMs, undefined);
    };
    await Promise.all(workers.map(apply));
    return workers.flatMap((worker) => this.#realPods.get(worker) ?? []);
  }

  async observeMessages(enabled: boolean): Promise<void> {
    this.#isObserving = enabled;
    await this.#callAll((control) => control.observe(enabled));
  }

  async inspect(thread: string, extraMs = 0): Promise<HostReport | null> {
    const worker = this.#workers.get(thread);
    if (worker === undefined || worker.isPaused) return null;
    const silence = lateValue(inspectTimeoutMs + extraMs, null);
    return Promise.race([worker.call((control) => control.inspect()).catch(() => null), silence]);
  }

  async isBlocked(thread: string): Promise<boolean> {
    return (await this.inspect(thread)) === null && this.#workers.get(thread)?.isPaused === false;
  }

  traceHash(): null {
    return null;
  }

  wallMs(): WallMs {
    return wallClockMs() as WallMs;
  }

  monotonicMs(): number {
    return this.#world.now().monotonicMs;
  }

  trueMs(): number {
    return performance.now();
  }

  starvedMs(): number {
    return this.#starvation.read();
  }

  sleep(durationMs: number): Promise<void> {
    return new Promise((resolve) => void this.after(durationMs, resolve));
  }

  after(delayMs: number, run: () => void, task?: ScheduledTask): () => void {
    const cancel = (): void => {
      this.#taskTimers.delete(cancel);
      clear();
    };
    const clear = startLongTimer({ setTimeout, clearTimeout }, delayMs, () => {
      this.#taskTimers.delete(cancel);
      run();
    });
    if (task !== undefined) this.#taskTimers.add(cancel);
    return cancel;
  }

  inBackground(delayMs: number, run: () => void): () => void {
    const timer = setTimeout(run, delayMs).unref();
    return () => clearTimeout(timer);
  }

  afterMessage(): null {
    return null;
  }

  whileStill<T>(work: () => Promise<T>): Promise<T> {
    return work();
  }

  drive<T>(promise: Promise<T>): Promise<T> {
    this.#uses += 1;
    return promise.finally(this.#endUse);
  }

  observable<T>(source$: Observable<T>): Observable<T> {
    return defer(() => {
      this.#uses += 1;
      return source$.pipe(finalize(this.#endUse));
    });
  }

  async close(): Promise<void> {
    this.#unwatch();
    // `finish` keeps a worker for reuse by the next cluster. One that is still being set up is killed instead, because
    // calls of this cluster could still reach it.
    const end = (worker: WorkerThread): Promise<void> => (this.#starting.has(worker) ? worker.kill() : worker.finish());
    await Promise.all([...this.#workers.values()].map(end));
    this.#world.close();
  }

  /** The ports of a stuck thread stay open, so the other threads must be told that it is gone. */
  #abandon(thread: string, actors: readonly string[]): void {
    this.#world.unlink(thread);
    for (const [name, other] of this.#workers)
      if (name !== thread) void other.call((control) => control.unlink(thread)).catch(() => {});
    const names = actors.length > namedActorsMax ? [...actors.slice(0, namedActorsMax), 'others'] : actors;
    this.environment.warn(
      `the thread of ${names.join(', ') || thread} has not ended ${terminateWaitMs / 1_000} s after it was killed, because it is stuck in native code such as execSync. The cluster goes on without it, but this process cannot exit until that code returns. Use an asynchronous call, or give the call a timeout`,
      'ThreadStuckError',
    );
  }

  readonly #endUse = (): void => {
    this.#uses -= 1;
    this.#usedAtMs = performance.now();
  };

  /** Each worker has one port for calls and one for reports. */
  #ownResources(): readonly string[] {
    return [
      ...this.threads().flatMap(() => ['MessagePort', 'MessagePort']),
      ...Array.from(this.#taskTimers, () => 'Timeout'),
      ...this.#world.activeResources(),
    ];
  }

  #isWorkerPaused(name: string): boolean {
    return this.#workers.get(name)?.isPaused ?? false;
  }

  #thread(name: string): Thread {
    if (name === this.#own.name) return this.#own;
    return must(this.#workers.get(name), `no thread ${name}`);
  }

  /** The wait for a thread of spawned actors is limited, because one of them can block it forever. */
  async #injectFault(thread: string, type: 'kill' | 'suspend' | 'resume', path: string): Promise<void> {
    if (!this.#mesh.has(thread)) return this.#command(thread, (control) => control[type](path));
    this.#mesh.command(thread, { type, path });
    return this.#notify(thread, (control) => control.catchUp());
  }

  /** Calls a thread. A paused one is not awaited: it handles the call first when it resumes. */
  async #command(thread: string, use: (control: ThreadControl) => void | Promise<void>): Promise<void> {
    const called = this.#thread(thread).call(use);
    if (!this.#isWorkerPaused(thread)) return called;
    void called.catch(() => {});
  }

  /** Like `#command`, but waits for at most `maxWaitMs`. */
  #notify(thread: string, use: (control: ThreadControl) => void | Promise<void>): Promise<void> {
    return withinTime(this, this.#command(thread, use), maxWaitMs, undefined);
  }

  /** Calls all threads. Paused threads handle the call first when they resume. */
  async #callAll(use: (control: ThreadControl) => void | Promise<void>): Promise<void> {
    const workers = [...this.#workers.values()];
    const answering = workers.filter((worker) => !worker.isPaused);
    // Paused threads are not awaited, because the caller may be about to resume them.
    for (const worker of workers.filter(({ isPaused }) => isPaused)) void worker.call(use).catch(() => {});
    const answered = Promise.all([this.#own.call(use), ...answering.map((worker) => worker.call(use).catch(() => {}))]);
    await withinTime(
      this,
      answered.then(() => {}),
      maxWaitMs,
      undefined,
    );
  }
}
