/**
 * This master's copy of the auth store, which has the users and roles of etcd's API. All masters share it through one
 * key in the replicated store.
 */
import type { Effect } from '../../src/runtime/actor/effect.ts';
import {
  type AuthStore,
  authKey,
  decodeAuthStore,
  emptyAuthStore,
  encodeAuthStore,
} from '../../src/store/etcd/auth/auth-store.ts';
import { type EtcdFailure, failures } from '../../src/store/etcd/failure.ts';
import { singleKey } from '../../src/store/mvcc/key-range.ts';
import type { Revision } from '../../src/store/mvcc/key-value.ts';
import { putOperation, rangeQuery } from '../../src/store/mvcc/transaction.ts';
import type { StoreAccess } from './store-access.ts';

/** The timer after which the auth store is read again, if the replica has ended or could not respond. */
export const authStoreTimer = 'book';
const retryMs = 100;

export class SharedAuthStore {
  readonly #store: StoreAccess;
  /** Null until it was read. */
  #authStore: AuthStore | null = null;
  /** The revision of the store in which the auth store was written; 0 if there is none. */
  #writtenAt = 0 as Revision;
  readonly #waiting: ((authStore: AuthStore) => readonly Effect[])[] = [];

  constructor(store: StoreAccess) {
    this.#store = store;
  }

  /** Reads the auth store, and again after each change. */
  follow(): Effect {
    const options = { range: singleKey(authKey), startRevision: 0 as Revision };
    const again: Effect = { type: 'timer', key: authStoreTimer, afterMs: retryMs };
    return this.#store.subscribe('watch', { options, progressMs: 0 }, 1, (id) => ({
      // The replica itself has the change, so it needs no leader to respond.
      item: () => [this.#read(true, () => [{ type: 'credit', id, messages: 1 }], again)],
      ended: () => [again],
    }));
  }

  /** Passes the auth store to `then` as soon as it is known. */
  use(then: (authStore: AuthStore) => readonly Effect[]): readonly Effect[] {
    if (this.#authStore !== null) return then(this.#authStore);
    this.#waiting.push(then);
    return [];
  }

  /** Passes the auth store to `then` with all changes that any master has acknowledged. */
  useLatest(then: (authStore: AuthStore | EtcdFailure) => readonly Effect[]): Effect {
    return this.#read(false, then, null);
  }

  /** Changes the auth store. `then` gets the failure, or null. */
  change(
    edit: (authStore: AuthStore) => AuthStore | EtcdFailure,
    then: (failure: EtcdFailure | null) => readonly Effect[],
  ): Effect {
    return this.useLatest((authStore) => {
      if ('code' in authStore) return then(authStore);
      const edited = edit(authStore);
      if ('code' in edited) return then(edited);
      if (edited === authStore) return then(null);
      const value = encodeAuthStore({ ...edited, revision: authStore.revision + 1 });
      const isUnchanged = {
        type: 'modRevision',
        range: singleKey(authKey),
        operator: '=',
        operand: this.#writtenAt,
      } as const;
      const transaction = { compares: [isUnchanged], success: [putOperation(authKey, value)], failure: [] };
      return [
        this.#store.ask({ type: 'transaction', transaction }, (reply) => {
          if (reply.type !== 'transaction') return then(reply.type === 'failure' ? reply : failures.stopped);
          // Another master has changed the auth store in the meantime, so apply the edit again.
          if (!reply.succeeded) return [this.change(edit, then)];
          return [this.useLatest((written) => then('code' in written ? written : null))];
        }),
      ];
    });
  }

  #read(
    serializable: boolean,
    then: (authStore: AuthStore | EtcdFailure) => readonly Effect[],
    otherwise: Effect | null,
  ): Effect {
    const query = rangeQuery(singleKey(authKey));
    return this.#store.ask({ type: 'range', query, serializable }, (reply) => {
      if (reply.type !== 'range') {
        if (otherwise !== null) return [otherwise];
        return then(reply.type === 'failure' ? reply : failures.stopped);
      }
      const [found] = reply.keyValues;
      const isNew = this.#authStore === null || (found?.modRevision ?? 0) > this.#writtenAt;
      if (isNew) {
        this.#authStore = found === undefined ? emptyAuthStore : decodeAuthStore(found.value);
        this.#writtenAt = found?.modRevision ?? (0 as Revision);
      }
      const authStore = this.#authStore ?? emptyAuthStore;
      return [...this.#waiting.splice(0).flatMap((use) => use(authStore)), ...then(authStore)];
    });
  }
}
