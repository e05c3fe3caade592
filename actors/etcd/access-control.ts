/**
 * Authorizes requests to etcd's API by its users and roles, and serves its Auth service. Until authentication is
 * enabled, a client may do everything within its view of the store.
 */
import type { WallMs } from '../../src/base/brand.ts';
import type { PasswordCommand, PasswordEvent } from '../../src/kubernetes/ports/password-port.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import type { GrpcCredentials, GrpcEvent } from '../../src/runtime/ports/grpc-port.ts';
import { type AuthStore, isRoot, userOf } from '../../src/store/etcd/auth/auth-store.ts';
import { type BookChange, bookChanges } from '../../src/store/etcd/auth/changes.ts';
import { authenticateRequest, authenticateResponse } from '../../src/store/etcd/auth/messages.ts';
import { isPermitted, type Need } from '../../src/store/etcd/auth/permission.ts';
import { bookRequests, mayManage } from '../../src/store/etcd/auth/queries.ts';
import { tokenOf, userOfToken } from '../../src/store/etcd/auth/token.ts';
import { tryDecode } from '../../src/store/etcd/codec.ts';
import { type EtcdFailure, failures } from '../../src/store/etcd/failure.ts';
import { headerOf } from '../../src/store/etcd/header.ts';
import { plainResponse } from '../../src/store/etcd/messages.ts';
import type { LeaseId } from '../../src/store/mvcc/key-value.ts';
import { finish } from './grpc-effects.ts';
import { SharedAuthStore } from './shared-auth-store.ts';
import type { StoreAccess } from './store-access.ts';
import type { StoreView } from './store-view.ts';

/** A client at the time of its call: its credentials, and the part of the store that it can see. */
export interface Caller extends GrpcCredentials {
  readonly atMs: WallMs;
  readonly view: StoreView;
}

type CalledEvent = Extract<GrpcEvent, { readonly type: 'called' }>;
type Verdict = (refusal: EtcdFailure | null) => readonly Effect[];
type PasswordRequest =
  | Omit<Extract<PasswordCommand, { readonly type: 'hash' }>, 'id'>
  | Omit<Extract<PasswordCommand, { readonly type: 'verify' }>, 'id'>;

const authenticateMethod = '/etcdserverpb.Auth/Authenticate';
export const authMethods: readonly string[] = [
  authenticateMethod,
  ...Object.keys(bookChanges),
  ...Object.keys(bookRequests),
];

export class AccessControl {
  readonly authStore: SharedAuthStore;
  readonly #store: StoreAccess;
  /** The key that signs auth tokens. All masters have the same one. */
  readonly #secret: string;
  readonly #passwords = new Map<number, (event: PasswordEvent) => readonly Effect[]>();
  #lastPassword = 0;

  constructor(store: StoreAccess, secret: string) {
    this.#store = store;
    this.#secret = secret;
    this.authStore = new SharedAuthStore(store);
  }

