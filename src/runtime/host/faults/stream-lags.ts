/** Delays the streams that an actor serves, but not its replies. Each stream has its own lag, and keeps its order. */

import type { Random } from '../../../base/random.ts';
import { type Envelope, operation } from '../delivery/envelope.ts';
import type { StreamLag } from './host-faults.ts';

/** Keeps two items apart, so that rounding cannot change their order. */
const gapMs = 1e-3;

export class StreamLags {
  faults: readonly StreamLag[] = [];
  readonly #random: Random;
  /** `share` places the lag of a stream between the two limits. `lastMs` is when its last item leaves. */
  readonly #streams = new Map<string, { readonly share: number; lastMs: number }>();
  #lastMs = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  /** Returns the delay of a message that would otherwise have `usualMs`, or null if no lag concerns it. */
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
