/** A stream that sends the whole state as a database file of etcd, followed by its hash. */
import { concatBytes } from '../../src/base/bytes.ts';
import { Sha256 } from '../../src/base/sha256.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import { withoutBook } from '../../src/store/etcd/auth/auth-store.ts';
import { needsOfMethod } from '../../src/store/etcd/auth/permission.ts';
import { type EtcdFailure, failures } from '../../src/store/etcd/failure.ts';
import { snapshotResponse } from '../../src/store/etcd/maintenance-messages.ts';
import { snapshotFile } from '../../src/store/etcd/snapshot-file.ts';
import type { KeyValue, LeaseId, Revision } from '../../src/store/mvcc/key-value.ts';
import { rangeQuery } from '../../src/store/mvcc/transaction.ts';
import type { StoreReply } from '../../src/store/replica/store-request.ts';
import { finish, grpc } from './grpc-effects.ts';
import type { StoreAccess } from './store-access.ts';
import type { StreamCall, StreamCheck } from './stream-call.ts';

export const snapshotMethod = '/etcdserverpb.Maintenance/Snapshot';

/** Keys of one read. Between two reads, the store can answer other requests. */
const keysPerRead = 500;
/** The size of a message in bytes. It consists of several pages. */
const blobBytes = 64 * 1024;

export class SnapshotCall implements StreamCall {
  readonly #call: number;
  readonly #store: StoreAccess;
  readonly #check: StreamCheck;
  readonly #keyValues: KeyValue[] = [];
  readonly #leases = new Map<LeaseId, number>();
  readonly #digest = new Sha256();
  /** The data that is still to be sent. The hash comes last. */
  #blobs: Iterator<Uint8Array> | null = null;
  #leftBytes = 0;
  #isClosed = false;

  constructor(call: number, store: StoreAccess, check: StreamCheck) {
    this.#call = call;
    this.#store = store;
    this.#check = check;
  }

  received(): readonly Effect[] {
    return this.#check(needsOfMethod(snapshotMethod), (refusal) => {
      if (refusal !== null) return [finish(this.#call, refusal)];
      if (this.#store.leader === null) {
        return [
          this.#ask({ type: 'status' }, (reply) =>
            reply.type === 'status'
              ? this.#readKeys('', reply.status.revision)
              : [finish(this.#call, failures.stopped)],
          ),
        ];
      }
      return [
        this.#ask({ type: 'readRevision' }, (reply) =>
          reply.type === 'revision' ? this.#readKeys('', reply.revision) : [finish(this.#call, failures.stopped)],
        ),
      ];
    });
  }

  written(): readonly Effect[] {
    const next = this.#blobs?.next();
    if (next === undefined || next.done === true) return [grpc({ type: 'end', call: this.#call })];
    this.#leftBytes -= next.value.length;
    const bytes = snapshotResponse.encode({ remainingBytes: Math.max(0, this.#leftBytes), blob: next.value });
    return [grpc({ type: 'write', call: this.#call, bytes })];
  }

  /** Does nothing: the client sends one request and then only reads. */
  finished(): readonly Effect[] {
    return [];
  }

  closed(): readonly Effect[] {
    this.#isClosed = true;
    return [];
  }

  #readKeys(start: string, revision: Revision): readonly Effect[] {
    const query = rangeQuery(withoutBook({ start, end: null }), { revision, limit: keysPerRead });
    return [
      this.#ask({ type: 'range', query, serializable: true }, (reply) => {
        if (reply.type !== 'range') return [finish(this.#call, failures.stopped)];
        for (const keyValue of reply.keyValues) this.#keyValues.push(keyValue);
        const last = reply.keyValues.at(-1);
        if (reply.more && last !== undefined) return this.#readKeys(`${last.key}\0`, revision);
        // Only a leader can tell about leases.
        if (this.#store.leader === null) return this.#begin(revision);
        return [this.#ask({ type: 'leaseList' }, (leases) => this.#readLeases(idsOf(leases), revision))];
      }),
    ];
  }

  #readLeases([id, ...others]: readonly LeaseId[], revision: Revision): readonly Effect[] {
    if (id === undefined) return this.#begin(revision);
    return [
      this.#store.ask({ type: 'leaseTimeToLive', id, withKeys: false }, (reply) => {
        // The lease may have ended in the meantime.
        if (reply.type === 'leaseTimeToLive') this.#leases.set(id, reply.grantedTtlSeconds);
        return this.#isClosed ? [] : this.#readLeases(others, revision);
      }),
    ];
  }

  #begin(revision: Revision): readonly Effect[] {
    const pages = snapshotFile({ revision, keyValues: this.#keyValues, leases: this.#leases });
    this.#leftBytes = pages.reduce((bytes, page) => bytes + page.length, 0);
    this.#blobs = this.#blobsOf(pages);
    return this.written();
  }

  *#blobsOf(pages: readonly Uint8Array[]): Generator<Uint8Array> {
    let waiting: Uint8Array[] = [];
    let bytes = 0;
    for (const [index, page] of pages.entries()) {
      waiting.push(page);
      bytes += page.length;
      if (bytes < blobBytes && index < pages.length - 1) continue;
      const blob = concatBytes(waiting);
      this.#digest.add(blob);
      yield blob;
      waiting = [];
      bytes = 0;
    }
    yield this.#digest.digest();
  }

  #ask(request: Parameters<StoreAccess['ask']>[0], answered: (reply: StoreReply) => readonly Effect[]): Effect {
    return this.#store.ask(request, (reply: StoreReply | EtcdFailure) => {
      if (this.#isClosed) return [];
      return reply.type === 'failure' ? [finish(this.#call, reply)] : answered(reply);
    });
  }
}

function idsOf(reply: StoreReply): readonly LeaseId[] {
  return reply.type === 'leases' ? reply.ids : [];
}
