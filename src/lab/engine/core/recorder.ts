/**
 * The base class for recorders of a simulated run, such as the message log and the coverage recorder. A recorder is an
 * `Inspector`, the hook that the simulator calls for each message. It only observes, and delegates every decision about
 * delivery and delays to the inspector that it wraps.
 */

import { must } from '../../../base/assert.ts';
import type { MonotonicMs } from '../../../base/brand.ts';
import type { InputBody } from '../../../runtime/actor/input.ts';
import type { OwnedEnvelope } from '../../../runtime/host/delivery/codec.ts';
import { operation } from '../../../runtime/host/delivery/envelope.ts';
import type { Disturbance } from '../../../runtime/host/faults/link-faults.ts';
import type { Inspector, SentMessage } from '../../../runtime/host/inspector.ts';

/** Returns the name of the client that has sent a request, if it has one. */
type SenderOf = (request: object) => string | undefined;

export class Recorder implements Inspector {
  #next: Inspector | undefined;
  #senderOf: SenderOf | null = null;

  /** Sets the inspector to delegate to. Must be called before the run. */
  around(next: Inspector): this {
    this.#next = next;
    return this;
  }

  /** Must be called when the cluster has started. */
  open(senderOf: SenderOf): void {
    this.#senderOf = senderOf;
  }

  sends(message: SentMessage, planned: Disturbance): Disturbance {
    return this.#inspector.sends(message, planned);
  }

  arrived(_thread: string, _peer: string, _messages: readonly OwnedEnvelope[]): void {}

  handles(_path: string, _input: InputBody, _nowMs: MonotonicMs): void {}

  momentOf(number: number): number | null {
    return this.#inspector.momentOf(number);
  }

  latencyMs(from: string, to: string, nowMs: MonotonicMs, drawnMs: number): number {
    return this.#inspector.latencyMs(from, to, nowMs, drawnMs);
  }

  turnDelayMs(thread: string, nowMs: MonotonicMs, drawnMs: number): number {
    return this.#inspector.turnDelayMs(thread, nowMs, drawnMs);
  }

  protected get isOpen(): boolean {
    return this.#senderOf !== null;
  }

  /** Returns the client that sends a request or opens a watch, or undefined. All clients share one actor. */
  protected clientOf({ envelope }: SentMessage): string | undefined {
    if (envelope[0] !== operation.ask && envelope[0] !== operation.subscribe) return undefined;
    return this.#senderOf?.(envelope[6].request as object) ?? this.#senderOf?.(envelope[6]);
  }

  get #inspector(): Inspector {
    return must(this.#next, 'a recorder has an inspector behind it');
  }
}
