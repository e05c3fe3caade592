/** Tells from requests and their replies who holds a lock, a leadership, a key with a lease, or a Lease object. */

import { utf8Text } from '../../../base/bytes.ts';
import type { ApiResponse, ResourceRequest } from '../../../kubernetes/protocol/apiserver.ts';
import type { Operation, Transaction, TransactionResult } from '../../../store/mvcc/transaction.ts';
import type { StoreReply, StoreRequest } from '../../../store/replica/store-request.ts';

interface Holding {
  readonly ttlMs: number;
  expiresMs: number;
  /** The sender that has attached a key to the lease, or has written the Lease object. */
  owner: string | null;
  /** The owner's key is only a place in the queue of a lock. */
  isWaiting: boolean;
}

interface LeaseObject {
  readonly spec?: { readonly holderIdentity?: string; readonly leaseDurationSeconds?: number };
}

export class Holdings {
  /** By the ID of a lease, or the name of a Lease object. */
  readonly #all = new Map<number | string, Holding>();
  /** What each sender has last competed for. */
  readonly #entered = new Map<string, Holding>();

  /** Returns the longest TTL of what a sender holds, or 0. */
  ttlMs(sender: string, nowMs: number): number {
    let longestMs = 0;
    for (const [id, { owner, isWaiting, ttlMs, expiresMs }] of this.#all) {
      // A lease outlasts its TTL if the store has had no leader in between.
      if (nowMs > expiresMs + 2 * ttlMs) this.#all.delete(id);
      else if (owner === sender && !isWaiting && nowMs <= expiresMs) longestMs = Math.max(longestMs, ttlMs);
    }
    return longestMs;
  }

  /** Notes that a sender waits for the deletion of a key, as a contender behind another one does. */
  waits(sender: string): void {
    const entered = this.#entered.get(sender);
    if (entered !== undefined) entered.isWaiting = true;
  }

  storeReplied(sender: string, request: StoreRequest, reply: StoreReply, nowMs: number): void {
    if (reply.type === 'leaseGranted') this.#add(reply.id, null, reply.ttlSeconds, nowMs);
    if (request.type === 'leaseRevoke') this.#all.delete(request.id);
    const renewed = request.type === 'leaseKeepAlive' && reply.type === 'leaseKept' && this.#all.get(request.id);
    if (renewed) renewed.expiresMs = nowMs + renewed.ttlMs;
    const entered = request.type === 'range' && request.queuedAt !== undefined && this.#entered.get(sender);
    // The first in the queue of an election still has to campaign.
    if (entered && reply.type === 'range' && reply.keyValues.length === 1)
      entered.isWaiting = reply.keyValues[0]?.key.startsWith('lock/') !== true;
    if (request.type !== 'transaction' || reply.type !== 'transaction') return;
    const attached = leasesIn(executed(request.transaction, reply));
    for (const id of leasesIn(operationsOf(request.transaction))) {
      const holding = this.#all.get(id);
      if (holding === undefined) continue;
      if (attached.includes(id)) holding.owner = sender;
      holding.isWaiting = isQueued(reply);
      this.#entered.set(sender, holding);
    }
  }

  /** Takes the reply to a write. */
  apiReplied(sender: string, request: ResourceRequest, { status, bytes }: ApiResponse, nowMs: number): void {
    if (request.resource !== 'leases' || status >= 300) return;
    const text = utf8Text(bytes);
    const { spec, metadata } = (text.startsWith('{') ? JSON.parse(text) : {}) as LeaseObject & {
      readonly metadata?: { readonly name?: string };
    };
    const name = `${request.namespace}/${request.name || metadata?.name}`;
    if (!spec?.holderIdentity || request.verb === 'delete') this.#all.delete(name);
    else this.#add(name, sender, spec.leaseDurationSeconds ?? 0, nowMs);
  }

  #add(id: number | string, owner: string | null, ttlSeconds: number, nowMs: number): void {
    const ttlMs = ttlSeconds * 1_000;
    this.#all.set(id, { ttlMs, expiresMs: nowMs + ttlMs, owner, isWaiting: false });
  }
}

/** The reply to a contender ends with the length of the lock's queue, or with its place in that of an election. */
function isQueued({ succeeded, results }: Pick<TransactionResult, 'succeeded' | 'results'>): boolean {
  const last = results.at(-1);
  if (last?.type === 'transaction') return !succeeded && last.results.at(-1)?.type === 'range';
  return last?.type === 'range' && last.range.keyValues.length === 0 && last.range.count > 1;
}

function leasesIn(operations: readonly Operation[]): readonly number[] {
  return operations.flatMap((each) => (each.type === 'put' ? [each.lease] : []));
}

function operationsOf({ success, failure }: Transaction): readonly Operation[] {
  return [...success, ...failure].flatMap((each) =>
    each.type === 'transaction' ? operationsOf(each.transaction) : [each],
  );
}

function executed(
  { success, failure }: Transaction,
  { succeeded, results }: Pick<TransactionResult, 'succeeded' | 'results'>,
): readonly Operation[] {
  return (succeeded ? success : failure).flatMap((each, index) => {
    const result = results[index];
    return each.type === 'transaction' && result?.type === 'transaction' ? executed(each.transaction, result) : [each];
  });
}
