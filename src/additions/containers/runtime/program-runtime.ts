/**
 * The pure part of the container runtimes `worker`, `process` and `containers`, which run real programs. This class
 * passes each request of the kubelet, and each event, to the part that handles it. The I/O is done by the Programs port
 * (`../port/programs.ts`), which starts, stops and measures programs. Requests are idempotent, as in CRI: stopping a
 * stopped container or removing a missing one succeeds.
 */

import { unreachable } from '../../../base/assert.ts';
import type { WallMs } from '../../../base/brand.ts';
import type { ProgramsEvent, ProgramType } from '../../../kubernetes/ports/programs-port.ts';
import { containerObstacleMessage } from '../../../kubernetes/protocol/container-obstacle.ts';
import type {
  RuntimeContainer,
  RuntimeImage,
  RuntimeProtocol,
  RuntimeUsage,
  SandboxStatus,
} from '../../../kubernetes/protocol/runtime.ts';
import { LogReaders } from '../../../node/containers/log-readers.ts';
import type { RealRuntime } from '../../../node/containers/node-additions.ts';
import { type Completion, PortCalls, toPort } from '../../../node/containers/port-calls.ts';
import { done, failure, reply } from '../../../node/containers/replies.ts';
import type { RuntimeInput, RuntimeResult } from '../../../node/kubelet/container-runtime.ts';
import type { Effect } from '../../../runtime/actor/effect.ts';
import type { ClockReading } from '../../../runtime/actor/input.ts';
import type { Ask } from '../../../runtime/actor/protocol.ts';
import { ProgramContainers } from './program-containers.ts';
import { ProgramExecs } from './program-execs.ts';
import { ProgramImages } from './program-images.ts';
import { ProgramMeters, withOthers } from './program-meters.ts';
import { ProgramSandboxes } from './program-sandboxes.ts';
import { ProgramSessions } from './program-sessions.ts';

const programRuntimeName = 'threemaster-programs';
const programRuntimeVersion = '1.0.0';

const programTypes: readonly ProgramType[] = ['worker', 'process', 'containers'];

type RuntimeAsk = Ask<RuntimeProtocol>;

export class ProgramRuntime implements RealRuntime {
  readonly #defaultType: ProgramType;
  readonly #containers: ProgramContainers;
  readonly #calls = new PortCalls();
  readonly #images = new ProgramImages(this.#calls);
  readonly #sandboxes = new ProgramSandboxes(this.#calls, (effects) => this.#push(effects));
  readonly #meters = new ProgramMeters();
  readonly #readers: LogReaders;
  readonly #sessions: ProgramSessions;
  readonly #execs: ProgramExecs;
  #lastProgram = 0;
  #wallMs = 0 as WallMs;
  #nowMs = 0;
  #effects: Effect[] = [];
  #changes: RuntimeContainer[] = [];

  /**
   * `idPrefix` is hexadecimal. It differs between nodes, and after each restart of a runtime. `defaultType` is for
   * sandboxes without a handler. At most `startsAtOnce` containers start at the same time.
   */
  constructor(idPrefix: string, defaultType: ProgramType, startsAtOnce: number) {
    this.#containers = new ProgramContainers(idPrefix, startsAtOnce, {
      calls: this.#calls,
      nextProgram: () => (this.#lastProgram += 1),
      typeOf: (handler) => this.#typeOf(handler),
      sandbox: (id) => this.#sandboxes.get(id),
      now: () => ({ nowMs: this.#nowMs, wallMs: this.#wallMs }),
      push: (effects) => this.#push(effects),
      started: (container) => {
        this.#meters.started(container.id, this.#nowMs);
        this.#changes.push(container.status());
      },
      ended: (container, exit) => {
        this.#meters.ended(container.id);
        this.#changes.push(container.status());
        return [...this.#execs.exited(exit), ...this.#execs.ownerEnded(container.id)];
      },
      logChanged: (id) => this.#readers.changed(id),
    });
    this.#defaultType = defaultType;
    this.#readers = new LogReaders((id) => {
      const container = this.#containers.get(id);
      return container && { ring: container.log.ring, isRunning: container.state === 'running' };
    });
    this.#sessions = new ProgramSessions((program, bytes) => toPort({ type: 'taken', program, bytes }));
    this.#execs = new ProgramExecs({
      sessions: this.#sessions,
      calls: this.#calls,
      nextProgram: () => (this.#lastProgram += 1),
      container: (id) => this.#containers.get(id),
      specOf: (container, command, stdin, tty) =>
        container.specOf(command, stdin, tty, this.#containers.sandboxOf(container)),
      sandbox: (id) => this.#sandboxes.get(id),
      push: (effects) => this.#push(effects),
    });
  }

  owns(id: string): boolean {
    return (
      this.#sandboxes.get(id) !== undefined ||
      this.#containers.get(id) !== undefined ||
      this.#sessions.find(id) !== undefined
    );
  }

  disown(podUid: string): void {
    this.#sandboxes.disown(podUid);
  }

