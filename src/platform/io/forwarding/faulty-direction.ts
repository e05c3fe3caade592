/**
 * Applies injected network faults to one direction of a forwarded TCP connection (joined-sockets.ts). Its data, end and
 * reset keep their order, but are delayed, or held back until a partition has healed.
 */
import { randomInt } from 'node:crypto';
import { performance } from 'node:perf_hooks';
import { Random } from '../../../base/random.ts';
import type { PacketFault } from '../../../kubernetes/ports/pod-faults.ts';
import { segmentDelayMs } from '../../../node/network/packet-times.ts';
import { waitingBytesMax } from './limits.ts';

interface Segment {
  readonly dueMs: number;
  readonly bytes: number;
  readonly deliver: () => void;
}

/** What a waiting segment costs besides its data, so that the limit also holds for many small ones. */
const segmentBytes = 256;

export class FaultyDirection {
  readonly #random = new Random(randomInt(2 ** 32));
  readonly #onRoom: () => void;
  #waiting: Segment[] = [];
  #waitingBytes = 0;
  #fault: PacketFault;
  #timer: NodeJS.Timeout | undefined;
  #refuse: (() => void) | undefined;

  /** `onRoom` is called when segments have left. */
  constructor(fault: PacketFault, onRoom: () => void) {
    this.#fault = fault;
    this.#onRoom = onRoom;
  }

  /** True if the sender has to wait. */
  get isFull(): boolean {
    return this.#waitingBytes >= waitingBytesMax;
  }

  /** Loses the segments that wait. */
  clear(): void {
    this.#waiting = [];
    this.#waitingBytes = 0;
  }

  /** From now on, calls `refuse` for each segment that arrives, instead of delivering it. */
  refuseWith(refuse: () => void): void {
    this.#refuse = refuse;
  }

  /** Replaces the fault. Segments that are on their way keep their delay. */
  set(fault: PacketFault): void {
    this.#fault = fault;
    this.#deliver();
  }

  send(dataBytes: number, deliver: () => void): void {
    const fault = this.#fault.drop === 1 ? { ...this.#fault, drop: 0 } : this.#fault;
    const bytes = dataBytes + segmentBytes;
    this.#waitingBytes += bytes;
    this.#waiting.push({ dueMs: performance.now() + segmentDelayMs(fault, this.#random), bytes, deliver });
    if (this.#waiting.length === 1) this.#deliver();
  }

  #deliver(): void {
    clearTimeout(this.#timer);
    if (this.#fault.drop === 1) return;
    const nowMs = performance.now();
    const firstLate = this.#waiting.findIndex(({ dueMs }) => dueMs > nowMs);
    const due = this.#waiting.splice(0, firstLate === -1 ? this.#waiting.length : firstLate);
    for (const { bytes, deliver } of due) {
      this.#waitingBytes -= bytes;
      (this.#refuse ?? deliver)();
    }
    const [next] = this.#waiting;
    if (next !== undefined) this.#timer = setTimeout(() => this.#deliver(), Math.ceil(next.dueMs - nowMs)).unref();
    if (due.length > 0) this.#onRoom();
  }
}
