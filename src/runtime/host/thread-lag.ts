/**
 * Shows other threads how far a thread is behind with its work: because it is in a long turn, or because it waits for
 * a processor. Such a thread is silent, but it will go on. A thread that is paused on purpose does not lag.
 *
 * The note is one integer in shared memory: the true time since which the thread has had work, or at which it will.
 * Milliseconds are compared by their difference, so they can overflow.
 */
import { sliceMs } from '../actor/limits.ts';

const noWork = 0;

export class ThreadLag {
  readonly memory: SharedArrayBuffer;
  readonly #cell: Int32Array;

  /** Without `memory`, it is the lag of this thread. */
  constructor(memory = new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT)) {
    this.memory = memory;
    this.#cell = new Int32Array(memory);
  }

  /** Returns how far the thread is behind at this true time. */
  at(trueMs: number): number {
    const sinceMs = Atomics.load(this.#cell, 0);
    return sinceMs === noWork ? 0 : Math.max(0, (trueMs - sinceMs) | 0);
  }

  turnBegins(trueMs: number): void {
    if (this.at(trueMs) === 0) this.#note(trueMs);
  }

  /** After a long turn, timers are still overdue, so the lag lasts through the next one. Null: there is no timer. */
  turnEnds(beganMs: number, trueMs: number, alarmMs: number | null): void {
    if (alarmMs === null) this.rests();
    else this.#note(trueMs - beganMs >= sliceMs ? Math.min(beganMs, alarmMs) : alarmMs);
  }

  /** Notes that the thread does nothing on purpose. */
  rests(): void {
    Atomics.store(this.#cell, 0, noWork);
  }

  #note(trueMs: number): void {
    Atomics.store(this.#cell, 0, trueMs | 0 || 1);
  }
}
