/**
 * The monotonic time of a process, which advances only while the process runs. If a laptop sleeps, a virtual machine is
 * paused, a container is frozen or a debugger stops at a breakpoint, all threads stop at once. If that time counted,
 * each thread would regard the others as failed: elections would begin, leases would expire, and members would
 * count as lost. If a single thread is blocked, the time of the others continues, so they still notice it.
 *
 * Threads get no notice of a standstill. So every thread notes when it last ran and when its next timer is due. If no
 * thread ran for a while although a timer was due, the process stood still, and the clock leaves this time out.
 * Otherwise there was just nothing to do.
 *
 * The same notes show how far a thread is behind with its work: because it is in a long turn, or because it waits for a
 * processor. Such a thread is silent, but it will go on. A thread that is paused on purpose does not lag.
 *
 * The notes are integers in shared memory, which are read and written atomically. Milliseconds are compared by their
 * difference, so they can overflow. There is no lock, because a thread can be killed at any moment.
 */
import { assert } from '../../base/assert.ts';
import { sliceMs } from '../actor/limits.ts';

/** The shortest standstill. On a busy machine, threads are delayed by shorter times, and no deadline is this short. */
const standstillMinMs = 50;
/** A thread counts as about to run if its timer was due this shortly before another thread last ran. */
const wakingMs = 20;
/** The largest number of threads. A process cannot have as many. */
const threadsMax = 16_384;

/** Cells of the shared memory. A row for each thread follows. */
const cell = { leftOutMs: 0, ranAtMs: 1, stoppedAtMs: 2, threads: 3, firstRow: 4 } as const;
/**
 * Cells of a row, in true time: when the timer of the thread is due, unless the thread is in a turn, and since when it
 * has had work, or when it will.
 */
const column = { dueMs: 0, workMs: 1 } as const;
const columns = 2;
const never = 0;

interface EndedTurn {
  readonly beganMs: number;
  /** When the timer of the thread is due; null if there is none. */
  readonly alarmMs: number | null;
  /** Whether the next turn follows at once. */
  readonly hasWork: boolean;
}

/** Creates the memory that the clocks of a process share. */
export function processClockMemory(): SharedArrayBuffer {
  return new SharedArrayBuffer(rowOf(threadsMax) * Int32Array.BYTES_PER_ELEMENT);
}

/** The clock of one thread. True time comes from a clock that is the same for all threads. */
export class ProcessClock {
  readonly #cells: Int32Array;
  /** `leftOutMs` and `ranAtMs` as one value, for atomic changes of both. */
  readonly #pairs: BigInt64Array;
  readonly #row: number;
  /**
   * The time that this thread knows to be left out since the clock was created, and the cell value from which it was
   * computed.
   */
  #leftOutMs = 0;
  #leftOutSeen = 0;
  #lastMs = Number.NEGATIVE_INFINITY;

