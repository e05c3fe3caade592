/**
 * One container of the runtime `simulated`. It runs no program: its state follows from the time and from its profile
 * (container-profile.ts), which says when it becomes ready, when it ends and what it logs. Log lines are created only
 * when a client reads the log, so an idle container costs nothing.
 */
import { assert } from '../../../base/assert.ts';
import type { MonotonicMs, WallMs } from '../../../base/brand.ts';
import { utf8Text } from '../../../base/bytes.ts';
import type {
  ContainerConfig,
  ContainerState,
  ContainerUsage,
  RuntimeContainer,
  RuntimeLimits,
} from '../../../kubernetes/protocol/runtime.ts';
import { LogRing, logLinesMax } from '../../kubelet/log-ring.ts';
import type { ContainerProfile } from './container-profile.ts';
import { outOfMemoryAfterMs } from './out-of-memory.ts';
import { amountAt, amountUntil } from './usage-curve.ts';

const killedExitCode = 137;
const terminatedExitCode = 143;
/** With FallbackToLogsOnError, this number of last log lines becomes the termination message. */
const messageLinesMax = 80;
const messageCharactersMax = 2_048;
/** Convert millicores to nanocores, and to nanoseconds of CPU time per elapsed millisecond. */
const nanocoresPerMilli = 1_000_000;
const nanosecondsPerMilli = 1_000;

export class FakeContainer {
  readonly id: string;
  readonly sandboxId: string;
  readonly podUid: string;
  config: ContainerConfig;
  readonly profile: ContainerProfile;
  readonly log = new LogRing();
  readonly #createdAtMs: WallMs;
  #state: ContainerState = 'created';
  /** The time of its start, on the monotonic clock and on the wall clock. */
  #sinceMs = 0 as MonotonicMs;
  #startedAtMs: WallMs | null = null;
  #finishedAtMs: WallMs | null = null;
  #exitCode = 0;
  #reason = '';
  #message = '';
  /** The time at which it ends because of a request to stop it, and the exit code. */
  #stopAtMs = Number.POSITIVE_INFINITY;
  #stopExitCode = 0;
  /** The time at which it is killed if it has not stopped. */
  #killAtMs = Number.POSITIVE_INFINITY;
  #pausedAtMs: MonotonicMs | null = null;
  #linesWritten = 0;
  /** The time from its start until it exceeds its memory limit. */
  #memoryLastsMs: number;

  constructor(
    id: string,
    sandboxId: string,
    podUid: string,
    config: ContainerConfig,
    profile: ContainerProfile,
    createdAtMs: WallMs,
  ) {
    this.id = id;
    this.sandboxId = sandboxId;
    this.podUid = podUid;
    this.config = config;
    this.profile = profile;
    this.#createdAtMs = createdAtMs;
    this.#memoryLastsMs = outOfMemoryAfterMs(profile, config);
  }

  get state(): ContainerState {
    return this.#state;
  }

