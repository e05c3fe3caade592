/**
 * Decides which life-cycle calls can run at once, whether they come from the library, the CLI or a fault plan.
 *
 * - A step starts, ends, pauses or resumes the actors of some members. The steps of a member run one at a time, in the
 *   order of their calls. A step waits only for threads, and never for the cluster to serve.
 * - A change adds or removes a member. It consists of steps, and of waits that have a deadline. The changes of the
 *   masters run one at a time, and so do those of each node. A fault is a step, so it can hit in a change's waits.
 * - `close` refuses all later steps and changes, and interrupts the waits.
 */
import type { WaitClock } from '../../waiting/deadline.ts';
import { ClusterOptionsError } from '../options/options.ts';
import type { ClusterFabric, ScheduledTask } from './cluster-fabric.ts';

/**
 * What determines the error of a call that is refused because the cluster stops: the name of the call, or a function
 * that returns the error.
 */
type Refusal = string | (() => Error);

/** For each key, a promise that resolves when the last work in its queue has ended. */
type Queues = Map<string, Promise<void>>;

export class LifecycleQueue implements WaitClock {
  readonly #fabric: ClusterFabric;
  readonly #steps: Queues = new Map();
  readonly #changes: Queues = new Map();
  readonly #calls = new Set<Promise<unknown>>();
  /** The functions that cancel the pending timers at `close`. */
  readonly #interrupts = new Set<() => void>();
  #isClosed = false;

  constructor(fabric: ClusterFabric) {
    this.#fabric = fabric;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Throws after `close`. */
  assertOpen(refusal: Refusal): void {
    if (this.#isClosed) throw errorOf(refusal);
  }

  /** Runs `work` after the earlier steps of these members. It must not await another step or a change. */
  step<Result>(refusal: Refusal, members: readonly string[], work: () => Promise<Result>): Promise<Result> {
    return this.#enqueue(refusal, this.#steps, members, work);
  }

  /** Runs `work` after the earlier changes of `subject`. */
  change<Result>(refusal: Refusal, subject: string, work: () => Promise<Result>): Promise<Result> {
    return this.#fabric.drive(this.#enqueue(refusal, this.#changes, [subject], work));
  }

  isChanging(subject: string): boolean {
    return this.#changes.has(subject);
  }

  /** Runs `work` at once. If it fails after `close`, the stop is the cause, so the refusal replaces its error. */
  async run<Result>(refusal: Refusal, work: () => Promise<Result>): Promise<Result> {
    this.assertOpen(refusal);
    try {
      return await this.track(work());
    } catch (error) {
      this.assertOpen(refusal);
      throw error;
    }
  }

  /** Registers a call, so that `ended` waits for it. Unlike `run`, it also accepts calls after `close`. */
  track<Result>(call: Promise<Result>): Promise<Result> {
    this.#calls.add(call);
    return call.finally(() => this.#calls.delete(call));
  }

  monotonicMs(): number {
    return this.#fabric.monotonicMs();
  }

  /** Rejects at `close`. */
  sleep(durationMs: number): Promise<void> {
    const slept = new Promise<void>((resolve, reject) => {
      this.#startTimer(durationMs, resolve, () => reject(errorOf('the call')));
    });
    return this.#fabric.drive(slept);
  }

  /** Calls `run` after a delay, unless `close` comes first. */
  after(delayMs: number, run: () => void, task?: ScheduledTask): void {
    this.#startTimer(delayMs, run, () => {}, task);
  }

  close(): void {
    this.#isClosed = true;
    for (const interrupt of this.#interrupts) interrupt();
    this.#interrupts.clear();
  }

  /** Resolves when all work that has begun is over. */
  async ended(): Promise<void> {
    await this.#fabric.drive(Promise.allSettled(this.#calls));
  }

  /** Without earlier work, `work` begins before this returns, so that a fault hits at the moment of its call. */
  #enqueue<Result>(
    refusal: Refusal,
    queues: Queues,
    keys: readonly string[],
    work: () => Promise<Result>,
  ): Promise<Result> {
    return this.run(refusal, async () => {
      const earlier = keys.flatMap((key) => queues.get(key) ?? []);
      const { promise: ended, resolve: end } = Promise.withResolvers<void>();
      for (const key of keys) queues.set(key, ended);
      try {
        if (earlier.length > 0) await this.#fabric.drive(Promise.all(earlier));
        this.assertOpen(refusal);
        return await work();
      } finally {
        for (const key of keys) if (queues.get(key) === ended) queues.delete(key);
        end();
      }
    });
  }

  #startTimer(delayMs: number, run: () => void, onClose: () => void, task?: ScheduledTask): void {
    if (this.#isClosed) return onClose();
    const interrupt = (): void => {
      cancel();
      onClose();
    };
    const fire = (): void => {
      this.#interrupts.delete(interrupt);
      run();
    };
    const cancel = this.#fabric.after(delayMs, fire, task);
    this.#interrupts.add(interrupt);
  }
}

function errorOf(refusal: Refusal): Error {
  if (typeof refusal !== 'string') return refusal();
  return new ClusterOptionsError(`${refusal} failed: the cluster has been stopped. Start a new one`);
}
