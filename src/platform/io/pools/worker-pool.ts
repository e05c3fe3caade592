/**
 * Piscina threads for work that would block the thread of an actor. The library and the threads are loaded when they
 * are first needed.
 */
import { setMaxListeners } from 'node:events';
import { createRequire } from 'node:module';
import type { Piscina } from 'piscina';
import { afterRunning } from '../../system/running-time.ts';
import { loadModule } from '../user-modules/load-module.ts';

/** Idle threads end after this time. */
const idleMs = 2_000;

export class WorkerPool {
  readonly #entry: string;
  readonly #threadsMax: number;
  readonly #end = new AbortController();
  /** Tasks with a time limit that wait for a thread. Their time begins when they have one. */
  readonly #waiting: (() => void)[] = [];
  #limited = 0;
  #pool: Promise<Piscina> | undefined;

  /** `entry` is the bundle in `#workers/` with the functions. */
  constructor(entry: string, threadsMax: number) {
    this.#entry = entry;
    this.#threadsMax = threadsMax;
    // Each queued task adds an abort listener to this signal, so the default limit would cause a warning.
    setMaxListeners(0, this.#end.signal);
  }

  /**
   * Calls the function `name` on a thread. Rejects with its error, or if the pool is closed before it returns. If the
   * function takes longer than `timeoutMs`, the thread is ended, and the call rejects with an AbortError. Time
   * that is spent waiting for a CPU does not count.
   */
  async run<Task, Result>(name: string, task: Task, timeoutMs?: number): Promise<Result> {
    this.#pool ??= this.#open();
    const pool = await this.#pool;
    const { signal } = this.#end;
    if (timeoutMs === undefined) return (await pool.run(task, { name, signal })) as Result;
    if (this.#limited < this.#threadsMax) this.#limited += 1;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    const limit = new AbortController();
    const abort = (): void => limit.abort();
    const cancel = afterRunning(timeoutMs, abort);
    signal.addEventListener('abort', abort);
    if (signal.aborted) abort();
    try {
      return (await pool.run(task, { name, signal: limit.signal })) as Result;
    } finally {
      cancel();
      signal.removeEventListener('abort', abort);
      const next = this.#waiting.shift();
      if (next === undefined) this.#limited -= 1;
      else next();
    }
  }

  /** Ends all threads and their work. */
  close(): void {
    this.#end.abort();
    void this.#pool?.then((pool) => pool.destroy()).catch(() => {});
  }

  async #open(): Promise<Piscina> {
    const { Piscina } = (await loadModule('piscina')) as typeof import('piscina');
    const filename = createRequire(import.meta.url).resolve(this.#entry);
    return new Piscina({ filename, minThreads: 0, maxThreads: this.#threadsMax, idleTimeout: idleMs });
  }
}