  /** The time at which it ends. Infinite if this is unknown. */
  get dueAtMs(): number {
    if (this.isPaused) return this.#killAtMs;
    return this.#state === 'running'
      ? Math.min(this.#sinceMs + Math.min(this.profile.runMs, this.#memoryLastsMs), this.#stopAtMs)
      : Number.POSITIVE_INFINITY;
  }

  get isPaused(): boolean {
    return this.#state === 'running' && this.#pausedAtMs !== null;
  }

  /** Stops its time until `resume`. Meanwhile it ends only if it is killed. */
  pause(nowMs: MonotonicMs): void {
    this.#pausedAtMs ??= nowMs;
  }

  resume(nowMs: MonotonicMs): void {
    this.#sinceMs = (this.#sinceMs + nowMs - (this.#pausedAtMs ?? nowMs)) as MonotonicMs;
    this.#pausedAtMs = null;
  }

  status(): RuntimeContainer {
    return {
      id: this.id,
      sandboxId: this.sandboxId,
      podUid: this.podUid,
      config: this.config,
      state: this.#state,
      createdAtMs: this.#createdAtMs,
      startedAtMs: this.#startedAtMs,
      finishedAtMs: this.#finishedAtMs,
      exitCode: this.#exitCode,
      reason: this.#reason,
      message: this.#message,
    };
  }

  start(nowMs: MonotonicMs, wallMs: WallMs): void {
    assert(this.#state === 'created', 'a container is started once', { id: this.id });
    this.#state = 'running';
    this.#sinceMs = nowMs;
    this.#startedAtMs = wallMs;
    const { firstLines, isLastLineOpen } = this.profile;
    for (const [index, text] of firstLines.entries()) {
      const isOpen = isLastLineOpen && index === firstLines.length - 1;
      this.log.write({ atMs: wallMs, text, ...(isOpen ? { isOpen } : {}) });
    }
  }

  /** Stops it. It ends at `nowMs + graceMs` at the latest. */
  stop(nowMs: MonotonicMs, graceMs: number): void {
    if (this.#state !== 'running') return;
    this.#killAtMs = Math.min(this.#killAtMs, nowMs + graceMs);
    const { ignoresStop, stopLatencyMs } = this.profile;
    const isKilled = ignoresStop || stopLatencyMs > graceMs;
    const atMs = nowMs + (isKilled ? graceMs : stopLatencyMs);
    if (atMs >= this.#stopAtMs) return;
    this.#stopAtMs = atMs;
    this.#stopExitCode = isKilled
      ? killedExitCode
      : this.profile.runMs === Number.POSITIVE_INFINITY
        ? 0
        : terminatedExitCode;
  }

  /** Makes it end with `exitCode` at the next `advance`. */
  exit(exitCode: number): void {
    this.#stopAtMs = this.#sinceMs;
    this.#stopExitCode = exitCode;
  }

  /** Ends it if its time has come. Returns whether it has ended. */
  advance(nowMs: MonotonicMs, wallMs: WallMs): boolean {
    if (this.dueAtMs > nowMs) return false;
    if (this.isPaused) return this.kill(wallMs);
    if (this.#memoryLastsMs <= this.profile.runMs && this.#sinceMs + this.#memoryLastsMs <= this.#stopAtMs) {
      this.#end(killedExitCode, wallMs, '', 'OOMKilled');
      return true;
    }
    const isOwnEnd = this.#sinceMs + this.profile.runMs <= this.#stopAtMs;
    this.#end(isOwnEnd ? this.profile.exitCode : this.#stopExitCode, wallMs, isOwnEnd ? this.profile.exitMessage : '');
    return true;
  }

  /** Changes the limits. If it already exceeds the new memory limit, it ends now. */
  limit(limits: RuntimeLimits, nowMs: MonotonicMs): void {
    this.config = { ...this.config, ...limits };
    const ageMs = this.#state === 'running' ? nowMs - this.#sinceMs : 0;
    this.#memoryLastsMs = outOfMemoryAfterMs(this.profile, this.config, ageMs);
  }

  kill(wallMs: WallMs): boolean {
    if (this.#state !== 'running') return false;
    this.#end(killedExitCode, wallMs, '');
    return true;
  }

  /** Returns whether its ports accept connections and its network probes succeed. */
  isServing(nowMs: MonotonicMs): boolean {
    const ranMs = nowMs - this.#sinceMs;
    return this.#state === 'running' && ranMs >= this.profile.readyDelayMs && ranMs < this.profile.unreadyAfterMs;
  }

  /**
   * Returns its resource usage. The CPU usage is an average over the last `windowMs`. Returns null if it is not
   * running, and at the moment of its start.
   */
  usage(nowMs: MonotonicMs, windowMs: number): ContainerUsage | null {
    const ageMs = nowMs - this.#sinceMs;
    if (this.#state !== 'running' || ageMs <= 0) return null;
    const { cpuMillis, memoryBytes } = this.profile;
    const spentMs = Math.min(ageMs, windowMs);
    const total = amountUntil(cpuMillis, ageMs);
    const recent = total - amountUntil(cpuMillis, ageMs - spentMs);
    return {
      containerId: this.id,
      podUid: this.podUid,
      name: this.config.name,
      cpuNanocores: Math.round((recent / spentMs) * nanocoresPerMilli),
      cpuNanoseconds: Math.round(total * nanosecondsPerMilli),
      workingSetBytes: Math.round(amountAt(memoryBytes, ageMs)),
    };
  }

  /** Adds the log lines up to the current time. */
  catchUp(wallMs: WallMs): void {
    const { logLinesPerSecond, logText } = this.profile;
    if (logLinesPerSecond <= 0 || this.#startedAtMs === null) return;
    const endMs = this.#finishedAtMs ?? wallMs;
    const due = Math.floor(((endMs - this.#startedAtMs) * logLinesPerSecond) / 1000);
    // Older lines are skipped, because the log could not hold them.
    this.#linesWritten = Math.max(this.#linesWritten, due - logLinesMax);
    while (this.#linesWritten < due) {
      this.#linesWritten += 1;
      const atMs = (this.#startedAtMs + (this.#linesWritten * 1000) / logLinesPerSecond) as WallMs;
      this.log.write({ atMs, text: logText.replaceAll('{n}', String(this.#linesWritten)) });
    }
  }

  #end(exitCode: number, wallMs: WallMs, message: string, reason = exitCode === 0 ? 'Completed' : 'Error'): void {
    this.#state = 'exited';
    this.#finishedAtMs = wallMs;
    this.#exitCode = exitCode;
    this.#reason = reason;
    this.catchUp(wallMs);
    const isFromLog = message === '' && exitCode !== 0;
    this.#message =
      isFromLog && this.config.terminationMessagePolicy === 'FallbackToLogsOnError' ? this.#endOfLog() : message;
  }

  #endOfLog(): string {
    const options = { follow: false, tailLines: messageLinesMax, sinceMs: null, timestamps: false, limitBytes: null };
    const { bytes } = this.log.read(this.log.start(options), false, Number.MAX_SAFE_INTEGER);
    return utf8Text(bytes).slice(-messageCharactersMax);
  }
}
