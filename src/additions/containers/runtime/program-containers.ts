/**
 * Creates, starts, stops and removes containers with real programs. Requests are idempotent, as in CRI: if there are
 * two equal requests, both get a response, and the second one has no additional effect.
 *
 *   created --started--> running --exited--> exited
 *      (after a failed start the container stays `created`)
 */

import { assert } from '../../../base/assert.ts';
import type { WallMs } from '../../../base/brand.ts';
import type { ProgramSpec, ProgramsEvent, ProgramType } from '../../../kubernetes/ports/programs-port.ts';
import { type ContainerEnd, containerEndMessage } from '../../../kubernetes/protocol/container-end.ts';
import type {
  ContainerConfig,
  RuntimeContainer,
  RuntimeFailureCode,
  RuntimeProtocol,
  SandboxConfig,
  SandboxStatus,
} from '../../../kubernetes/protocol/runtime.ts';
import { type Completion, type PortCalls, toPort } from '../../../node/containers/port-calls.ts';
import { done, failure, reply } from '../../../node/containers/replies.ts';
import { ContainerTable } from '../../../node/kubelet/container-table.ts';
import { containerFilesOf } from '../../../node/kubelet/pod/pod-files.ts';
import type { Effect } from '../../../runtime/actor/effect.ts';
import type { RequestOf } from '../../../runtime/actor/protocol.ts';
import { killedExitCode, ProgramContainer, startErrorExitCode } from './program-container.ts';
import { StartQueue } from './start-queue.ts';

type ProgramExit = Extract<ProgramsEvent, { type: 'exited' }>;

export interface ContainersContext {
  readonly calls: PortCalls;
  nextProgram(): number;
  typeOf(handler: string): ProgramType;
  sandbox(id: string): SandboxStatus | undefined;
  /** Returns the time of the current step. */
  now(): { readonly nowMs: number; readonly wallMs: WallMs };
  /** Adds effects to those of the current step. */
  push(effects: readonly Effect[]): void;
  /** Called when the program of a container is running. */
  started(container: ProgramContainer): void;
  /** Called when the program of a container has ended. */
  ended(container: ProgramContainer, exit: ProgramExit): readonly Effect[];
  /** Called when the log of a container has grown or was removed. */
  logChanged(containerId: string): readonly Effect[];
}

/** A stop in progress. */
interface Stop {
  /** The time at which the program is killed. Later requests can only make it earlier. */
  killAtMs: number;
  readonly requests: number[];
}

const killTimer = 'program:kill:';
const slotTimer = 'program:place';
const exitTimer = 'program:exit:';
const exitDelayMs = 250;

export class ProgramContainers {
  readonly #context: ContainersContext;
  readonly #table: ContainerTable<ProgramContainer>;
  /** Containers by the number of their program. */
  readonly #byProgram = new Map<number, ProgramContainer>();
  readonly #stops = new Map<string, Stop>();
  /** Functions to call when a container has ended. Requests to stop it are in `#stops`. */
  readonly #onEnd = new Map<string, (() => void)[]>();
  /** Requests for containers whose folder is being created, by sandbox, attempt and name. */
  readonly #creating = new Map<string, number[]>();
  /** Requests to start a container whose program is starting, by the number of the program. */
  readonly #starting = new Map<number, number[]>();

  readonly #queue: StartQueue;

  /**
   * `idPrefix` is hexadecimal. It differs between nodes, and after each restart of a runtime. At most `startsAtOnce`
   * containers start at the same time.
   */
  constructor(idPrefix: string, startsAtOnce: number, context: ContainersContext) {
    this.#table = new ContainerTable(idPrefix);
    this.#queue = new StartQueue(startsAtOnce);
    this.#context = context;
  }

  /** Returns an id that is unique in this runtime. */
  newId(): string {
    return this.#table.newId();
  }

  get(id: string): ProgramContainer | undefined {
    return this.#table.get(id);
  }