  /** `thread` is a number that no other running thread has. */
  constructor(memory: SharedArrayBuffer, thread: number) {
    assert(thread >= 0 && thread < threadsMax, 'threads have numbers within the memory', { thread, threadsMax });
    this.#cells = new Int32Array(memory);
    this.#pairs = new BigInt64Array(memory);
    this.#row = rowOf(thread);
    for (;;) {
      const threads = Atomics.load(this.#cells, cell.threads);
      if (threads > thread || Atomics.compareExchange(this.#cells, cell.threads, threads, thread + 1) === threads)
        break;
    }
    this.#leftOutSeen = Atomics.load(this.#cells, cell.leftOutMs);
  }

  /** Returns the running time of the process at this true time. It never goes back. */
  read(trueMs: number): number {
    const cells = this.#cells;
    const nowMs = trueMs | 0;
    const stoppedAtMs = Atomics.load(cells, cell.stoppedAtMs);
    if (stoppedAtMs === 0) this.#noteTurn(nowMs);
    const leftOut = Atomics.load(cells, cell.leftOutMs);
    this.#leftOutMs += (leftOut - this.#leftOutSeen) | 0;
    this.#leftOutSeen = leftOut;
    const stoppedMs = stoppedAtMs === 0 ? 0 : Math.max(0, (nowMs - stoppedAtMs) | 0);
    this.#lastMs = Math.max(this.#lastMs, trueMs - this.#leftOutMs - stoppedMs);
    return this.#lastMs;
  }

  /** Returns how far this thread is behind with its work at this true time. */
  lagMs(trueMs: number): number {
    const workMs = Atomics.load(this.#cells, this.#row + column.workMs);
    return workMs === never ? 0 : Math.max(0, (trueMs - workMs) | 0);
  }

  turnBegins(trueMs: number): void {
    this.#note(column.dueMs, null);
    if (this.lagMs(trueMs) === 0) this.#note(column.workMs, trueMs);
  }

  /** After a long turn, timers are still overdue, so the lag lasts through the next one. */
  turnEnds(trueMs: number, { beganMs, alarmMs, hasWork }: EndedTurn): void {
    const nextMs = hasWork ? trueMs : alarmMs;
    this.#note(column.workMs, nextMs !== null && trueMs - beganMs >= sliceMs ? Math.min(beganMs, nextMs) : nextMs);
    this.#note(column.dueMs, alarmMs);
  }

  /** Notes that this thread does nothing on purpose, or has ended. If the rest has an end, it lags from then on. */
  noteIdle(untilMs: number | null = null): void {
    this.#note(column.dueMs, null);
    this.#note(column.workMs, untilMs);
  }

  /** Stops the time of all threads until `resume`. Call it when you stop the threads yourself. */
  stop(trueMs: number): void {
    Atomics.store(this.#cells, cell.stoppedAtMs, trueMs | 0 || 1);
  }

  resume(trueMs: number): void {
    const stoppedAtMs = Atomics.load(this.#cells, cell.stoppedAtMs);
    if (stoppedAtMs === 0) return;
    Atomics.store(this.#cells, cell.ranAtMs, trueMs | 0);
    Atomics.add(this.#cells, cell.leftOutMs, Math.max(0, ((trueMs | 0) - stoppedAtMs) | 0));
    Atomics.store(this.#cells, cell.stoppedAtMs, 0);
  }

  #note(index: number, trueMs: number | null): void {
    Atomics.store(this.#cells, this.#row + index, trueMs === null ? never : trueMs | 0 || 1);
  }

  /**
   * Notes that a thread runs. If this ends a standstill, the whole time without a run is left out. If several threads
   * resume at once, the first one does both. A thread that was stopped inside this method finds a changed note, and
   * does nothing.
   */
  #noteTurn(nowMs: number): void {
    const ranAtMs = Atomics.load(this.#cells, cell.ranAtMs);
    const silentMs = (nowMs - ranAtMs) | 0;
    // Zero means that no thread has run yet. It must not be compared as a time: on a machine that has run for a month,
    // it could lie in the future.
    if (silentMs <= 0 && ranAtMs !== 0) return;
    if (silentMs <= standstillMinMs || !this.#wasSomebodyDue(nowMs, silentMs)) {
      Atomics.compareExchange(this.#cells, cell.ranAtMs, ranAtMs, nowMs);
      return;
    }
    const leftOutMs = Atomics.load(this.#cells, cell.leftOutMs);
    Atomics.compareExchange(this.#pairs, 0, joined(leftOutMs, ranAtMs), joined(leftOutMs + silentMs, nowMs));
  }

  #wasSomebodyDue(nowMs: number, silentMs: number): boolean {
    const threads = Atomics.load(this.#cells, cell.threads);
    for (let thread = 0; thread < threads; thread += 1) {
      const dueMs = Atomics.load(this.#cells, rowOf(thread) + column.dueMs);
      if (dueMs === never) continue;
      const lateMs = (nowMs - dueMs) | 0;
      if (lateMs > standstillMinMs && lateMs <= silentMs + wakingMs) return true;
    }
    return false;
  }
}

function rowOf(thread: number): number {
  return cell.firstRow + thread * columns;
}

function joined(leftOutMs: number, ranAtMs: number): bigint {
  return new BigInt64Array(Int32Array.of(leftOutMs, ranAtMs).buffer)[0] as bigint;
}
