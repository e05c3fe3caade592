/**
 * The container runtime `simulated`. Its containers run no programs, but behave according to their profiles
 * (container-profile.ts). The response to a request comes at once, or after the latency in the profile. The same
 * requests at the same times always have the same results.
 */

import { assert, must, unreachable } from '../../../base/assert.ts';
import type { MonotonicMs, WallMs } from '../../../base/brand.ts';
import { emptyBytes, utf8 } from '../../../base/bytes.ts';
import { TimerQueue } from '../../../base/timer-queue.ts';
import { freezeSharing } from '../../../kubernetes/api/json/structural-sharing.ts';
import type {
  ContainerConfig,
  ContainerUsage,
  RuntimeContainer,
  RuntimeFailure,
  RuntimeFailureCode,
  RuntimeImage,
  RuntimeProtocol,
  RuntimeUsage,
  SandboxConfig,
  SandboxStatus,
  VolumeContent,
} from '../../../kubernetes/protocol/runtime.ts';
import { simulatedRuntimeName } from '../../../kubernetes/protocol/runtime-handlers.ts';
import type { Ask, RequestOf } from '../../../runtime/actor/protocol.ts';
import { ContainerTable } from '../../kubelet/container-table.ts';
import { userOf } from '../user.ts';
import { FakeContainer } from './container.ts';
import { containerProfileOf, type ImageProfiles, imageProfileOf } from './container-profile.ts';
import { type FakeShell, type NodeShell, outputOfRun } from './fake-shell.ts';
import { SimulatedImages } from './images.ts';
import type { SessionProgram } from './session-program.ts';
import { SimulatedVolumes } from './volumes.ts';

/** A short window is sufficient, because simulated usage has no noise. */
const usageWindowMs = 1_000;

const simulatedRuntimeVersion = '1.0.0';

/** The response to a request, by its number. */
export interface RuntimeReply {
  readonly request: number;
  readonly body: unknown;
}

/** The results of a step. The changes must be sent first. */
export interface RuntimeStep {
  readonly replies: readonly RuntimeReply[];
  /** The new states of changed containers. */
  readonly changes: readonly RuntimeContainer[];
}

type RuntimeAsk = Ask<RuntimeProtocol>;
export type VolumeAsk = Extract<RuntimeAsk, { type: 'setVolume' | 'removeVolumes' }>;
type Due = { readonly type: 'container'; readonly id: string } | { readonly type: 'run'; readonly run: () => void };

/** Appears in the event `Pulled`, and so in `kubectl describe pod`. */
const note = 'The pod is fake. To run real programs, use --runtime worker.';

export class SimulatedRuntime {
  readonly #profiles: ImageProfiles;
  readonly #sandboxes = new Map<string, SandboxStatus>();
  readonly #containers: ContainerTable<FakeContainer>;
  readonly #images = new SimulatedImages(() => this.#containers.newId());
  readonly #volumes = new SimulatedVolumes();
  readonly #shell: FakeShell;
  readonly #nodeShell: NodeShell;
  /** Requests to stop a container, by its id. They get their responses when it has ended. */
  readonly #stopping = new Map<string, number[]>();
  /** The uids of paused pods. Their containers also start paused. */
  readonly #paused = new Set<string>();
  readonly #due = new TimerQueue<Due>();
  /** The most recent configs. To save memory, the next ones reuse their equal parts, such as Service variables. */
  #lastSandbox: SandboxConfig | undefined;
  #lastContainer: ContainerConfig | undefined;
  #nowMs = 0 as MonotonicMs;
  #wallMs = 0 as WallMs;
  #replies: RuntimeReply[] = [];
  #changes: RuntimeContainer[] = [];

