/**
 * Maintains the Endpoints and the EndpointSlice of the Service `kubernetes`. Each API server adds its own address, and
 * removes those of API servers whose identity Lease has not been renewed for 15 s. Models kubernetes
 * pkg/controlplane/reconcilers/lease.go. That reconciler renews separate etcd keys, but the identity Leases are renewed
 * just as often, so reusing them saves writes in an idle cluster.
 */

import { equalJson, type Json } from '../../../kubernetes/api/json/json.ts';
import type { AnyObject } from '../../../kubernetes/api/object-meta.ts';
import { leases } from '../../../kubernetes/client/lease-write.ts';
import { ownEndpoints } from '../../../kubernetes/kinds/endpoints/own-endpoints.ts';
import {
  addressOfMaster,
  apiServerService,
  endpointHost,
  isAddressOfMaster,
} from '../../../kubernetes/kinds/endpoints/server-addresses.ts';
import type { Endpoints } from '../../../kubernetes/kinds/endpoints/types.ts';
import type { EndpointSlice } from '../../../kubernetes/kinds/endpointslice/types.ts';
import type { BalancerAddress, BalancerRef } from '../../../kubernetes/protocol/balancer.ts';
import type { GatewayAddress } from '../../../kubernetes/protocol/gateway.ts';
import { memberOf } from '../../../runtime/actor/address.ts';
import { ask, type Flow, sleep } from '../../../runtime/actor/flow.ts';
import type { CacheEvent } from '../objects/cache/watch-cache.ts';
import { changeIfPresent } from '../objects/changes/change.ts';
import { ensure } from '../objects/storage/ensure.ts';
import type { StoredResource } from '../objects/storage/stored-resource.ts';
import type { RequestEnvironment } from '../requests/environment.ts';
import { hostnameOf } from './identity-lease.ts';

const leaseMs = 15_000;
const balancerTimeoutMs = 5_000;
const balancerRetryMs = 500;
const refreshTimeoutMs = 1_000;

const holders = [
  {
    group: '',
    resource: 'endpoints',
    form: 'endpoints',
    fields: ['subsets'],
    addressesOf: (object: object): readonly string[] =>
      ((object as Endpoints).subsets ?? []).flatMap(({ addresses = [] }) => addresses.map(({ ip }) => ip)),
  },
  {
    group: 'discovery.k8s.io',
    resource: 'endpointslices',
    form: 'slice',
    fields: ['endpoints', 'ports'],
    addressesOf: (object: object): readonly string[] =>
      ((object as EndpointSlice).endpoints ?? []).flatMap(({ addresses }) => addresses),
  },
] as const;

type Holder = (typeof holders)[number];

/**
 * Where the API is served. `hosts` maps each master to its own address. It is absent if the cluster has no balancer; no
 * socket is bound then, so each master can be given an address of its own.
 */
type Endpoint = GatewayAddress & Partial<Pick<BalancerAddress, 'hosts'>>;

export class EndpointReconciler {
  readonly #environment: RequestEnvironment;
  readonly #leases: StoredResource;
  /** When each address last had its lease renewed. The time is our own, because clocks can differ. */
  readonly #renewedAtMs = new Map<string, number>();
  /**
   * Since when this API server has renewed its own Lease without interruption. Other Leases only age from this time on,
   * because the outage that interrupted our renewals may have interrupted theirs, too.
   */
  #judgesSinceMs = Infinity;
  #ownRenewalMs = -Infinity;
  /** Null until it is known where the cluster listens. */
  #endpoint: Endpoint | null = null;

  constructor(environment: RequestEnvironment) {
    this.#environment = environment;
    this.#leases = environment.catalog.mustServe(leases).stored;
  }

  observe(changes: readonly CacheEvent[]): void {
    for (const { entry } of changes) {
      const hostname = entry?.stored === this.#leases && entry.namespace === 'kube-system' && hostnameOf(entry.object);
      if (hostname) this.#renewedAtMs.set(addressOfMaster(hostname), this.#environment.stamp.monotonicMs);
    }
  }

  /** Adds the own address when the balancer has reported its port, which may change when a cluster is restarted. */
  *start(): Flow<void> {
    const { address, balancer, flags } = this.#environment.settings;
    if (flags?.omitsEndpoints === true) return;
    const [host = '', port = ''] = address.split(':');
    this.#endpoint = balancer === undefined ? { host, port: Number(port) } : yield* this.#waitFor(balancer);
    this.#ownRenewalMs = this.#environment.stamp.monotonicMs;
    this.#judgesSinceMs = this.#ownRenewalMs;
    yield* this.reconcile();
  }

