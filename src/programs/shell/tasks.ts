/**
 * Runs several commands on one thread. Each is a generator that yields what it waits for. This module has no clock and
 * no Promises. The owner of the tasks runs them when time has passed or an event has arrived.
 */
import { breathBytesMax, moveBytes, tasksMax } from './limits.ts';
import { cannotFork, ShellMemory } from './memory.ts';
import { Process } from './process.ts';

/** A task continues when `isOver` returns true or when `atMs` is reached. */
export interface Wait {
  readonly isOver: () => boolean;
  /** A time on the clock of `Tasks.run`. Without it, there is no time limit. */
  readonly atMs?: number;
}

export type Task<Result> = Generator<Wait, Result, void>;

/** Lets other tasks run, then continues. */
export const breath: Wait = { isOver: () => true };

const nothing: readonly Wait[] = [];

/** Returns a task that ends at once. */
export function* ended<Result>(result: Result): Task<Result> {
  yield* nothing;
  return result;
}

/** Makes sure that work without waits lets other tasks run regularly. */
export class Pace {
  #bytes = 0;

  *after(bytes: number): Task<void> {
    this.#bytes += bytes + moveBytes;
    if (this.#bytes < breathBytesMax) return;
    this.#bytes = 0;
    yield breath;
  }
}

type Outcome<Result> =
  | { readonly type: 'returned'; readonly result: Result }
  | { readonly type: 'failed'; readonly error: unknown };

/** A running or completed task. */
export class Job<Result> {
  readonly #task: Task<Result>;
  #wait: Wait = breath;
  #outcome: Outcome<Result> | null = null;
  #isCancelled = false;

  constructor(task: Task<Result>) {
    this.#task = task;
  }

  get isOver(): boolean {
    return this.#outcome !== null || this.#isCancelled;
  }

  /** The time at which its wait ends. Infinite if there is no time limit. */
  get dueAtMs(): number {
    return this.#wait.atMs ?? Number.POSITIVE_INFINITY;
  }

  /**
   * Returns the result, or throws the error of the task. Returns undefined while it is running, and if it was
   * cancelled.
   */
  result(): Result | undefined {
    if (this.#outcome?.type === 'failed') throw this.#outcome.error;
    return this.#outcome?.result;
  }

  isReady(nowMs: number): boolean {
    return !this.isOver && (this.dueAtMs <= nowMs || this.#wait.isOver());
  }

  step(): void {
    this.#resume(() => this.#task.next());
  }

  /** Throws an error at the place where the task waits. */
  interrupt(error: Error): void {
    if (!this.isOver) this.#resume(() => this.#task.throw(error));
  }

  /** Ends the task where it waits. Its open files are closed. */
  cancel(): void {
    if (this.isOver) return;
    this.#isCancelled = true;
    this.#task.return(undefined as Result);
  }

  #resume(go: () => IteratorResult<Wait, Result>): void {
    try {
      const { done, value } = go();
      if (done === true) this.#outcome = { type: 'returned', result: value };
      else this.#wait = value;
    } catch (error) {
      this.#outcome = { type: 'failed', error };
    }
  }
}

export class Tasks {
  /** The memory account of all tasks. */
  readonly memory = new ShellMemory();
  /** The processes that a signal can reach, by their ids. */
  readonly processes = new Map<number, Process>();
  readonly #jobs = new Set<Job<unknown>>();
  /** The number 1 belongs to the program of the container. */
  #lastPid = 1;
  #nowMs: number;

  constructor(nowMs: number) {
    this.#nowMs = nowMs;
  }

  /** The time at which the tasks are running now. */
  get nowMs(): number {
    return this.#nowMs;
  }

  /** The earliest time at which a wait ends. Infinite if there is none. */
  get dueAtMs(): number {
    let dueAtMs = Number.POSITIVE_INFINITY;
    for (const job of this.#jobs) dueAtMs = Math.min(dueAtMs, job.dueAtMs);
    return dueAtMs;
  }

  /** Starts a task. Throws if there are too many. */
  start<Result>(task: Task<Result>): Job<Result> {
    if (this.#jobs.size >= tasksMax) throw new Error(cannotFork);
    const job = new Job(task);
    this.#jobs.add(job as Job<unknown>);
    return job;
  }

  /**
   * Runs tasks until all of them wait, or until `stepsMax` steps are done. Returns whether any of them could continue.
   */
  run(nowMs: number, stepsMax: number): boolean {
    this.#nowMs = nowMs;
    let stepsLeft = stepsMax;
    for (let moves = true; moves; ) {
      moves = false;
      for (const job of this.#jobs) {
        if (job.isReady(nowMs)) {
          if (stepsLeft <= 0) return true;
          stepsLeft -= 1;
          moves = true;
          job.step();
        }
        if (job.isOver) this.#jobs.delete(job);
      }
    }
    return false;
  }

  fork(): Process {
    this.#lastPid += 1;
    return new Process(this.#lastPid, this.processes);
  }

  /** Ends all tasks. */
  cancel(): void {
    for (const job of this.#jobs) job.cancel();
    this.#jobs.clear();
  }

  /** Waits for a job. Throws its error if it has failed. */
  *join<Result>(job: Job<Result>): Task<Result | undefined> {
    while (!job.isOver) yield { isOver: () => job.isOver };
    return job.result();
  }

  *sleep(ms: number): Task<void> {
    const atMs = this.#nowMs + ms;
    while (this.#nowMs < atMs) yield { isOver: () => false, atMs };
  }
}
