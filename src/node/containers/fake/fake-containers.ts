/**
 * Connects the container runtime `simulated` (runtime.ts), whose containers run no programs, to the inputs and timers
 * of its actor. It adds the streams: sessions with containers, and their logs. A log is read when its reader has
 * granted credit for more messages; if the reader follows the log, it is read at intervals while the container is
 * running.
 */

import type { MonotonicMs, WallMs } from '../../../base/brand.ts';
import type {
  RuntimeContainer,
  RuntimeImage,
  RuntimeUsage,
  SandboxStatus,
} from '../../../kubernetes/protocol/runtime.ts';
import type { Effect } from '../../../runtime/actor/effect.ts';
import type { ClockReading } from '../../../runtime/actor/input.ts';
import type {
  ContainerRuntime,
  RuntimeAskInput,
  RuntimeInput,
  RuntimeResult,
} from '../../kubelet/container-runtime.ts';
import { LogReaders, type LogView } from '../log-readers.ts';
import { reply } from '../replies.ts';
import type { ImageProfiles } from './container-profile.ts';
import type { FakeShell } from './fake-shell.ts';
import { type RuntimeStep, SimulatedRuntime, type VolumeAsk } from './runtime.ts';
import { SimulatedSessions } from './sessions.ts';

const dueTimer = 'runtime:due';
const followTimer = 'runtime:follow';
const sessionsTimer = 'runtime:sessions';
const followMs = 100;

export class FakeContainers implements ContainerRuntime {
  readonly runtime: SimulatedRuntime;
  readonly #readers: LogReaders;
  readonly #sessions: SimulatedSessions;
  /** The time of the current timer. Undefined if there is none. */
  #dueAtMs: MonotonicMs | undefined;
  /** The time of the input that is being handled. Logs are up to date until then. */
  #wallMs: WallMs;

  /** `idPrefix` is hexadecimal. It differs between nodes, and after each restart of a runtime. */
  constructor(profiles: ImageProfiles, idPrefix: string, wallMs: WallMs, shell: FakeShell) {
    this.runtime = new SimulatedRuntime(profiles, idPrefix, shell);
    this.#readers = new LogReaders((containerId) => this.#viewOf(containerId));
    this.#sessions = new SimulatedSessions(this.runtime);
    this.#wallMs = wallMs;
  }

  sandboxes(): readonly SandboxStatus[] {
    return this.runtime.sandboxes();
  }

  containers(): readonly RuntimeContainer[] {
    return this.runtime.containers();
  }

  images(): readonly RuntimeImage[] {
    return this.runtime.images();
  }

  /** Returns the resource usage of containers at the time of the last input. */
  usage(): RuntimeUsage {
    return this.runtime.usage();
  }

  handle(input: RuntimeInput): RuntimeResult {
    this.#wallMs = input.wallMs;
    switch (input.type) {
      case 'ask':
        return this.#onRequest(input);
      case 'subscribed':
        return withoutChanges(this.#subscribed(input));
      case 'credit':
        return withoutChanges(
          this.#readers.grant(input.stream, input.messages) ??
            this.#sessions.grant(input.stream, input.messages, input),
        );
      case 'unsubscribed':
        this.#readers.close(input.stream);
        return withoutChanges(this.#sessions.close(input.stream));
      case 'timer':
        if (input.key === sessionsTimer) return withoutChanges(this.#sessions.advance(input));
        if (input.key === followTimer) return withoutChanges(this.#readers.advance());
        this.#dueAtMs = undefined;
        return this.advance(input);
      default:
        return withoutChanges([]);
    }
  }

  /**
   * Runs the steps that are due. The runtime actor must call this before it builds a reply from `containers()` or
   * `sandboxes()`, because their state would otherwise be out of date.
   */
  advance(stamp: ClockReading): RuntimeResult {
    this.#wallMs = stamp.wallMs;
    return this.#resultOf(this.runtime.advance(stamp.monotonicMs, stamp.wallMs), stamp);
  }

  /**
   * Applies a volume change without replying to it. The pod may belong to the node's runtime for real programs
   * (`RealRuntime` in ../node-additions.ts), which gets the same request and sends the reply.
   */
  changeVolumes(ask: VolumeAsk, stamp: ClockReading): RuntimeResult {
    const result = this.advance(stamp);
    this.runtime.changeVolumes(ask);
    return result;
  }

  /** Returns the timers to set at the end of a turn. */
  flush(stamp: ClockReading): readonly Effect[] {
    const effects: Effect[] = [];
    const nextAtMs = this.runtime.nextAtMs();
    if (nextAtMs !== undefined && nextAtMs !== this.#dueAtMs) effects.push(timerAt(dueTimer, nextAtMs, stamp));
    this.#dueAtMs = nextAtMs;
    if (this.#readers.areFollowing) effects.push({ type: 'timer', key: followTimer, afterMs: followMs });
    const sessionsAtMs = this.#sessions.nextAtMs();
    if (sessionsAtMs < Number.POSITIVE_INFINITY) effects.push(timerAt(sessionsTimer, sessionsAtMs, stamp));
    return effects;
  }

  #onRequest(input: RuntimeAskInput): RuntimeResult {
    const { request, body, monotonicMs, wallMs } = input;
    if (body.type === 'sendInput') return withoutChanges(this.#sessions.input(request, body.request, input));
    const result = this.#resultOf(this.runtime.handle(request, body, monotonicMs, wallMs), input);
    if (body.type !== 'signalPod') return result;
    // The sessions of a pod go on when it resumes.
    return { ...result, effects: [...this.#sessions.advance(input), ...result.effects] };
  }

  #subscribed({ stream, credit, body, ...stamp }: Extract<RuntimeInput, { type: 'subscribed' }>): readonly Effect[] {
    switch (body.type) {
      case 'events':
        return [];
      case 'logs':
        return this.#readers.open(stream, body.request.containerId, body.request.options, credit);
      default:
        return this.#sessions.open(stream, body, credit, stamp);
    }
  }

  #resultOf({ replies, changes }: RuntimeStep, stamp: ClockReading): RuntimeResult {
    // A session ends when its container ends.
    const sessions = changes.length > 0 ? this.#sessions.advance(stamp) : [];
    return { changes, effects: [...sessions, ...replies.map(({ request, body }) => reply(request, body))] };
  }

  #viewOf(containerId: string): LogView | undefined {
    const container = this.runtime.container(containerId, this.#wallMs);
    return container && { ring: container.log, isRunning: container.state === 'running' };
  }
}

function withoutChanges(effects: readonly Effect[]): RuntimeResult {
  return { changes: [], effects };
}

function timerAt(key: string, atMs: number, { monotonicMs }: ClockReading): Effect {
  return { type: 'timer', key, afterMs: Math.max(0, atMs - monotonicMs) };
}
