/**
 * Carries out the fault in which the streams that an actor serves, such as the watches of an API server, lag behind
 * while its replies stay on time. `Transport` asks this class for the delay of each outgoing message. Each stream draws
 * its own lag between the fault's two limits, and its items keep their order.
 */

import type { Random } from '../../../base/random.ts';
import { type Envelope, operation } from '../delivery/envelope.ts';
import type { StreamLag } from './host-faults.ts';

/** Keeps two items apart, so that rounding cannot change their order. */
const gapMs = 1e-3;

export class StreamLags {
  faults: readonly StreamLag[] = [];
  readonly #random: Random;
  /**
   * By peer thread and subscription id. `share`, from 0 to 1, places the lag of a stream between the two limits.
   * `lastMs` is when its last item leaves.
   */
  readonly #streams = new Map<string, { readonly share: number; lastMs: number }>();
  #lastMs = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  /**
   * Returns the total delay of a message whose delay would otherwise be `usualMs`, or null if it is not part of a
   * lagging stream.
   */
  delayMs(from: string, peer: string, envelope: Envelope, nowMs: number, usualMs: number): number | null {
    if (this.faults.length === 0 && nowMs > this.#lastMs) {
      if (this.#streams.size > 0) this.#streams.clear();
      return null;
    }
    if (envelope[0] !== operation.item && envelope[0] !== operation.ended) return null;
    const fault = this.faults.findLast(({ of }) => of === from);
    const key = `${peer} ${envelope[1]}`;
    const known = this.#streams.get(key);
    if (fault === undefined && (known === undefined || known.lastMs < nowMs)) return null;
    const stream = known ?? { share: this.#random.fraction(), lastMs: 0 };
    this.#streams.set(key, stream);
    const lagMs = fault === undefined ? 0 : fault.minMs + stream.share * (fault.maxMs - fault.minMs);
    stream.lastMs = Math.max(nowMs + usualMs + lagMs, stream.lastMs) + gapMs;
    this.#lastMs = Math.max(this.#lastMs, stream.lastMs);
    return stream.lastMs - nowMs;
  }
}
