/**
 * Sends the messages of one end of a stream or an ask as TCP would: if a fault drops one, it is sent again until it
 * gets through, and later ones wait behind it. Their number is bounded by the credit of the stream.
 */
import { retransmissionMs } from '../../actor/limits.ts';
import type { Kernel } from '../kernel.ts';
import { throughCodec } from './codec.ts';
import { type Envelope, operation } from './envelope.ts';
import type { Offer } from './outbound-link.ts';

export class Retransmission {
  readonly #kernel: Kernel;
  readonly #ends: readonly [peer: string, from: string, to: string];
  /** Identifies the link, because the ids in the messages would refer to other streams on a later link. */
  readonly #link: object | undefined;
  readonly #isAwaited: () => boolean;
  #unsent: Envelope[] = [];

  constructor(kernel: Kernel, peer: string, from: string, to: string, isAwaited = (): boolean => true) {
    this.#isAwaited = isAwaited;
    this.#kernel = kernel;
    this.#ends = [peer, from, to];
    this.#link = kernel.transport.inbound(peer);
  }

  send(envelope: Envelope): Offer {
    if (this.#unsent.length === 0) {
      const offer = this.#kernel.send(...this.#ends, envelope, 'queue');
      if (offer !== 'lost') return offer;
      this.#sendLater();
    }
    // The other end has never heard of the stream, so a long partition leaves nothing behind.
    if (envelope[0] === operation.unsubscribe && this.#unsent[0]?.[0] === operation.subscribe) this.#unsent = [];
    // A copy, because the sender may use its buffers again.
    else this.#unsent.push(throughCodec(envelope));
    return 'taken';
  }

  #sendLater(): void {
    this.#kernel.after(retransmissionMs, () => this.#sendAgain());
  }

  #sendAgain(): void {
    const [peer, from, to] = this.#ends;
    const { transport } = this.#kernel;
    const unsent = transport.inbound(peer) === this.#link && this.#isAwaited() ? this.#unsent : [];
    if (unsent.length > 0 && transport.isCut(from, to)) return this.#sendLater();
    this.#unsent = [];
    for (const envelope of unsent) this.send(envelope);
  }
}
