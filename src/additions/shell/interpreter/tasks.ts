/**
 * Defines the tasks with which the built-in shell runs several commands on one thread. A task is a generator that
 * yields what it waits for. This module has no clock and no Promises. The code that has started the shell resumes the
 * tasks when time has passed or an event has arrived.
 */
import { breathBytesMax, moveBytes } from './limits.ts';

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
  { readonly type: 'returned'; readonly result: Result } | { readonly type: 'failed'; readonly error: unknown };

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
