/**
 * Finds renewals of leases that a former leader has acknowledged. After it receives a renewal, a leader must ask a
 * majority, and that majority already has another leader. A wrong response rarely harms a lease, because a new leader
 * gives each lease its full time. So the responses themselves are checked.
 */

import type { Effect } from '../../../../src/runtime/actor/effect.ts';
import type { Input } from '../../../../src/runtime/actor/input.ts';
import type { StoreProtocol } from '../../../../src/store/protocol/store.ts';
import type { PeerMessage } from '../../../../src/store/replica/peer-message.ts';
import type { StoreReply, StoreStatus } from '../../../../src/store/replica/store-request.ts';

export class KeepAlives {
  /** When the leader of the newest term was seen first. */
  #newest = { term: 0, sinceMs: 0 };
  /** When each replica took the requests that it has not answered. */
  readonly #asked = new Map<object, Map<string, number>>();

  noteLeader(term: number, nowMs: number): void {
    if (term > this.#newest.term) this.#newest = { term, sinceMs: nowMs };
  }

  /** Takes an input of a replica; `incarnation`: the same object for all of one incarnation. */
  take(incarnation: object, input: Input<StoreProtocol>, nowMs: number): void {
    const asked = this.#asked.get(incarnation) ?? new Map<string, number>();
    this.#asked.set(incarnation, asked);
    if (input.type === 'ask' && input.body.request.type === 'leaseKeepAlive') {
      asked.set(`request ${input.request}`, nowMs);
    } else if (input.type === 'tell' && input.body.message.type === 'leaderAsk') {
      const { from, id } = input.body.message;
      asked.set(`${from} ${id}`, nowMs);
    }
  }

  /** Returns what is wrong with the replies of a replica in this state. */
  check(incarnation: object, { id, role, term }: StoreStatus, effects: readonly Effect[]): string[] {
    const { term: newestTerm, sinceMs } = this.#newest;
    if (role !== 'leader' || term >= newestTerm) return [];
    return effects
      .flatMap((effect) => keptBy(effect) ?? [])
      .filter((request) => (this.#asked.get(incarnation)?.get(request) ?? 0) > sinceMs)
      .map(() => `replica ${id} keeps a lease as the leader of term ${term}, although term ${newestTerm} has another`);
  }
}

/** Returns which request an effect answers with a kept lease. */
function keptBy(effect: Effect): string | null {
  if (effect.type === 'reply') {
    return (effect.body as StoreReply).type === 'leaseKept' ? `request ${effect.request}` : null;
  }
  if (effect.type !== 'send') return null;
  const { message } = effect.body as unknown as { readonly message: PeerMessage };
  return message.type === 'leaderAnswer' && message.reply.type === 'leaseKept' ? `${message.to} ${message.id}` : null;
}
