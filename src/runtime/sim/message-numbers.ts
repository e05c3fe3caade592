/** Numbers all messages of a simulation, and tells when one was sent. Equal runs have equal numbers. */
import type { MonotonicMs } from '../../base/brand.ts';
import type { HostInspector, Inspector } from '../host/inspector.ts';

export interface SimulatedTime {
  readonly nowMs: MonotonicMs;
}

/** A moment comes after everything else that happens at the same time. */
const afterMs = 1e-6;

export class MessageNumbers {
  readonly #inspector: Inspector | undefined;
  readonly #time: SimulatedTime;
  readonly #awaited = new Map<number, Set<() => void>>();
  #last = 0;

  constructor(time: SimulatedTime, inspector: Inspector | undefined) {
    this.#time = time;
    this.#inspector = inspector;
  }

  /** The number of messages that were sent so far. */
  get last(): number {
    return this.#last;
  }

  /** Returns the delay until the time that replaces this message in a changed run, or null. */
  delayInsteadOf(number: number): number | null {
    const atMs = this.#inspector?.momentOf(number) ?? null;
    return atMs === null ? null : atMs - this.#time.nowMs + afterMs;
  }

  /** Calls `run` when the message with this number is sent, unless the returned function is called before. */
  when(number: number, run: () => void): () => void {
    const waiting = this.#awaited.get(number) ?? new Set();
    this.#awaited.set(number, waiting.add(run));
    return () => waiting.delete(run);
  }

  /** Returns the inspector for the host of a thread. */
  hostInspector(thread: string): HostInspector {
    const inspector = this.#inspector;
    if (inspector === undefined) {
      return {
        sends: (_peer, _from, _to, _envelope, planned) => {
          this.#count();
          return planned;
        },
      };
    }
    return {
      sends: (peer, from, to, envelope, planned) => {
        const number = this.#count();
        return inspector.sends({ number, atMs: this.#time.nowMs, thread, peer, from, to, envelope }, planned);
      },
      arrived: (peer, messages) => inspector.arrived(thread, peer, messages),
      handles: (path, input) => inspector.handles(path, input),
    };
  }

  #count(): number {
    this.#last += 1;
    const waiting = this.#awaited.get(this.#last);
    if (waiting !== undefined) {
      this.#awaited.delete(this.#last);
      for (const run of waiting) run();
    }
    return this.#last;
  }
}
