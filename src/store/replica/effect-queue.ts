/**
 * Collects the effects of a store replica, such as disk writes, peer messages and replies. The replica performs no I/O:
 * its components append here, and the actor that hosts it takes the effects in order after each turn.
 */
import type { PeerMessage } from './peer-message.ts';
import type { ReplicaEffect } from './replica-effect.ts';
import { failed } from './reply.ts';
import type { StoreError } from './store-error.ts';
import type { RequestHandle, StoreReply } from './store-request.ts';

export class EffectQueue {
  #effects: ReplicaEffect[] = [];

  add(effect: ReplicaEffect): void {
    this.#effects.push(effect);
  }

  send(message: PeerMessage): void {
    this.add({ type: 'send', message });
  }

  /** Responds to a request. The handle is null for a command that the replica proposed itself, which needs no reply. */
  reply(handle: RequestHandle | null, reply: StoreReply): void {
    if (handle !== null) this.add({ type: 'reply', handle, reply });
  }

  fail(handle: RequestHandle | null, error: StoreError): void {
    this.reply(handle, failed(error));
  }

  /** Removes and returns all effects. */
  takeAll(): ReplicaEffect[] {
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }
}
