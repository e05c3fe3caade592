/**
 * Runs in the worker thread of a container. It holds and delays the thread's DNS queries according to the network
 * faults that were injected for its pod, and fails those that its NetworkPolicies deny. Node.js sends these queries
 * from native code, which bypasses the patched sockets, so they have to wait before they are handed to Node.js.
 */

import type { ResolverOptions } from 'node:dns';
import { nameServerEnd } from '../../../kubernetes/ports/pod-faults.ts';
import { requireInternals } from '../../../platform/nodejs/internals.ts';
import { replace } from '../../../platform/nodejs/patch.ts';
import type { ContainerFaults } from '../container/container-faults.ts';
import type { ServiceRoutes } from '../container/service-routes.ts';

interface Query {
  oncomplete(error: string): void;
}

/** The native part of a Resolver. It has a function such as `queryA` for each type of record. */
type Channel = Record<string, (this: Channel, query: Query, name: string) => number>;

export class FaultyQueries {
  readonly #faults: ContainerFaults;
  readonly #routes: ServiceRoutes;
  readonly #defaultTimeoutMs: () => number;
  /** The time after which all tries of a query have failed, by resolver. */
  readonly #timeoutsMs = new WeakMap<Channel, number>();
  /** The functions that fail the waiting queries of each resolver. */
  readonly #waiting = new WeakMap<Channel, Set<(error: string) => void>>();
  #isInstalled = false;

  constructor(faults: ContainerFaults, routes: ServiceRoutes, defaultTimeoutMs: () => number) {
    this.#faults = faults;
    this.#routes = routes;
    this.#defaultTimeoutMs = defaultTimeoutMs;
  }

  /** Takes a new resolver with its options. From the first call on, the faults apply to all resolvers. */
  add(resolver: object, { timeout = -1, tries = 4 }: ResolverOptions = {}): void {
    const { _handle: channel } = resolver as { readonly _handle: Channel };
    if (timeout >= 0) this.#timeoutsMs.set(channel, timeout * tries);
    if (this.#isInstalled) return;
    this.#isInstalled = true;
    this.#install(requireInternals('DNS channels') as Channel);
  }

  #install(prototype: Channel): void {
    const hold = this.#hold.bind(this);
    const waiting = this.#waiting;
    for (const [name, own] of Object.entries(prototype)) {
      if (!/^(query|getHostByAddr$|cancel$)/.test(name)) continue;
      replace(prototype, name, function (query, asked): number {
        if (name !== 'cancel') return hold(this, query, () => own.call(this, query, asked));
        for (const fail of waiting.get(this) ?? []) fail('ECANCELLED');
        return own.call(this, query, asked);
      });
    }
  }

  /** Returns the result of `send` if it is called at once, and otherwise 0. */
  #hold(channel: Channel, query: Query, send: () => number): number {
    const waiting = this.#waiting.get(channel) ?? new Set();
    this.#waiting.set(channel, waiting);
    let isHeld = false;
    let result = 0;
    let cancel = (): void => {};
    const fail = (error: string): void => {
      cancel();
      waiting.delete(fail);
      setImmediate(() => query.oncomplete(error));
    };
    const go = (isThrough: boolean): void => {
      if (!isThrough) return fail('ETIMEOUT');
      waiting.delete(fail);
      result = send();
      return isHeld && result !== 0 ? fail('EBADNAME') : undefined;
    };
    waiting.add(fail);
    const timeoutMs = this.#timeoutsMs.get(channel) ?? this.#defaultTimeoutMs();
    this.#routes.mayLookUp((isPermitted) => {
      if (!waiting.has(fail)) return;
      if (isPermitted) cancel = this.#faults.roundTrip({ linkOf: (links) => links.to(nameServerEnd), timeoutMs, go });
      else fail('ETIMEOUT');
    });
    isHeld = true;
    return result;
  }
}
