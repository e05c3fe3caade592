/**
 * Sends the messages of one end of a stream or an ask as TCP would: if a fault drops one, it is sent again until it
 * gets through, and later ones wait behind it. Their number is bounded by the credit of the stream.
 */
import { retransmissionMs } from '../actor/limits.ts';
import type { Envelope } from './envelope.ts';
import type { Kernel } from './kernel.ts';
import type { Offer } from './outbound-link.ts';

export class Retransmission {
  readonly #kernel: Kernel;
  readonly #ends: readonly [peer: string, from: string, to: string];
  /** Identifies the link. The numbers in the messages mean other streams on the next one. */
  readonly #link: object | undefined;
  readonly #isAwaited: () => boolean;
  #unsent: Envelope[] = [];

  constructor(kernel: Kernel, peer: string, from: string, to: string, isAwaited = (): boolean => true) {
    this.#isAwaited = isAwaited;
    this.#kernel = kernel;
    this.#ends = [peer, from, to];
    this.#link = kernel.transport.inbound(peer);
  }

  /** The envelope must not change afterwards. */
  send(envelope: Envelope): Offer {
    if (this.#unsent.length === 0) {
      const offer = this.#kernel.send(...this.#ends, envelope, 'queue');
      if (offer !== 'lost') return offer;
      this.#kernel.after(retransmissionMs, () => this.#sendAgain());
    }
    this.#unsent.push(envelope);
    return 'taken';
  }

  #sendAgain(): void {
    const unsent = this.#unsent;
    this.#unsent = [];
    if (this.#kernel.transport.inbound(this.#ends[0]) !== this.#link || !this.#isAwaited()) return;
    for (const envelope of unsent) this.send(envelope);
  }
}
