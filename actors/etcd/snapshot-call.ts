/**
 * Serves one `Snapshot` stream of etcd's API. It sends the whole state as an etcd database file, followed by its hash.
 */

import { concatBytes } from '../../src/base/bytes.ts';
import { createSha256 } from '../../src/base/sha256.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import { needsOfMethod } from '../../src/store/etcd/auth/permission.ts';
import { isMessage } from '../../src/store/etcd/codec.ts';
import { failures } from '../../src/store/etcd/failure.ts';
import { snapshotResponse } from '../../src/store/etcd/maintenance-messages.ts';
import { snapshotFile } from '../../src/store/etcd/snapshot-file.ts';
import { type Backup, type BackupSteps, readBackup } from '../../src/store/replica/backup.ts';
import type { StoreRequest } from '../../src/store/replica/store-request.ts';
import { finish, grpc } from './grpc-effects.ts';
import type { StoreAccess } from './store-access.ts';
import type { StreamCall, StreamCheck } from './stream-call.ts';

export const snapshotMethod = '/etcdserverpb.Maintenance/Snapshot';

/** The size of a message in bytes. It consists of several pages. */
const blobBytes = 64 * 1024;

export class SnapshotCall implements StreamCall {
  readonly #call: number;
  readonly #store: StoreAccess;
  readonly #check: StreamCheck;
  readonly #digest = createSha256();
  /** The data that is still to be sent. The hash comes last. */
  #blobs: Iterator<Uint8Array> | null = null;
  #leftBytes = 0;
  #isClosed = false;
  #hasRequest = false;

  constructor(call: number, store: StoreAccess, check: StreamCheck) {
    this.#call = call;
    this.#store = store;
    this.#check = check;
  }

  received(bytes: Uint8Array): readonly Effect[] {
    if (this.#hasRequest) return [];
    this.#hasRequest = true;
    if (!isMessage(bytes)) return [finish(this.#call, failures.malformed)];
    return this.#check(needsOfMethod(snapshotMethod), (refusal) => {
      if (refusal !== null) return [finish(this.#call, refusal)];
      // The call holds a copy of the whole state until its end.
      return this.#store.budget.reserve(this.#call, Number.POSITIVE_INFINITY, () => {
        const steps = readBackup(this.#store.leader === null);
        return this.#read(steps, steps.next());
      });
    });
  }

  written(): readonly Effect[] {
    this.#store.budget.progressed(this.#call);
    const next = this.#blobs?.next();
    if (next === undefined || next.done === true) return [grpc({ type: 'end', call: this.#call })];
    this.#leftBytes -= next.value.length;
    const bytes = snapshotResponse.encode({ remainingBytes: Math.max(0, this.#leftBytes), blob: next.value });
    return [grpc({ type: 'write', call: this.#call, bytes })];
  }

  /** The client sends one request and then only reads. */
  finished(): readonly Effect[] {
    return this.#hasRequest ? [] : [finish(this.#call, failures.noRequest)];
  }

  closed(): readonly Effect[] {
    this.#isClosed = true;
    return [];
  }

  #read(steps: BackupSteps, { done, value }: IteratorResult<StoreRequest, Backup>): readonly Effect[] {
    if (done === true) return this.#begin(value);
    return [
      this.#store.ask(value, (reply) => {
        if (this.#isClosed) return [];
        return reply.type === 'failure' ? [finish(this.#call, reply)] : this.#read(steps, steps.next(reply));
      }),
    ];
  }

  #begin(backup: Backup): readonly Effect[] {
    const pages = snapshotFile({ ...backup, clusterId: this.#store.cluster });
    this.#leftBytes = pages.reduce((bytes, page) => bytes + page.length, 0);
    this.#blobs = this.#blobsOf(pages);
    return [...this.#store.budget.sending(this.#call, this.#leftBytes), ...this.written()];
  }

  *#blobsOf(pages: readonly Uint8Array[]): Generator<Uint8Array> {
    let waiting: Uint8Array[] = [];
    let bytes = 0;
    for (const [index, page] of pages.entries()) {
      waiting.push(page);
      bytes += page.length;
      if (bytes < blobBytes && index < pages.length - 1) continue;
      const blob = concatBytes(waiting);
      this.#digest.update(blob);
      yield blob;
      waiting = [];
      bytes = 0;
    }
    yield this.#digest.digest();
  }
}