  /** `idPrefix` is hexadecimal. It differs between nodes, and after each restart of a runtime. */
  constructor(profiles: ImageProfiles, idPrefix: string, shell: FakeShell) {
    this.#profiles = profiles;
    this.#shell = shell;
    this.#nodeShell = shell.openNode({
      volume: (podUid, name) => this.volume(podUid, name),
      wallMs: () => this.#wallMs,
    });
    this.#containers = new ContainerTable(idPrefix);
  }

  /** Returns when `advance` must be called next, or undefined if nothing is scheduled. */
  nextAtMs(): MonotonicMs | undefined {
    return this.#due.nextAtMs();
  }

  /** Returns a container with an up-to-date log. */
  container(id: string, wallMs: WallMs): FakeContainer | undefined {
    const container = this.#containers.get(id);
    container?.catchUp(wallMs);
    return container;
  }

  /** Returns the content of a pod's volume, or undefined if it does not exist. */
  volume(podUid: string, name: string): VolumeContent | undefined {
    return this.#volumes.content(podUid, name);
  }

  /** Starts a command in the shell of a container. */
  run({ id, config, sandboxId }: FakeContainer, command: Parameters<NodeShell['run']>[1]): SessionProgram {
    const sandbox = must(this.#sandboxes.get(sandboxId), 'a container has a sandbox').config;
    return this.#nodeShell.run({ id, config, sandbox }, command);
  }

  /** Ends a container in the next step, because its command has exited in a session. */
  exit(container: FakeContainer, exitCode: number): void {
    container.exit(exitCode);
    this.#watch(container);
  }

  /** Sets the time for files that sessions write. */
  noteTime(wallMs: WallMs): void {
    this.#wallMs = wallMs;
  }

  sandbox(id: string): SandboxStatus | undefined {
    return this.#sandboxes.get(id);
  }

  sandboxes(): readonly SandboxStatus[] {
    return [...this.#sandboxes.values()];
  }

  containers(): readonly RuntimeContainer[] {
    return this.#containers.statuses();
  }

  images(): readonly RuntimeImage[] {
    return this.#images.all();
  }

  /** Returns the first container of a sandbox whose ports accept connections. */
  serving(sandboxId: string, nowMs: MonotonicMs): FakeContainer | undefined {
    return this.#containers.inSandbox(sandboxId).find((container) => container.isServing(nowMs));
  }

  /** Like `serving`, but finds the ready sandbox by the pod's uid. */
  servingPod(podUid: string, nowMs: MonotonicMs): FakeContainer | undefined {
    const sandbox = this.sandboxes().find(({ config, state }) => config.uid === podUid && state === 'ready');
    return sandbox && this.serving(sandbox.id, nowMs);
  }

  /** Returns the resource usage of running containers at the time of the last step. */
  usage(): RuntimeUsage {
    const containers = this.#containers
      .all()
      .map((container) => container.usage(this.#nowMs, usageWindowMs))
      .filter((usage) => usage !== null);
    const sum = (field: 'cpuNanocores' | 'cpuNanoseconds' | 'workingSetBytes'): number =>
      containers.reduce((total, usage: ContainerUsage) => total + usage[field], 0);
    return {
      measuredAtMs: this.#wallMs,
      windowMs: usageWindowMs,
      node: {
        cpuNanocores: sum('cpuNanocores'),
        cpuNanoseconds: sum('cpuNanoseconds'),
        workingSetBytes: sum('workingSetBytes'),
      },
      containers,
    };
  }

  /** Sets or removes volumes of a pod. */
  changeVolumes(ask: VolumeAsk): void {
    const { podUid } = ask.request;
    if (ask.type === 'setVolume') return this.#setVolume(podUid, ask.request.name, ask.request.content);
    this.#volumes.remove(podUid);
    this.#nodeShell.onVolumesRemoved(podUid);
  }

  #setVolume(podUid: string, name: string, content: VolumeContent): void {
    this.#volumes.set(podUid, name, content);
    this.#nodeShell.onVolumeChanged(podUid, name);
  }

  /** Runs the steps that are due. */
  advance(nowMs: MonotonicMs, wallMs: WallMs): RuntimeStep {
    this.#begin(nowMs, wallMs);
    return this.#finish();
  }

  /** Handles a request. The response is in the result of this step or of a later one. */
  handle(request: number, ask: RuntimeAsk, nowMs: MonotonicMs, wallMs: WallMs): RuntimeStep {
    this.#begin(nowMs, wallMs);
    this.#take(request, ask);
    return this.#finish();
  }

  #begin(nowMs: MonotonicMs, wallMs: WallMs): void {
    this.#nowMs = nowMs;
    this.#wallMs = wallMs;
    for (;;) {
      const due = this.#due.takeDue(nowMs);
      if (due === undefined) return;
      if (due.type === 'run') due.run();
      else {
        const container = this.#containers.get(due.id);
        if (container?.advance(nowMs, wallMs) === true) this.#ended(container);
      }
    }
  }

  #finish(): RuntimeStep {
    const step = { replies: this.#replies, changes: this.#changes };
    this.#replies = [];
    this.#changes = [];
    return step;
  }

  #take(request: number, ask: RuntimeAsk): void {
    switch (ask.type) {
      case 'version':
        return this.#reply(request, { name: simulatedRuntimeName, version: simulatedRuntimeVersion });
      case 'list':
        return this.#reply(request, { sandboxes: this.sandboxes(), containers: this.containers() });
      case 'runPodSandbox':
        return this.#runSandbox(request, ask.request.config);
      case 'stopPodSandbox':
        return this.#stopSandbox(request, ask.request.sandboxId);
      case 'removePodSandbox':
        return this.#removeSandbox(request, ask.request.sandboxId);
      case 'imageStatus':
        return this.#reply(request, { type: 'done', imageId: this.#images.idOf(ask.request.image), note });
      case 'listImages':
        return this.#reply(request, { type: 'done', images: this.images() });
      case 'pullImage':
        return this.#pull(request, ask.request.image, ask.request.sandbox);
      case 'setVolume':
      case 'removeVolumes':
        this.changeVolumes(ask);
        return this.#done(request);
      case 'readVolumeFile':
        return this.#fail(request, 'unsupported', 'fake containers write no files');
      case 'sendInput':
        return this.#fail(request, 'notFound', `no session ${ask.request.sessionId}`);
      case 'createContainer':
        return this.#create(request, ask.request.sandboxId, ask.request.config);
      case 'startContainer':
        return this.#start(request, ask.request.containerId);
      case 'stopContainer':
        return this.#stop(request, ask.request.containerId, ask.request.graceMs);
      case 'holdPods':
        return this.#done(request);
      case 'signalPod':
        return this.#signalPod(request, ask.request);
      case 'updateContainerResources':
        return this.#limit(request, ask.request);
      case 'removeContainer':
        return this.#remove(request, ask.request.containerId);
      case 'stats':
        return this.#reply(request, { type: 'done', ...this.usage() });
      case 'execSync':
        return this.#exec(request, ask.request.containerId, ask.request.command, ask.request.timeoutMs);
      case 'probe':
        return this.#probe(request, ask.request.containerId, ask.request.timeoutMs);
      default:
        return unreachable(ask);
    }
  }

  #reply(request: number, body: unknown): void {
    this.#replies.push({ request, body });
  }

  #fail(request: number, code: RuntimeFailureCode, message: string): void {
    this.#reply(request, { type: 'failed', code, message } satisfies RuntimeFailure);
  }

  #done(request: number): void {
    this.#reply(request, { type: 'done' });
  }

  #after(delayMs: number, run: () => void): void {
    if (delayMs <= 0) run();
    else this.#due.add((this.#nowMs + delayMs) as MonotonicMs, { type: 'run', run });
  }

  #runSandbox(request: number, config: SandboxConfig): void {
    for (const { id, config: known, state } of this.#sandboxes.values()) {
      if (known.uid !== config.uid || known.attempt !== config.attempt || state !== 'ready') continue;
      this.#reply(request, { type: 'done', sandboxId: id });
      return;
    }
    const id = this.#containers.newId();
    this.#lastSandbox = freezeSharing(config, this.#lastSandbox);
    this.#sandboxes.set(id, { id, config: this.#lastSandbox, state: 'ready', createdAtMs: this.#wallMs });
    this.#reply(request, { type: 'done', sandboxId: id });
  }

  #stopSandbox(request: number, sandboxId: string): void {
    const sandbox = this.#sandboxes.get(sandboxId);
    if (sandbox !== undefined) this.#sandboxes.set(sandboxId, { ...sandbox, state: 'stopped' });
    for (const container of this.#containers.inSandbox(sandboxId))
      if (container.kill(this.#wallMs)) this.#ended(container);
    this.#done(request);
  }

  #removeSandbox(request: number, sandboxId: string): void {
    for (const container of this.#containers.inSandbox(sandboxId)) {
      if (container.kill(this.#wallMs)) this.#ended(container);
      this.#forget(container.id);
    }
    this.#sandboxes.delete(sandboxId);
    this.#done(request);
  }

  #pull(request: number, image: string, sandbox: SandboxConfig): void {
    const { pullLatencyMs, pullError, imageBytes } = imageProfileOf(image, this.#profiles, sandbox.annotations);
    this.#after(pullLatencyMs, () => {
      if (pullError !== '') {
        const message = `failed to pull and unpack image "${image}": ${pullError}`;
        this.#fail(request, 'pullFailed', message);
        return;
      }
      const { id: imageId, sizeBytes } = this.#images.add(image, imageBytes);
      this.#reply(request, { type: 'done', imageId, sizeBytes, note });
    });
  }

  #create(request: number, sandboxId: string, config: ContainerConfig): void {
    const sandbox = this.#sandboxes.get(sandboxId);
    if (sandbox?.state !== 'ready') {
      this.#fail(request, 'notFound', `no ready sandbox ${sandboxId}`);
      return;
    }
    const known = this.#containers.madeBefore(sandboxId, config);
    if (known !== undefined) {
      if (known.state === 'created') this.#reply(request, { type: 'done', containerId: known.id });
      else this.#fail(request, 'wrongState', `container ${config.name} has been started already`);
      return;
    }
    const { uid } = sandbox.config;
    for (const { volume, image } of config.mounts) {
      // Fake images have no files.
      if (image !== undefined) this.#setVolume(uid, volume, { type: 'files', files: [] });
    }
    const unset = config.mounts.find(({ volume }) => this.#volumes.content(uid, volume) === undefined);
    if (unset !== undefined) return this.#fail(request, 'notFound', `no volume ${unset.volume}`);
    const profile = containerProfileOf(
      this.#shell,
      config,
      this.#profiles,
      sandbox.config.annotations,
      sandbox.config.hostname,
      this.#wallMs,
    );
    const id = this.#containers.newId();
    this.#lastContainer = freezeSharing(config, this.#lastContainer);
    const container = new FakeContainer(id, sandboxId, uid, this.#lastContainer, profile, this.#wallMs);
    this.#containers.add(container);
    const { remark } = profile;
    return this.#reply(request, { type: 'done', containerId: id, ...(remark === '' ? {} : { remark }) });
  }

  #start(request: number, containerId: string): void {
    const container = this.#containers.get(containerId);
    if (container === undefined) return this.#fail(request, 'notFound', `no container ${containerId}`);
    if (container.state !== 'created') return this.#done(request);
    const { startError, startLatencyMs } = container.profile;
    if (startError !== '') return this.#fail(request, 'startFailed', startError);
    return this.#after(startLatencyMs, () => {
      // In the meantime, another request may have started or removed the container.
      if (container.state === 'created' && this.#containers.get(containerId) !== undefined) {
        container.start(this.#nowMs, this.#wallMs);
        if (this.#paused.has(container.podUid)) container.pause(this.#nowMs);
        this.#watch(container);
        this.#changes.push(container.status());
      }
      this.#done(request);
    });
  }

  #stop(request: number, containerId: string, graceMs: number): void {
    const container = this.#containers.get(containerId);
    if (container?.state !== 'running') return this.#done(request);
    container.stop(this.#nowMs, graceMs);
    this.#stopping.set(containerId, [...(this.#stopping.get(containerId) ?? []), request]);
    if (container.advance(this.#nowMs, this.#wallMs)) this.#ended(container);
    else this.#watch(container);
    return undefined;
  }

  #signalPod(request: number, { podUid, signal }: RequestOf<RuntimeProtocol['asks']['signalPod']>): void {
    const running = this.#containers.all().filter((each) => each.podUid === podUid && each.state === 'running');
    if (signal === 'SIGCONT') this.#paused.delete(podUid);
    if (running.length === 0) return this.#fail(request, 'notFound', `no container of ${podUid} runs`);
    if (signal === 'SIGSTOP') this.#paused.add(podUid);
    for (const container of running) {
      if (signal === 'SIGSTOP') container.pause(this.#nowMs);
      else if (signal === 'SIGCONT') container.resume(this.#nowMs);
      else if (container.kill(this.#wallMs)) this.#ended(container);
      this.#watch(container);
    }
    return this.#done(request);
  }

  #limit(
    request: number,
    { containerId, ...limits }: RequestOf<RuntimeProtocol['asks']['updateContainerResources']>,
  ): void {
    const container = this.#containers.get(containerId);
    if (container === undefined) return this.#fail(request, 'notFound', `no container ${containerId}`);
    container.limit(limits, this.#nowMs);
    if (container.advance(this.#nowMs, this.#wallMs)) this.#ended(container);
    else this.#watch(container);
    return this.#done(request);
  }

  #watch(container: FakeContainer): void {
    const { id, dueAtMs } = container;
    if (dueAtMs < Number.POSITIVE_INFINITY) this.#due.add(dueAtMs as MonotonicMs, { type: 'container', id });
  }

  #ended(container: FakeContainer): void {
    assert(container.state === 'exited', 'the end of a container is told when it has ended', { id: container.id });
    this.#changes.push(container.status());
    for (const request of this.#stopping.get(container.id) ?? []) this.#done(request);
    this.#stopping.delete(container.id);
  }

  #remove(request: number, containerId: string): void {
    const container = this.#containers.get(containerId);
    if (container?.state === 'running') return this.#fail(request, 'wrongState', `container ${containerId} is running`);
    this.#forget(containerId);
    return this.#done(request);
  }

  #forget(containerId: string): void {
    assert(this.#containers.running(containerId) === undefined, 'a container ends before it is removed', {
      containerId,
    });
    this.#containers.delete(containerId);
    this.#nodeShell.onContainerRemoved(containerId);
  }

  #exec(request: number, containerId: string, command: readonly string[], timeoutMs: number): void {
    const container = this.#containers.get(containerId);
    if (container?.state !== 'running') {
      this.#fail(request, 'notFound', `container ${containerId} is not running`);
      return;
    }
    const { env, workingDirectory, privileges } = container.config;
    const hostname = this.#sandboxes.get(container.sandboxId)?.config.hostname ?? '';
    const folder = workingDirectory === '' ? '/' : workingDirectory;
    const environment = { hostname, folder, user: userOf(privileges), startMs: this.#wallMs };
    const output = outputOfRun(this.#shell.dryRun(command, env, environment));
    if (container.isPaused || (output !== null && output.durationMs > timeoutMs)) {
      this.#after(timeoutMs, () => this.#fail(request, 'timedOut', `command "${command.join(' ')}" timed out`));
      return;
    }
    const { durationMs = 0, stdout = '' } = output ?? {};
    // If the result of the command is unknown, the exit code is 0 when network probes would succeed.
    const exitCode = output?.exitCode ?? (container.isServing(this.#nowMs) ? 0 : 1);
    this.#after(durationMs, () =>
      this.#reply(request, { type: 'done', exitCode, stdout: utf8(stdout), stderr: emptyBytes }),
    );
  }

  #probe(request: number, containerId: string, timeoutMs: number): void {
    const container = this.#containers.get(containerId);
    if (container?.state !== 'running')
      return this.#fail(request, 'notFound', `container ${containerId} is not running`);
    const timedOut = { type: 'done', isSuccessful: false, message: 'context deadline exceeded' };
    if (container.isPaused) return this.#after(timeoutMs, () => this.#reply(request, timedOut));
    const isSuccessful = container.isServing(this.#nowMs);
    const message = isSuccessful ? '' : 'connect: connection refused';
    return this.#reply(request, { type: 'done', isSuccessful, message });
  }
}
