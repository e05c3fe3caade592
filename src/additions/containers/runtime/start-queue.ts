/**
 * Limits how many real containers of a node start at the same time; the others wait in order for a free slot. A start
 * keeps a processor busy, and many at once would starve the control plane, which would then lose its leases.
 */
import { assert } from '../../../base/assert.ts';

/** How long a start can occupy its slot, so that a program that hangs at its start does not block the others. */
const slotMs = 10_000;

export class StartQueue {
  readonly #atOnceMax: number;
  /** The starts that occupy a slot, with their time. */
  readonly #starting = new Map<number, number>();
  /** The requests to start each waiting container. */
  readonly #waiting = new Map<string, number[]>();

  constructor(atOnceMax: number) {
    assert(atOnceMax >= 1, 'one container can start', { atOnceMax });
    this.#atOnceMax = atOnceMax;
  }

  /** Returns whether a container may start now. Otherwise, `take` returns the request when a slot is free. */
  mayStart(containerId: string, request: number, nowMs: number): boolean {
    this.#forgetHanging(nowMs);
    if (this.#starting.size < this.#atOnceMax && this.#waiting.size === 0) return true;
    this.#waiting.set(containerId, [...(this.#waiting.get(containerId) ?? []), request]);
    return false;
  }

  /** Notes that a program starts. */
  begin(program: number, nowMs: number): void {
    this.#starting.set(program, nowMs);
  }

  /** Notes that a program runs, or could not start. */
  end(program: number): void {
    this.#starting.delete(program);
  }

  /** Returns the container that may start next and its requests, or null. */
  take(nowMs: number): { readonly containerId: string; readonly requests: readonly number[] } | null {
    this.#forgetHanging(nowMs);
    const [next] = this.#waiting;
    if (next === undefined || this.#starting.size >= this.#atOnceMax) return null;
    const [containerId, requests] = next;
    this.#waiting.delete(containerId);
    return { containerId, requests };
  }

  /** Returns when the next slot becomes free at the latest, or null if nothing waits. */
  nextAtMs(): number | null {
    if (this.#waiting.size === 0 || this.#starting.size === 0) return null;
    return Math.min(...this.#starting.values()) + slotMs;
  }

  #forgetHanging(nowMs: number): void {
    for (const [program, sinceMs] of this.#starting) if (nowMs - sinceMs >= slotMs) this.#starting.delete(program);
  }
}
