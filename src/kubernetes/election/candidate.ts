/**
 * Sends the requests of a candidate to the store. The candidate campaigns with its own lease, and renews the lease
 * while it leads (renewal.ts). The key in the store decides who leads, and the candidate may have outdated information.
 * So it stops leading by its own clock before the lease can have expired. If it is late, the store refuses its writes,
 * because they carry a fence (see src/store/replica/recipes/election.ts). If a request for a lease gets no reply, the
 * lease may exist. It is left to expire.
 */

import { utf8, utf8Text } from '../../base/bytes.ts';
import { type Flow, sleep } from '../../runtime/actor/flow.ts';
import { singleKey } from '../../store/mvcc/key-range.ts';
import { type KeyValue, type LeaseId, type Revision } from '../../store/mvcc/key-value.ts';
import { rangeQuery } from '../../store/mvcc/transaction.ts';
import { campaign, type Fence, readCampaign } from '../../store/replica/recipes/election.ts';
import { type Granted, LeaseHolder, type LeaseHolderOptions } from './lease-holder.ts';
import { deadLeaseRetryMs, standDownShare } from './limits.ts';

export interface CandidateOptions extends LeaseHolderOptions {
  /** The key that represents the leadership. */
  readonly key: string;
}

export interface Won extends Granted {
  readonly type: 'won';
  readonly fence: Fence;
}

/** `revision`: the revision at which `leader` was read. `createRevision` and `lease` are those of its key. */
export interface Lost {
  readonly type: 'lost';
  readonly leader: string;
  readonly createRevision: Revision;
  readonly lease: LeaseId;
  readonly revision: Revision;
}

export type Campaign = Won | Lost | { readonly type: 'failed' };

export class Candidate extends LeaseHolder {
  readonly #options: CandidateOptions;

  constructor(options: CandidateOptions) {
    super(options);
    this.#options = options;
  }

  /** Takes the leadership if it is vacant. Otherwise returns the current leader. */
  *campaign(): Flow<Campaign> {
    const { key, name, nowMs } = this.#options;
    const granted = yield* this.grant();
    if (granted === null) return { type: 'failed' };
    const { lease, sinceMs, lifetimeMs } = granted;
    this.lease = lease;
    // An attempt without a reply may have succeeded. Only an attempt with the same lease can find this out.
    while (nowMs() < sinceMs + lifetimeMs / 2) {
      const reply = yield* this.send({ type: 'transaction', transaction: campaign(key, utf8(name), lease) });
      if (reply.type === 'transaction') {
        const outcome = readCampaign(key, lease, reply);
        if (outcome.type !== 'held') {
          this.shorten();
          const { value, createRevision, lease: heldLease } = outcome.holder;
          return { type: 'lost', leader: utf8Text(value), createRevision, lease: heldLease, revision: reply.revision };
        }
        const isInTime = nowMs() < sinceMs + lifetimeMs * standDownShare;
        return isInTime ? { type: 'won', fence: outcome.fence, ...granted } : { type: 'failed' };
      }
      if (reply.type === 'failed' && reply.code === 'leaseNotFound') break;
      yield* this.pauseIfAllDown();
    }
    return { type: 'failed' };
  }

  /** Returns whether `leader` still leads, without a write. Returns false if there is no reply. */
  *isLedBy(leader: string): Flow<boolean> {
    const holder = yield* this.#holder();
    return holder !== null && utf8Text(holder.value) === leader;
  }

  /** Returns the key of the current leader. Returns null if there is none or no reply. */
  *#holder(): Flow<KeyValue | null> {
    const query = rangeQuery(singleKey(this.#options.key));
    const reply = yield* this.send({ type: 'range', query, serializable: false });
    return (reply.type === 'range' ? reply.keyValues[0] : null) ?? null;
  }

  /**
   * Revokes a lease, which also ends the leadership with this lease. Returns after the store has answered or the time
   * limit has passed.
   */
  *revoke(lease: LeaseId): Flow<void> {
    yield* this.send({ type: 'leaseRevoke', id: lease });
  }

  /**
   * Revokes the lease of an actor that has ended. Tries other replicas until one has answered, or until the lease has
   * expired.
   */
  *revokeOfDead(lease: LeaseId): Flow<void> {
    const { nowMs, ttlSeconds } = this.#options;
    const endMs = nowMs() + ttlSeconds * 1000;
    while (nowMs() < endMs) {
      const reply = yield* this.send({ type: 'leaseRevoke', id: lease });
      if (reply.type !== 'failed' || reply.code === 'leaseNotFound') return;
      yield* sleep(deadLeaseRetryMs);
    }
  }

  /** Ends the leadership of an actor that has ended, also if it has moved to another lease since it was read. */
  *depose({ lease, createRevision }: Lost): Flow<void> {
    yield* this.revokeOfDead(lease);
    const holder = yield* this.#holder();
    if (holder?.createRevision === createRevision) yield* this.revokeOfDead(holder.lease);
  }
}
