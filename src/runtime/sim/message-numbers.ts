/**
 * Numbers all messages of a simulation, so that the lab can wait for a certain message or inject a fault into it. Equal
 * runs have equal numbers.
 */
import { assert } from '../../base/assert.ts';
import type { MonotonicMs } from '../../base/brand.ts';
import { operation } from '../host/delivery/envelope.ts';
import type { Disturbance } from '../host/faults/link-faults.ts';
import type { HostInspector, Inspector, SentMessage } from '../host/inspector.ts';

export interface SimulatedTime {
  readonly nowMs: MonotonicMs;
}

/** Added to a time that stands in for a message number, so that it comes after all other events at that time. */
const afterMs = 1e-6;

export class MessageNumbers {
  readonly #inspector: Inspector | undefined;
  readonly #time: SimulatedTime;
  readonly #awaited = new Map<number, Set<() => void>>();
  /** What the listeners have done to the current message. */
  #fault: Disturbance | null = null;
  #last = 0;
  /** Is called before the listeners, also if there are none. */
  onSend: () => void = () => {};
  /** Get each message when it is sent. They can change it only with `disturb`. */
  readonly listeners = new Set<(message: SentMessage) => void>();
  /** The messages that opened the current streams, by the subscriber's thread and id, for listeners that come late. */
  readonly subscriptions = new Map<string, SentMessage>();

  constructor(time: SimulatedTime, inspector: Inspector | undefined) {
    this.#time = time;
    this.#inspector = inspector;
  }

  /** The number of messages that were sent so far. */
  get last(): number {
    return this.#last;
  }

  /**
   * When a run is repeated with a change, later messages get other numbers, so a wait for one of them uses its original
   * time instead. Returns the delay until that time, or null if the number still applies.
   */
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

  /** Adds a fault to the message that the listeners are getting. */
  disturb(number: number, fault: Disturbance): void {
    assert(number === this.#last, 'a message is disturbed while it is sent', { number });
    this.#fault = combined(fault, this.#fault);
  }

  /** Returns the inspector for the host of a thread. */
  hostInspector(thread: string): HostInspector {
    const inspector = this.#inspector;
    const sends: HostInspector['sends'] = (peer, from, to, envelope, ofLink) => {
      const message = { number: this.#count(), atMs: this.#time.nowMs, thread, peer, from, to, envelope };
      if (envelope[0] === operation.subscribe) this.subscriptions.set(`${thread} ${envelope[4]}`, message);
      if (envelope[0] === operation.unsubscribe) this.subscriptions.delete(`${thread} ${envelope[1]}`);
      if (envelope[0] === operation.ended) this.subscriptions.delete(`${peer} ${envelope[1]}`);
      this.onSend();
      for (const listener of this.listeners) listener(message);
      const planned = combined(ofLink, this.#fault);
      this.#fault = null;
      return inspector?.sends(message, planned) ?? planned;
    };
    if (inspector === undefined) return { sends };
    return {
      sends,
      arrived: (peer, messages) => inspector.arrived(thread, peer, messages),
      handles: (path, input) => inspector.handles(path, input, this.#time.nowMs),
      performed: (path, effect) => inspector.performed?.(path, effect, this.#time.nowMs),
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

function combined(first: Disturbance, second: Disturbance | null): Disturbance {
  if (second === null || first.copies === 0) return first;
  const copies = second.copies === 1 ? first.copies : second.copies;
  return { copies, delayMs: first.delayMs + second.delayMs, reorder: first.reorder || second.reorder };
}
