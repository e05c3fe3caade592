/**
 * Keeps an API server's watch cache up to date: it reads the whole store, then follows a watch on one store replica.
 * Each change goes first to clients' watches, then to the request handlers (flows) that wait for a revision. It also
 * drives the background work that depends on the cache: bootstrap, CRD and APIService status, the identity Lease and
 * the endpoints of the Service `kubernetes`.
 */

import { alignedDelayMs } from '../../../base/aligned-timers.ts';
import type { Effect } from '../../../runtime/actor/effect.ts';
import type { StreamReader } from '../../../runtime/actor/exchanges.ts';
import type { StreamEndReason } from '../../../runtime/actor/failure.ts';
import type { Flow } from '../../../runtime/actor/flow.ts';
import type { FlowEnd, FlowRunner } from '../../../runtime/actor/flow-runner.ts';
import { inSlices } from '../../../runtime/actor/sliced-work.ts';
import type { WatchItem } from '../../../store/protocol/store.ts';
import { readStore, type StoreFeed } from '../objects/cache/store-feed.ts';
import { followRetryMs, requestTimeoutMs, storeLostMs, storeProbeMs, storeRetryMs } from '../objects/limits.ts';
import { bootstrapSignal, permissionsSignal } from '../objects/storage/await-bootstrap.ts';
import { cacheSignal, probeReplicas } from '../objects/storage/store-client.ts';
import type { RequestEnvironment } from '../requests/environment.ts';
import type { WatchHub } from '../requests/watches/watch-hub.ts';
import { AvailabilityController } from './availability-controller.ts';
import { bootstrap, bootstrapPermissions } from './bootstrap/bootstrap.ts';
import { CrdController } from './definitions/crd-controller.ts';
import { EndpointReconciler } from './endpoint-reconciler.ts';
import { IdentityLease } from './identity-lease.ts';

/** The time for a complete read of the store, which may be large. After this time, the read starts again. */
const synchronizeTimeoutMs = 60_000;
const resyncMs = 10 * storeRetryMs;
/** A shutdown waits this long for the write to the endpoints, which needs the store. */
const leaveTimeoutMs = 1_000;
/** The longest first pause and the longest pause of all in the backoff of client-go's reflectors. */
const reflectorPauseMs = { first: 1_600, last: 60_000 };
export const contactTimer = 'contact';