  statuses(): readonly RuntimeContainer[] {
    return this.#table.statuses();
  }

  running(): readonly ProgramContainer[] {
    return this.#table.all().filter(({ state }) => state === 'running');
  }

  sandboxOf({ sandboxId }: ProgramContainer): SandboxConfig | undefined {
    return this.#context.sandbox(sandboxId)?.config;
  }

  /** Creates a container and its folder. If an equal request has created it before, responds with the existing one. */
  create(request: number, sandboxId: string, config: ContainerConfig): void {
    const sandbox = this.#context.sandbox(sandboxId);
    if (sandbox?.state !== 'ready') return this.#fail(request, 'notFound', `no ready sandbox ${sandboxId}`);
    const known = this.#table.madeBefore(sandboxId, config);
    if (known !== undefined) {
      if (known.state === 'created')
        return this.#context.push([reply(request, { type: 'done', containerId: known.id })]);
      return this.#fail(request, 'wrongState', `container ${config.name} has been started already`);
    }
    const key = `${sandboxId} ${config.attempt} ${config.name}`;
    const waiting = this.#creating.get(key);
    this.#creating.set(key, [...(waiting ?? []), request]);
    if (waiting !== undefined) return undefined;
    const id = this.#table.newId();
    const onCompletion = (completion: Completion): void => {
      const requests = this.#creating.get(key) ?? [];
      this.#creating.delete(key);
      const error = this.#admit(id, sandboxId, config, completion);
      for (const each of requests) {
        if (error === null) this.#context.push([reply(each, { type: 'done', containerId: id })]);
        else this.#fail(each, 'startFailed', error);
      }
    };
    const { imageId, workingDirectory } = config;
    const mounts = config.notSimulated === 'container' ? [] : config.mounts;
    const { uid: podUid } = sandbox.config;
    const files = containerFilesOf(sandbox.config, config);
    const program = this.#context.typeOf(sandbox.config.runtimeHandler);
    const { mustNotBeRoot, uid } = config.privileges ?? {};
    const verified = mustNotBeRoot === true && uid === undefined && imageId !== '' && { nonRootImage: config.image };
    const folder = { container: id, program, podUid, imageId, mounts, files, workingDirectory, ...verified };
    return this.#context.push([this.#context.calls.call({ type: 'makeFolder', ...folder }, onCompletion)]);
  }

  /**
   * Adds the container after its folder was created, unless its sandbox was stopped in the meantime. Returns an error
   * message or null.
   */
  #admit(id: string, sandboxId: string, config: ContainerConfig, made: Completion): string | null {
    const sandbox = this.#context.sandbox(sandboxId);
    if (sandbox?.state !== 'ready' || made.type === 'failed') {
      this.#context.push([this.#context.calls.call({ type: 'removeFolder', container: id }, () => {})]);
      return made.type === 'failed' ? made.message : `no ready sandbox ${sandboxId}`;
    }
    const place = { sandboxId, podUid: sandbox.config.uid, type: this.#context.typeOf(sandbox.config.runtimeHandler) };
    this.#table.add(new ProgramContainer(id, place, config, this.#context.now().wallMs));
    return null;
  }

  /** Starts the program of a container, as soon as few others are starting. Responds when it runs. */
  start(request: number, containerId: string): void {
    const container = this.#startable(request, containerId);
    if (container === null) return;
    const waiting = this.#starting.get(container.program);
    if (waiting !== undefined) waiting.push(request);
    else if (this.#queue.mayStart(containerId, request, this.#context.now().nowMs)) this.#launch(container, [request]);
    else this.#awaitSlot();
  }

  /** Returns the container if it can be started. Otherwise, responds to the request. */
  #startable(request: number, containerId: string): ProgramContainer | null {
    const container = this.#table.get(containerId);
    const isReady = container !== undefined && this.#context.sandbox(container.sandboxId)?.state === 'ready';
    if (container?.state === 'created' && isReady) return container;
    if (container === undefined) this.#fail(request, 'notFound', `no container ${containerId}`);
    else if (container.state !== 'created') this.#done(request);
    else {
      const { sandboxId } = container;
      this.#fail(request, 'wrongState', `sandbox ${sandboxId} of container ${containerId} is not ready`);
    }
    return null;
  }

