/**
 * Compares the changes that the store commits with what clients have requested and what replies they got, for
 * `ModelCheck` in a simulated run. A write must be applied at most once, and not at all if it was refused. The keys of
 * a lease must exist for as long as its last renewal guarantees.
 */

import { crc32c } from '../../../base/hash.ts';
import type { Event } from '../../../store/mvcc/event.ts';
import { containsKey, isSingleKey, type KeyRange } from '../../../store/mvcc/key-range.ts';
import type { KeyValue } from '../../../store/mvcc/key-value.ts';
import type { Operation } from '../../../store/mvcc/transaction.ts';
import type { StoreReply, StoreRequest } from '../../../store/replica/store-request.ts';
import type { Skipped } from './claim.ts';

/** The ledger is cleared when it has more entries than this. */
const entriesMax = 100_000;

export class StoreLedger {
  /** The last time at which a clock ran too fast. Leases that were renewed until then can end early. */
  fastClockMs = -Infinity;
  /** For each key and value: the requests that may still write it. */
  readonly #open = new Map<string, number>();
  /** For each lease: the time until which it must last, and when a client asked for that. */
  readonly #promises = new Map<number, { readonly askedMs: number; readonly untilMs: number }>();
  readonly #revoked = new Set<number>();
  /** What clients have asked to delete, or to write with the value that it has. */
  readonly #keys = new Set<string>();
  #ranges: KeyRange[] = [];
  #hasForgotten = false;

  /**
   * Takes a request, and returns a function that checks its reply. That gets null if the request certainly never
   * arrived.
   */
  onRequest(request: StoreRequest, nowMs: number): (reply: StoreReply | null) => string | null {
    if (this.#open.size + this.#promises.size + this.#keys.size > entriesMax) this.#forget();
    if (request.type === 'leaseRevoke') this.#revoked.add(request.id);
    const { success = [], failure = [] } = request.type === 'transaction' ? request.transaction : {};
    const ifHolds = this.#expect(success);
    const ifNot = this.#expect(failure);
    return (reply) => {
      if (reply === null || (reply.type === 'failed' && reply.error.definite))
        return this.#refuse([...ifHolds, ...ifNot]);
      if (reply.type === 'leaseGranted') this.#promise(reply.id, nowMs, reply.ttlSeconds);
      if (reply.type === 'leaseKept' && 'id' in request) this.#promise(request.id, nowMs, reply.ttlSeconds);
      return reply.type === 'transaction' ? this.#refuse(reply.succeeded ? ifNot : ifHolds) : null;
    };
  }

  /** Takes a change when it is committed. Returns what is wrong with it, or null. */
  committed({ type, keyValue, previous }: Event, nowMs: number): string | Skipped | null {
    const { key, modRevision } = keyValue;
    if (type === 'put') {
      const isWanted = this.#take(writeOf(keyValue)) || this.#keys.has(`= ${key}`);
      return isWanted ? null : `writes ${key} at revision ${modRevision} twice, or after it rejected the write`;
    }
    const lease = previous?.lease ?? 0;
    const { askedMs = 0, untilMs = 0 } = this.#promises.get(lease) ?? {};
    const earlyMs = untilMs - nowMs;
    if (this.#keys.has(key) || this.#ranges.some((range) => containsKey(range, key))) return null;
    const isWatched = previous !== null && !this.#hasForgotten && this.#open.has(writeOf(previous));
    if (lease === 0 && isWatched) return `deletes ${key}, which has no lease, although no client requested it`;
    if (earlyMs <= 0 || this.#revoked.has(lease)) return null;
    if (askedMs <= this.fastClockMs) return { skipped: 'a clock ran fast, so a lease could expire early' };
    return `deletes ${key} ${Math.ceil(earlyMs)} ms before its lease expires`;
  }

  /** Returns the writes of some operations. */
  #expect(operations: readonly Operation[]): readonly string[] {
    return operations.flatMap((step) => {
      if (step.type === 'transaction') return this.#expect([...step.transaction.success, ...step.transaction.failure]);
      if (step.type === 'deleteRange' && isSingleKey(step.range)) this.#keys.add(step.range.start);
      else if (step.type === 'deleteRange') this.#ranges.push(step.range);
      if (step.type !== 'put') return [];
      if (step.ignoreValue) this.#keys.add(`= ${step.key}`);
      const write = writeOf(step);
      this.#open.set(write, (this.#open.get(write) ?? 0) + 1);
      return [write];
    });
  }

  #refuse(writes: readonly string[]): string | null {
    const applied = writes.filter((write) => !this.#take(write)).map((write) => write.replace(/ \S+$/, ''));
    return applied.length === 0 ? null : `rejects a write of ${applied.join(', ')} that is in the log`;
  }

  /** Returns false if each request for this write has had its effect or its refusal. An unknown one may be older. */
  #take(write: string): boolean {
    const open = this.#open.get(write);
    if (open) this.#open.set(write, open - 1);
    return open !== 0;
  }

  #promise(lease: number, askedMs: number, ttlSeconds: number): void {
    const untilMs = askedMs + ttlSeconds * 1_000;
    if (untilMs > (this.#promises.get(lease)?.untilMs ?? 0)) this.#promises.set(lease, { askedMs, untilMs });
  }

  #forget(): void {
    for (const entries of [this.#open, this.#promises, this.#revoked, this.#keys]) entries.clear();
    this.#ranges = [];
    this.#hasForgotten = true;
  }
}

function writeOf({ key, value }: Pick<KeyValue, 'key' | 'value'>): string {
  return `${key} ${value.length}:${crc32c(value)}`;
}