export class Cacher {
  readonly #environment: RequestEnvironment;
  readonly #runner: FlowRunner;
  readonly #feed: StoreFeed;
  readonly #hub: WatchHub;
  readonly #definitions: CrdController;
  readonly #extensions: AvailabilityController;
  readonly #endpoints: EndpointReconciler;
  readonly #identity: IdentityLease | null;
  readonly #reader: StreamReader<WatchItem> = {
    item: (item) => this.#item(item),
    ended: (reason) => this.#ended(reason),
  };
  #isBootstrapping = false;
  /** The store has been read completely, and the watch continues from there. */
  #isRead = false;
  #isProbing = false;
  /** The cache is complete when it has reached this revision. */
  #target = 0;
  /** The cache revision of the last signal to flows. */
  #announced = 0;
  /** The time at which a learner has refused the read of the store. */
  #refusedAtMs = 0;

  constructor(environment: RequestEnvironment, runner: FlowRunner, feed: StoreFeed, hub: WatchHub) {
    this.#environment = environment;
    this.#runner = runner;
    this.#feed = feed;
    this.#hub = hub;
    this.#definitions = new CrdController(environment, runner, hub);
    this.#extensions = new AvailabilityController(environment, runner);
    this.#endpoints = new EndpointReconciler(environment);
    const { hostname } = environment.settings;
    const hasIdentity = hostname !== undefined && environment.features.isEnabled('APIServerIdentity');
    this.#identity = hasIdentity
      ? new IdentityLease(environment, runner, hostname, () => this.#endpoints.renewed())
      : null;
  }

  /** Reads the whole store again. Ends all watches, because the changes in between are unknown. */
  synchronize(): readonly Effect[] {
    const { cache, hasOnlyLearner, stamp } = this.#environment;
    if (hasOnlyLearner) {
      this.#refusedAtMs = stamp.monotonicMs;
      return [];
    }
    cache.unsync();
    this.#isRead = false;
    const ended = this.#hub.endAll();
    const { effects } = this.#runner.start(fillCache(this.#environment), synchronizeTimeoutMs, (end) => {
      if (end.type !== 'returned') return [{ type: 'timer', key: 'resync', afterMs: resyncMs }];
      this.#isRead = true;
      this.#target = end.result;
      return [
        ...this.#feed.follow(this.#reader),
        ...this.#announce(),
        ...this.#definitions.work(),
        ...this.#extensions.work(),
      ];
    });
    return [...ended, ...effects];
  }

  /**
   * Reads the store after the promotion of the only replica. The informers of kube-apiserver double their pauses, so
   * the last of them tries again after about as long as they have been refused.
   */
  promoted(): readonly Effect[] {
    const environment = this.#environment;
    environment.hasOnlyLearner = false;
    const refusedMs = environment.stamp.monotonicMs - this.#refusedAtMs;
    const afterMs = Math.min(reflectorPauseMs.first + refusedMs, reflectorPauseMs.last);
    return [{ type: 'timer', key: 'resync', afterMs }];
  }

  #item(item: WatchItem): readonly Effect[] {
    if (item.type === 'watching') this.#environment.contact.noteWatched();
    const fed = this.#feed.take(item);
    if (fed.type === 'lost') return this.synchronize();
    this.#hub.dispatch(fed.changes);
    const { changes } = fed;
    this.#endpoints.observe(changes);
    return [...this.#definitions.observe(changes), ...this.#extensions.observe(changes), ...this.#announce()];
  }

  /** Does the work that CustomResourceDefinitions need, after their timer has fired. */
  workOnDefinitions(): readonly Effect[] {
    return this.#definitions.work();
  }

  /** Handles a timer; returns null if the timer belongs to another part. */
  timer(key: string): readonly Effect[] | null {
    return this.#identity?.timer(key) ?? this.#extensions.timer(key);
  }

  /** The store's watch has ended. Watches another replica: at once if one is trusted, otherwise after a pause. */
  #ended(reason: StreamEndReason): readonly Effect[] {
    this.#feed.ended();
    const searched = this.#search();
    const { replicas, contact, stamp } = this.#environment;
    if (reason === 'rejected') contact.noteRefused(stamp.monotonicMs);
    const next = replicas.current(stamp.monotonicMs);
    if (replicas.isTrusted(next, stamp.monotonicMs)) return [...searched, ...this.follow()];
    return [...searched, { type: 'timer', key: 'follow', afterMs: followRetryMs }];
  }

  /**
   * Notes that the cache has no watch, and sets a timer after which the store counts as unreachable unless a replica
   * has accepted a new watch.
   */
  #search(): readonly Effect[] {
    const { contact, stamp } = this.#environment;
    if (!contact.noteUnwatched(stamp.monotonicMs)) return [];
    return [{ type: 'timer', key: contactTimer, afterMs: storeLostMs }];
  }

  /** Watches the store if it has been read completely and there is no watch. */
  follow(): readonly Effect[] {
    if (!this.#isRead || this.#feed.isFollowing) return [];
    const { replicas, stamp } = this.#environment;
    if (replicas.isConnected(replicas.current(stamp.monotonicMs), stamp.monotonicMs))
      return this.#feed.follow(this.#reader);
    return [{ type: 'timer', key: 'follow', afterMs: followRetryMs }];
  }

  /** Moves the watch to another replica if that one is now preferred. */
  reconsider(): readonly Effect[] {
    return this.#isRead && this.#feed.isOutdated ? [...this.#search(), ...this.#feed.follow(this.#reader)] : [];
  }

  /**
   * Probes the store's replicas, and sets the timer for the next probe. The timers of all API servers are aligned, so
   * that the store can serve their probes with one round of Raft messages.
   */
  probe(): readonly Effect[] {
    const { roundRobin, stamp } = this.#environment;
    const { monotonicMs } = stamp;
    const next: Effect = {
      type: 'timer',
      key: 'probe',
      afterMs: alignedDelayMs(storeProbeMs, monotonicMs, storeProbeMs),
    };
    const pings = roundRobin === null ? [] : this.#runner.start(roundRobin.ping(), null, () => []).effects;
    if (this.#isProbing) return [next, ...pings];
    this.#isProbing = true;
    const { effects } = this.#runner.start(probeReplicas(this.#environment), requestTimeoutMs, (end) => {
      this.#isProbing = false;
      const isStalled = end.type === 'returned' && this.#isRead && this.#feed.isStalled(end.result);
      return isStalled ? this.#feed.follow(this.#reader) : [];
    });
    return [next, ...pings, ...effects, ...this.reconsider()];
  }

  flush(): readonly Effect[] {
    return [...this.#feed.credit(), ...this.reconsider()];
  }

  #announce(): readonly Effect[] {
    const { cache } = this.#environment;
    if (!this.#isRead || cache.revision < this.#target) return [];
    if (cache.isSynced && cache.revision === this.#announced) return [];
    cache.markSynced();
    this.#announced = cache.revision;
    return [...this.#runner.signal(cacheSignal), ...this.bootstrap()];
  }

  /** Creates the initial objects once the cache is complete for the first time, then the default roles. */
  bootstrap(): readonly Effect[] {
    const environment = this.#environment;
    if (environment.hasPermissions || this.#isBootstrapping) return [];
    this.#isBootstrapping = true;
    const { isBootstrapped } = environment;
    const flow = isBootstrapped
      ? bootstrapPermissions(environment)
      : bootstrap(environment, this.#identity?.original());
    const { effects } = this.#runner.start(flow, requestTimeoutMs, (end) => {
      this.#isBootstrapping = false;
      if (end.type !== 'returned') return retryBootstrap(end);
      if (isBootstrapped) {
        environment.hasPermissions = true;
        return [
          ...this.#runner.signal(permissionsSignal),
          ...this.#definitions.work(),
          ...this.#publishAddress(),
          ...(this.#identity?.start() ?? []),
        ];
      }
      environment.isBootstrapped = true;
      // Requests that wait for the initial objects run before the roles are created.
      return [...this.#runner.signal(bootstrapSignal), { type: 'timer', key: 'bootstrap', afterMs: 0 }];
    });
    return effects;
  }

  /** Fails `/readyz` from now on, and leaves the endpoints. `then` gets the rest of the shutdown delay. */
  beginShutdown(then: (remainingMs: number) => Effect): readonly Effect[] {
    const environment = this.#environment;
    environment.isShuttingDown = true;
    const endMs = environment.stamp.monotonicMs + (environment.settings.flags?.shutdownDelayMs ?? 0);
    const ended = (): readonly Effect[] => [then(Math.max(0, endMs - environment.stamp.monotonicMs))];
    return this.#runner.start(this.#endpoints.reconcile(), leaveTimeoutMs, ended).effects;
  }

  #publishAddress(): readonly Effect[] {
    return this.#runner.start(this.#endpoints.start(), requestTimeoutMs, (end) =>
      end.type === 'returned' ? [] : this.#publishAddress(),
    ).effects;
  }
}

/** Reads the store into the cache. Returns the revision that the store had. */
function* fillCache(environment: RequestEnvironment): Flow<number> {
  const { cache } = environment;
  const { keyValues, revision, current } = yield* readStore(environment);
  // Requests in flight must never see a partly filled cache, so only the first fill, which has no readers yet, is
  // spread over several turns.
  if (cache.revision === 0) yield* inSlices(cache.replaceInSlices(keyValues, revision));
  else cache.replace(keyValues, revision);
  return current;
}

function retryBootstrap(end: Exclude<FlowEnd<void>, { readonly type: 'returned' }>): readonly Effect[] {
  const message = end.type === 'threw' && end.error instanceof Error ? end.error.message : end.type;
  return [
    { type: 'log', level: 'warn', message: 'the first objects are not there yet', fields: { message } },
    { type: 'timer', key: 'bootstrap', afterMs: resyncMs },
  ];
}
