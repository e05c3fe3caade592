/**
 * The cooperative scheduler of the built-in shell. It resumes the shell's tasks in turns, and keeps the table of its
 * processes. A task is a generator that runs a command and yields what it waits for.
 */
import { tasksMax } from './limits.ts';
import { cannotFork, ShellMemory } from './memory.ts';
import { Process } from './process.ts';
import { Job, type Task } from './tasks.ts';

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
    for (let moves = true; moves;) {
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

  fork(parent?: Process): Process {
    this.#lastPid += 1;
    const inherited = { user: parent?.user, ignored: new Set(parent?.ignored) };
    return Object.assign(new Process(this.#lastPid, this.processes), inherited);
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