  /** Calls `then` with null if the client may do all this, otherwise with the refusal. */
  check(caller: Caller, needs: readonly Need[], then: Verdict): readonly Effect[] {
    return this.authStore.use((authStore) => {
      if (!authStore.isEnabled || needs.length === 0) return then(null);
      return this.#judge(authStore, caller, needs, (refusal) => {
        if (refusal === null) return then(null);
        // Another master may have just given the permission.
        return [
          this.authStore.useLatest((latest) => {
            if ('code' in latest) return then(latest);
            return latest.isEnabled ? this.#judge(latest, caller, needs, then) : then(null);
          }),
        ];
      });
    });
  }

  /** Responds to a call of the service Auth. */
  called({ call, method, bytes }: CalledEvent, caller: Caller): readonly Effect[] {
    if (method === authenticateMethod) return this.#authenticate(call, bytes, caller);
    return [
      this.authStore.useLatest((authStore) => {
        if ('code' in authStore) return [finish(call, authStore)];
        const reader = authStore.isEnabled ? this.#userOf(authStore, caller) : null;
        if (reader !== null && typeof reader !== 'string') return [finish(call, reader)];
        try {
          const query = bookRequests[method];
          if (query !== undefined) return [finish(call, query(bytes, authStore, reader, this.#header()))];
          if (!mayManage(authStore, reader)) return [finish(call, failures.permissionDenied)];
          return this.#change(call, bookChanges[method]?.(bytes));
        } catch {
          return [finish(call, failures.malformed)];
        }
      }),
    ];
  }

  passwordEvent(event: PasswordEvent): readonly Effect[] {
    const onReply = this.#passwords.get(event.id);
    this.#passwords.delete(event.id);
    return onReply?.(event) ?? [];
  }

  #judge(authStore: AuthStore, caller: Caller, needs: readonly Need[], then: Verdict): readonly Effect[] {
    const name = this.#userOf(authStore, caller);
    if (typeof name !== 'string') return then(name);
    const leases = isRoot(userOf(authStore, name))
      ? []
      : needs.flatMap((need) => (need.type === 'lease' ? need.lease : []));
    return this.#withKeys(caller.view, [...new Set(leases)], new Map(), (keys) => {
      const isAllowed = isPermitted(authStore, name, needs, (lease) => keys.get(lease) ?? []);
      return then(isAllowed ? null : failures.permissionDenied);
    });
  }

  /**
   * Reads the keys that are attached to each lease, one lease after the other. A lease that does not exist has none.
   */
  #withKeys(
    view: StoreView,
    [lease, ...others]: readonly LeaseId[],
    found: Map<LeaseId, readonly string[]>,
    then: (keys: ReadonlyMap<LeaseId, readonly string[]>) => readonly Effect[],
  ): readonly Effect[] {
    if (lease === undefined) return then(found);
    return view.ask({ type: 'leaseTimeToLive', id: lease, withKeys: true }, (reply) => {
      if (reply.type === 'leaseTimeToLive') found.set(lease, reply.keys);
      return this.#withKeys(view, others, found, then);
    });
  }

  /** Returns the name of the user, or why there is none. As in etcd, a token counts before a certificate. */
  #userOf(authStore: AuthStore, { token, commonName, atMs }: Caller): string | EtcdFailure {
    if (token !== null) return userOfToken(authStore, token, atMs, this.#secret) ?? failures.invalidToken;
    return commonName ?? failures.userEmpty;
  }

  #authenticate(call: number, bytes: Uint8Array, { atMs }: Caller): readonly Effect[] {
    const request = tryDecode(authenticateRequest, bytes);
    if (request === null) return [finish(call, failures.malformed)];
    const { name, password } = request;
    return [
      this.authStore.useLatest((authStore) => {
        if ('code' in authStore) return [finish(call, authStore)];
        if (!authStore.isEnabled) return [finish(call, failures.authNotEnabled)];
        const hash = userOf(authStore, name)?.password ?? null;
        if (hash === null) return [finish(call, failures.authFailed)];
        const verify = { type: 'verify', password, hash } as const;
        return this.#ask(verify, (event) => {
          const isRight = event.type === 'verified' && event.isRight;
          if (!isRight) return [finish(call, failures.authFailed)];
          const token = tokenOf(authStore, name, atMs, this.#secret);
          return [finish(call, authenticateResponse.encode({ header: this.#header(), token }))];
        });
      }),
    ];
  }

  #change(call: number, change: BookChange | undefined): readonly Effect[] {
    if (change === undefined) return [finish(call, failures.malformed)];
    const { password, apply } = change;
    const carryOut = (hash: string | null): readonly Effect[] => [
      this.authStore.change(
        (authStore) => apply(authStore, hash),
        (failure) => [finish(call, failure ?? plainResponse.encode({ header: this.#header() }))],
      ),
    ];
    if (password === null) return carryOut(null);
    return this.#ask({ type: 'hash', password }, (event) => carryOut(event.type === 'hashed' ? event.hash : null));
  }

  #ask(request: PasswordRequest, onReply: (event: PasswordEvent) => readonly Effect[]): readonly Effect[] {
    this.#lastPassword += 1;
    this.#passwords.set(this.#lastPassword, onReply);
    return [{ type: 'io', port: 'passwords', command: { ...request, id: this.#lastPassword } }];
  }

  #header(): ReturnType<typeof headerOf> {
    return headerOf(this.#store.identity, this.#store.revision);
  }
}