  sandboxes(): readonly SandboxStatus[] {
    return this.#sandboxes.all();
  }

  containers(): readonly RuntimeContainer[] {
    return this.#containers.statuses();
  }

  images(): readonly RuntimeImage[] {
    return this.#images.held();
  }

  handle(input: RuntimeInput): RuntimeResult {
    return this.#step(input, () => this.#take(input));
  }

  /** Responds to a request for the resource usage, including the usage in the node's other runtime. */
  measure(request: number, others: RuntimeUsage, stamp: ClockReading): RuntimeResult {
    return this.#step(stamp, () => this.#measure(request, others));
  }

  #step({ monotonicMs, wallMs }: ClockReading, take: () => void): RuntimeResult {
    this.#wallMs = wallMs;
    this.#nowMs = monotonicMs;
    take();
    const step = { changes: this.#changes, effects: this.#effects };
    this.#changes = [];
    this.#effects = [];
    return step;
  }

  #take(input: RuntimeInput): void {
    switch (input.type) {
      case 'ask':
        return this.#onRequest(input.request, input.body);
      case 'tell':
        return input.body.type === 'resizeSession' ? this.#push(this.#execs.resize(input.body.message)) : undefined;
      case 'subscribed':
        return this.#push(this.#subscribed(input));
      case 'credit':
        return this.#push(
          this.#readers.grant(input.stream, input.messages) ?? this.#sessions.grant(input.stream, input.messages) ?? [],
        );
      case 'unsubscribed':
        this.#readers.close(input.stream);
        return this.#push(this.#execs.close(input.stream));
      case 'timer':
        return this.#containers.timedOut(input.key) ? undefined : this.#push(this.#execs.timedOut(input.key));
      case 'io':
        return this.#onPortEvent(input.event);
      default:
        return undefined;
    }
  }

  #push(effects: readonly Effect[]): void {
    this.#effects.push(...effects);
  }

  #reply(request: number, body: unknown): void {
    this.#push([reply(request, body)]);
  }

  #onRequest(request: number, ask: RuntimeAsk): void {
    switch (ask.type) {
      case 'version':
        return this.#replyWithVersion(request);
      case 'list':
        return this.#reply(request, { sandboxes: this.sandboxes(), containers: this.containers() });
      case 'runPodSandbox':
        return this.#push(
          this.#sandboxes.run(
            ask.request.config,
            () => this.#containers.newId(),
            () => this.#wallMs,
            this.#typeOf(ask.request.config.runtimeHandler),
            (reply) => this.#reply(request, reply),
          ),
        );
      case 'stopPodSandbox':
        return this.#stopSandbox(ask.request.sandboxId, () => this.#push([done(request)]));
      case 'removePodSandbox':
        return this.#removeSandbox(request, ask.request.sandboxId);
      case 'imageStatus':
        return this.#push(
          this.#images.status(this.#typeOf(ask.request.runtimeHandler), ask.request, (outcome) =>
            this.#reply(request, outcome),
          ),
        );
      case 'listImages':
        return this.#reply(request, { type: 'done', images: this.images() });
      case 'pullImage':
        return this.#push([
          this.#images.pull(this.#typeOf(ask.request.sandbox.runtimeHandler), ask.request, (outcome) =>
            this.#reply(request, outcome),
          ),
        ]);
      case 'setVolume':
        return this.#push(this.#sandboxes.setVolume(ask.request, (reply) => this.#reply(request, reply)));
      case 'readVolumeFile':
        return this.#push(this.#sandboxes.readVolumeFile(ask.request, (reply) => this.#reply(request, reply)));
      case 'removeVolumes':
        return this.#push(this.#sandboxes.removeVolumes(ask.request.podUid, (reply) => this.#reply(request, reply)));
      case 'createContainer':
        return this.#containers.create(request, ask.request.sandboxId, ask.request.config);
      case 'startContainer':
        return this.#containers.start(request, ask.request.containerId);
      case 'stopContainer':
        return this.#containers.stop(request, ask.request);
      case 'holdPods':
        return this.#push([done(request)]);
      case 'signalPod':
        return this.#signalPod(request, ask.request);
      case 'updateContainerResources':
        return this.#containers.limit(request, ask.request);
      case 'removeContainer':
        return this.#containers.remove(request, ask.request.containerId);
      case 'execSync':
        return this.#push(this.#execs.run(request, ask.request));
      case 'probe':
        return this.#probe(request, ask.request);
      case 'sendInput':
        return this.#push(this.#execs.input(request, ask.request));
      case 'stats':
        return this.#measure(request, null);
      default:
        return unreachable(ask);
    }
  }

  #replyWithVersion(request: number): void {
    const names = { name: programRuntimeName, version: programRuntimeVersion };
    if (this.#defaultType !== 'containers') return this.#reply(request, names);
    const onCompletion = (completion: Completion): void =>
      this.#reply(request, { ...names, blocker: completion.type === 'failed' ? completion.message : '' });
    return this.#push([this.#calls.call({ type: 'checkContainers' }, onCompletion)]);
  }

  #subscribed(input: Extract<RuntimeInput, { type: 'subscribed' }>): readonly Effect[] {
    const { stream, credit, body } = input;
    switch (body.type) {
      case 'logs':
        return this.#readers.open(stream, body.request.containerId, body.request.options, credit);
      case 'exec':
        return this.#execs.open(stream, credit, body.request);
      case 'attach':
        return this.#execs.attach(stream, credit, body.request);
      case 'connect':
        return this.#execs.connect(stream, credit, body.request);
      default:
        return [{ type: 'end', stream, reason: 'rejected' }];
    }
  }

  #typeOf(handler: string): ProgramType {
    return programTypes.some((type) => type === handler) ? (handler as ProgramType) : this.#defaultType;
  }

  /** Kills all programs of a sandbox. `finish` is called when they have ended. */
  #stopSandbox(sandboxId: string, finish: () => void): void {
    const isOfPort = this.#sandboxes.stopped(sandboxId);
    this.#push(this.#execs.ownerEnded(sandboxId));
    this.#containers.endAll(sandboxId, () => {
      if (!isOfPort) return finish();
      return this.#push([this.#calls.call({ type: 'removeSandbox', sandbox: sandboxId }, finish)]);
    });
  }

  #signalPod(request: number, { podUid, signal }: Extract<RuntimeAsk, { type: 'signalPod' }>['request']): void {
    const container = this.#containers.running().find((each) => each.podUid === podUid);
    if (container === undefined) return this.#push([failure(request, 'notFound', `no container of ${podUid} runs`)]);
    if (signal !== 'SIGKILL') return this.#push([done(request)]);
    return this.#containers.endAll(container.sandboxId, () => this.#push([done(request)]));
  }

  #removeSandbox(request: number, sandboxId: string): void {
    this.#stopSandbox(sandboxId, () => {
      this.#containers.forgetAll(sandboxId);
      this.#sandboxes.remove(sandboxId);
      this.#push([done(request)]);
    });
  }

  #probe(request: number, { containerId, action, timeoutMs }: Extract<RuntimeAsk, { type: 'probe' }>['request']): void {
    const container = this.#containers.get(containerId);
    if (container?.state !== 'running')
      return this.#push([failure(request, 'notFound', `container ${containerId} is not running`)]);
    if (!container.isRun) return this.#reply(request, { type: 'done', isSuccessful: true, message: '' });
    const address = this.#containers.sandboxOf(container)?.podIp ?? null;
    const onCompletion = (completion: Completion): void => {
      if (completion.type !== 'probed')
        return this.#push([failure(request, 'timedOut', 'the probe was not carried out')]);
      const { isSuccessful, message } = completion;
      return this.#reply(request, { type: 'done', isSuccessful, message });
    };
    return this.#push([this.#calls.call({ type: 'probe', address, probe: action, timeoutMs }, onCompletion)]);
  }

  /** Responds with the usage of all containers and `others`, or with an error if the host cannot measure it. */
  #measure(request: number, others: RuntimeUsage | null): void {
    const running = this.#containers.running().filter(({ isRun }) => isRun);
    const metered = running.map(({ id, podUid, config, program }) => ({
      id,
      podUid,
      name: config.name,
      programs: [program, ...this.#execs.programsOf(id)],
    }));
    const onCompletion = (completion: Completion): void => {
      const readings = completion.type === 'measured' ? completion.readings : [];
      const left = metered.filter(({ id }) => this.#containers.get(id)?.state === 'running');
      if (left.length > 0 && readings.length === 0) {
        const message = 'what real programs use cannot be measured on this machine';
        return this.#reply(request, withOthers({ type: 'failed', code: 'unsupported', message }, others));
      }
      const usage = this.#meters.measured(left, readings, this.#nowMs, this.#wallMs);
      return this.#reply(request, withOthers({ type: 'done', ...usage }, others));
    };
    const programs = metered.flatMap((container) => container.programs);
    return this.#push([this.#calls.call({ type: 'measure', programs }, onCompletion)]);
  }

  #onPortEvent(event: ProgramsEvent): void {
    switch (event.type) {
      case 'started':
        return this.#containers.started(event.program);
      case 'startFailed': {
        const { program, message } = event;
        if (this.#containers.startFailed(program, message)) return undefined;
        return this.#push(this.#execs.startFailed(program, message));
      }
      case 'output':
        this.#containers.wrote(event);
        return this.#push(this.#execs.output(event));
      case 'threw':
        return this.#containers.threw(event);
      case 'obstacle':
        return this.#push([
          { type: 'log', level: 'debug', message: containerObstacleMessage, fields: { text: event.text } },
        ]);
      case 'exited':
        return this.#containers.exited(event) ? undefined : this.#push(this.#execs.exited(event));
      default:
        return this.#calls.complete(event);
    }
  }
}