  /** Starts the waiting containers for which the start queue has a free slot now. */
  #launchNext(): void {
    const { nowMs } = this.#context.now();
    for (let next = this.#queue.take(nowMs); next !== null; next = this.#queue.take(nowMs)) {
      const { containerId, requests } = next;
      const startable = requests.filter((request) => this.#startable(request, containerId) !== null);
      const container = this.#table.get(containerId);
      if (container !== undefined && startable.length > 0) this.#launch(container, startable);
    }
    this.#awaitSlot();
  }

  #awaitSlot(): void {
    const atMs = this.#queue.nextAtMs();
    if (atMs === null) return;
    const afterMs = Math.max(0, atMs - this.#context.now().nowMs);
    this.#context.push([{ type: 'timer', key: slotTimer, afterMs }]);
  }

  #launch(container: ProgramContainer, requests: number[]): void {
    container.program = this.#context.nextProgram();
    this.#byProgram.set(container.program, container);
    this.#starting.set(container.program, requests);
    this.#queue.begin(container.program, this.#context.now().nowMs);
    if (!container.isRun) {
      this.started(container.program);
      if (container.config.isExpectedToEnd) this.#signal(container, 'SIGTERM');
      return;
    }
    const { image, command, args, stdin, tty, terminationMessagePath } = container.config;
    const spec: ProgramSpec = {
      ...this.#withTarget(container.specOf(command, stdin, tty, this.sandboxOf(container)), container),
      image,
      args,
      messagePath: terminationMessagePath,
    };
    this.#context.push([toPort({ type: 'start', program: container.program, spec })]);
  }

  /** Adds the container whose processes an ephemeral Linux container shares. */
  #withTarget(spec: ProgramSpec, { sandboxId, config: { targetContainerName: name } }: ProgramContainer): ProgramSpec {
    if (spec.type !== 'containers' || name === undefined) return spec;
    const found = this.#table
      .inSandbox(sandboxId)
      .find((each) => each.config.name === name && each.state === 'running');
    return { ...spec, linux: { ...spec.linux, target: { name, container: found?.id ?? null } } };
  }

  /** Sends SIGTERM to a program, and kills it after `graceMs`. Responds when it has ended. */
  stop(
    request: number,
    { containerId, graceMs, isUnhealthy }: RequestOf<RuntimeProtocol['asks']['stopContainer']>,
  ): void {
    const container = this.#table.get(containerId);
    if (container?.state !== 'running') return this.#done(request);
    const known = this.#stops.get(containerId);
    const killAtMs = Math.min(this.#context.now().nowMs + graceMs, known?.killAtMs ?? Number.POSITIVE_INFINITY);
    const isEarlier = known === undefined || killAtMs < known.killAtMs;
    this.#stops.set(containerId, { killAtMs, requests: [...(known?.requests ?? []), request] });
    if (known === undefined) this.#report(container, isUnhealthy ? 'unhealthy' : 'stopping');
    if (graceMs <= 0) return this.kill(containerId);
    if (known === undefined) this.#signal(container, 'SIGTERM');
    if (isEarlier) this.#context.push([{ type: 'timer', key: `${killTimer}${containerId}`, afterMs: graceMs }]);
    return undefined;
  }

  limit(
    request: number,
    { containerId, ...limits }: RequestOf<RuntimeProtocol['asks']['updateContainerResources']>,
  ): void {
    const container = this.#table.get(containerId);
    if (container === undefined) return this.#fail(request, 'notFound', `no container ${containerId}`);
    const { memoryLimitBytes, cpuLimitMillis, cpuRequestMillis } = limits;
    const { config, type } = container;
    const isChanged =
      memoryLimitBytes !== config.memoryLimitBytes ||
      (type === 'containers' &&
        (cpuLimitMillis !== config.cpuLimitMillis || cpuRequestMillis !== (config.cpuRequestMillis ?? 0)));
    if (isChanged && container.state === 'running' && container.isRun) {
      if (type === 'worker') {
        const message = 'the memory limit of a worker thread cannot be changed while it runs';
        return this.#fail(request, 'unsupported', message);
      }
      const limit = { memoryLimitBytes, ...(type === 'containers' ? { cpuLimitMillis, cpuRequestMillis } : {}) };
      this.#context.push([toPort({ type: 'limit', program: container.program, ...limit })]);
    }
    container.config = { ...container.config, ...limits };
    return this.#done(request);
  }

  /** Kills a program. */
  kill(containerId: string): void {
    const container = this.#table.get(containerId);
    if (container === undefined || container.program === 0 || container.state === 'exited') return;
    this.#signal(container, 'SIGKILL');
  }

  /** A container without a program ends like one that obeys the signal. */
  #signal(container: ProgramContainer, signal: 'SIGTERM' | 'SIGKILL'): void {
    const { program, id } = container;
    if (container.isRun) return this.#context.push([toPort({ type: 'signal', program, signal })]);
    const exitCode = signal === 'SIGTERM' ? 0 : killedExitCode;
    container.delayedExit ??= { type: 'exited', program, exitCode, isOutOfMemory: false, message: '' };
    return this.#context.push([{ type: 'timer', key: `${exitTimer}${id}`, afterMs: 0 }]);
  }

  remove(request: number, containerId: string): void {
    const container = this.#table.get(containerId);
    if (container !== undefined && hasProgram(container)) {
      const doing = container.state === 'running' ? 'running' : 'starting';
      return this.#fail(request, 'wrongState', `container ${containerId} is ${doing}`);
    }
    if (container !== undefined) this.forget(containerId);
    return this.#done(request);
  }

  /** Removes a container that is not running, with its log and its folder. */
  forget(containerId: string): void {
    const container = this.#table.get(containerId);
    assert(container === undefined || !hasProgram(container), 'a program ends before its container is removed', {
      containerId,
    });
    this.#byProgram.delete(container?.program ?? 0);
    this.#table.delete(containerId);
    this.#context.push([
      ...this.#context.logChanged(containerId),
      this.#context.calls.call({ type: 'removeFolder', container: containerId }, () => {}),
    ]);
  }

  /** Kills all programs of a sandbox. `finish` is called when they have ended. */
  endAll(sandboxId: string, finish: () => void): void {
    const left = new Set(
      this.#table
        .inSandbox(sandboxId)
        .filter(hasProgram)
        .map(({ id }) => id),
    );
    if (left.size === 0) return finish();
    for (const id of left) {
      const onEnd = (): void => {
        left.delete(id);
        if (left.size === 0) finish();
      };
      this.#onEnd.set(id, [...(this.#onEnd.get(id) ?? []), onEnd]);
      this.kill(id);
    }
    return undefined;
  }

  /** Removes all containers of a sandbox. */
  forgetAll(sandboxId: string): void {
    for (const { id } of this.#table.inSandbox(sandboxId)) this.forget(id);
  }

  /** Handles a timer. Returns false if the timer does not belong to a container. */
  timedOut(key: string): boolean {
    if (key === slotTimer) {
      this.#launchNext();
      return true;
    }
    if (key.startsWith(exitTimer)) {
      const container = this.#table.get(key.slice(exitTimer.length));
      if (container?.delayedExit && container.state === 'running') this.#end(container, container.delayedExit);
      return true;
    }
    if (!key.startsWith(killTimer)) return false;
    this.kill(key.slice(killTimer.length));
    return true;
  }

  started(program: number): void {
    const container = this.#byProgram.get(program);
    if (container?.state !== 'created') return;
    container.started(this.#context.now().wallMs);
    this.#context.started(container);
    for (const request of this.#starting.get(program) ?? []) this.#done(request);
    this.#settle(program);
  }

  /** Gives the slot of a program in the start queue to the next one, because its start has ended. */
  #settle(program: number): void {
    this.#starting.delete(program);
    this.#queue.end(program);
    this.#launchNext();
  }

  /** Returns false if the program does not belong to a container. */
  startFailed(program: number, message: string): boolean {
    const container = this.#byProgram.get(program);
    if (container === undefined) return false;
    container.program = 0;
    this.#byProgram.delete(program);
    this.#report(container, 'notStarted', { exitCode: startErrorExitCode, log: message });
    for (const request of this.#starting.get(program) ?? []) this.#fail(request, 'startFailed', message);
    this.#settle(program);
    this.#finish(container.id);
    return true;
  }

  wrote({ program, stream, bytes }: Extract<ProgramsEvent, { type: 'output' }>): void {
    const container = this.#byProgram.get(program);
    if (container === undefined) return;
    container.log.write(stream, bytes, this.#context.now().wallMs);
    this.#context.push(this.#context.logChanged(container.id));
  }

  threw({ program, error }: Extract<ProgramsEvent, { type: 'threw' }>): void {
    const container = this.#byProgram.get(program);
    const exception = container?.threw(error, this.#context.now().wallMs);
    if (container && exception) this.#report(container, 'threw', { exception });
  }

  /** Returns false if the program does not belong to a container. */
  exited(exit: ProgramExit): boolean {
    const container = this.#byProgram.get(exit.program);
    if (container?.state !== 'running') return container !== undefined;
    if (isAwaitedByClient(container.config)) {
      container.delayedExit = exit;
      this.#context.push([{ type: 'timer', key: `${exitTimer}${container.id}`, afterMs: exitDelayMs }]);
    } else this.#end(container, exit);
    return true;
  }

  #end(container: ProgramContainer, exit: ProgramExit): void {
    container.ended(exit, this.#context.now().wallMs);
    this.#report(
      container,
      this.#onEnd.has(container.id) ? 'killed' : this.#stops.has(container.id) ? 'stopped' : 'exited',
    );
    this.#context.push([
      { type: 'cancelTimer', key: `${killTimer}${container.id}` },
      ...this.#context.logChanged(container.id),
      ...this.#context.ended(container, exit),
    ]);
    for (const request of this.#stops.get(container.id)?.requests ?? []) this.#done(request);
    this.#stops.delete(container.id);
    this.#finish(container.id);
  }

  #report(container: ProgramContainer, type: ContainerEnd['type'], known: Partial<ContainerEnd> = {}): void {
    const fields = { ...container.endReport(type, this.sandboxOf(container), this.#context.now().wallMs), ...known };
    this.#context.push([{ type: 'log', level: 'debug', message: containerEndMessage, fields }]);
  }

  #finish(containerId: string): void {
    const waiting = this.#onEnd.get(containerId) ?? [];
    this.#onEnd.delete(containerId);
    for (const run of waiting) run();
  }

  #done(request: number): void {
    this.#context.push([done(request)]);
  }

  #fail(request: number, code: RuntimeFailureCode, message: string): void {
    this.#context.push([failure(request, code, message)]);
  }
}

/**
 * Returns whether `kubectl run -i` may still be waiting to see a restarted container ready. The kubelet never writes
 * that status for a command that ends at once, unless the exit is reported a little later.
 */
function isAwaitedByClient({ stdinOnce, attempt }: ContainerConfig): boolean {
  return stdinOnce && attempt > 0;
}

/** Returns whether the program of a container is starting or running. */
function hasProgram({ state, program }: ProgramContainer): boolean {
  return state !== 'exited' && program > 0;
}