  /** Must be called after each renewal of the own lease. */
  *renewed(): Flow<void> {
    const nowMs = this.#environment.stamp.monotonicMs;
    if (nowMs - this.#ownRenewalMs > leaseMs) this.#judgesSinceMs = nowMs;
    this.#ownRenewalMs = nowMs;
    const { balancer } = this.#environment.settings;
    // A new master, or a restart of the balancer, can change whether masters have their own addresses.
    if (balancer !== undefined && this.#endpoint !== null)
      this.#endpoint = (yield* this.#ask(balancer, refreshTimeoutMs)) ?? this.#endpoint;
    yield* this.reconcile();
  }

  /** Writes what has changed. An API server that is shutting down removes its own address. */
  *reconcile(): Flow<void> {
    if (this.#endpoint === null) return;
    const environment = this.#environment;
    const endpoint = this.#endpoint;
    const { host, port } = endpoint;
    const formOf = ({ form }: Holder, addresses: readonly string[]): object =>
      ownEndpoints(apiServerService, this.#wanted(endpoint, addresses), [{ name: 'https', port, protocol: 'TCP' }])[
        form
      ];
    // With the addresses of all masters in the first version, a new cluster needs one write.
    const originals = holders.map((holder) => ({ ...holder, object: formOf(holder, [host]) }));
    yield* ensure(environment, originals);
    for (const holder of holders) {
      const served = environment.catalog.mustServe({ group: holder.group, version: 'v1', resource: holder.resource });
      const updated = (object: object): AnyObject | null =>
        withFields(object, formOf(holder, holder.addressesOf(object)), holder.fields);
      const cached = environment.cache.get(served.stored, apiServerService.namespace, apiServerService.name);
      if (cached === undefined || updated(cached.object) === null) continue;
      yield* changeIfPresent(environment, { served, ...apiServerService, fence: null, isDryRun: false }, (current) => {
        const object = updated(current.decode());
        return object === null ? { type: 'keep' } : { type: 'write', object };
      });
    }
  }

  /** Returns the addresses that the endpoints should have, given those that they list now. */
  #wanted(endpoint: Endpoint, listed: readonly string[]): readonly string[] {
    const { settings, isShuttingDown, stamp, peers } = this.#environment;
    const { flags, hostname = '' } = settings;
    const { host, hosts } = endpoint;
    const hostOf = (master: string): string | undefined =>
      hosts === undefined && peers.length > 0 && host === endpointHost ? addressOfMaster(master) : hosts?.[master];
    const own = hostOf(hostname) ?? host;
    // All API servers share one address, so it is the only endpoint.
    if (flags?.advertiseAddress !== undefined || own === host) return [flags?.advertiseAddress ?? host];
    const isAlive = (address: string): boolean =>
      stamp.monotonicMs - Math.max(this.#renewedAtMs.get(address) ?? -Infinity, this.#judgesSinceMs) < leaseMs;
    // If the shared address is still listed, it stood for all masters, so each of them gets its own entry now.
    const known = listed.includes(host) ? peers.flatMap((path) => hostOf(memberOf(path)) ?? []) : listed;
    const others = known.filter((address) => address !== own && isAddressOfMaster(address) && isAlive(address));
    return (isShuttingDown ? others : [own, ...others]).sort();
  }

  *#waitFor(balancer: BalancerRef): Flow<Endpoint> {
    for (;;) {
      const endpoint = yield* this.#ask(balancer, balancerTimeoutMs);
      if (endpoint !== null) return endpoint;
      yield* sleep(balancerRetryMs);
    }
  }

  /** Returns null if the balancer does not reply, or does not know this master. */
  *#ask(balancer: BalancerRef, timeoutMs: number): Flow<Endpoint | null> {
    const { hostname } = this.#environment.settings;
    const outcome = yield* ask(balancer, 'address', null, timeoutMs);
    if (outcome.type !== 'reply' || 'failure' in outcome.reply) return null;
    return hostname === undefined || hostname in outcome.reply.hosts ? outcome.reply : null;
  }
}

/** Returns `object` with some fields of `wanted`, or null if it has them already. */
function withFields(object: object, wanted: object, fields: readonly string[]): AnyObject | null {
  const valueIn = (holder: object, field: string): Json => (holder as Record<string, Json>)[field] ?? null;
  if (fields.every((field) => equalJson(valueIn(object, field), valueIn(wanted, field)))) return null;
  const others = Object.entries(object).filter(([field]) => !fields.includes(field));
  const changed = Object.entries(wanted).filter(([field]) => fields.includes(field));
  const { metadata } = object as AnyObject;
  const generation = metadata.generation === undefined ? {} : { generation: metadata.generation + 1 };
  return { ...Object.fromEntries([...others, ...changed]), metadata: { ...metadata, ...generation } } as AnyObject;
}
