/**
 * A Lease as a lock, as kube-controller-manager and kube-scheduler use it. Candidates do not compare clocks: a Lease
 * has expired if it has not changed for its duration, since the candidate first saw it so. Models client-go
 * tools/leaderelection, whose defaults of 15, 10 and 2 seconds keep their ratios for other durations.
 */
import { timestampMicros } from '../../base/time.ts';
import type { StreamContext } from '../../runtime/actor/actor.ts';
import { type Flow, sleep } from '../../runtime/actor/flow.ts';
import { equalJson } from '../api/json/json.ts';
import type { ApiOutcome, ApiServerClient } from '../client/api-client.ts';
import { leases } from '../client/lease-write.ts';
import type { Lease } from '../kinds/lease/strategy.ts';

export interface LeaseLockOptions extends Pick<StreamContext, 'now' | 'random'> {
  /** The name of the Lease in kube-system. */
  readonly name: string;
  /** Differs for each start of the candidate. */
  readonly holder: string;
  readonly leaseSeconds: number;
  readonly client: Pick<ApiServerClient, 'call'>;
}

type Spec = NonNullable<Lease['spec']>;

const namespace = 'kube-system';
/** A candidate waits for up to this many further retry periods between its attempts. */
const jitterFactor = 1.2;

export class LeaseLock {
  readonly #options: LeaseLockOptions;
  readonly #retryPeriodMs: number;
  readonly #renewDeadlineMs: number;
  /** The last known version. Null if there is none. */
  #lease: Lease | null = null;
  #observedAtMs = 0;

  constructor(options: LeaseLockOptions) {
    this.#options = options;
    this.#retryPeriodMs = Math.round((options.leaseSeconds * 2_000) / 15);
    this.#renewDeadlineMs = 5 * this.#retryPeriodMs;
  }

  /** Returns when this candidate holds the Lease. */
  *acquire(): Flow<void> {
    while (!((yield* this.#read()) && (yield* this.#take())))
      yield* sleep(this.#retryPeriodMs * (1 + jitterFactor * this.#options.random.fraction()));
  }

  /**
   * Waits for one retry period and renews the Lease. Returns false if that fails for the whole renew deadline. As in
   * client-go, a leader that was paused still gets that whole deadline, even if it finds another holder.
   */
  *renew(): Flow<boolean> {
    yield* sleep(this.#retryPeriodMs);
    const endMs = this.#nowMs() + this.#renewDeadlineMs;
    while (this.#nowMs() < endMs) {
      if ((yield* this.#take(endMs)) || ((yield* this.#read(endMs)) && (yield* this.#take(endMs)))) return true;
      yield* sleep(Math.min(this.#retryPeriodMs, Math.max(0, endMs - this.#nowMs())));
    }
    return false;
  }

  /** Returns whether no other candidate can have taken the Lease since this one last wrote it. */
  isHeld(): boolean {
    return this.#isOwn() && this.#nowMs() < this.#observedAtMs + this.#options.leaseSeconds * 1_000;
  }

  /** Lets the next candidate take the Lease at its next attempt. */
  *release(): Flow<void> {
    if (this.#isOwn() && (yield* this.#read()) && this.#isOwn())
      yield* this.#write({ ...this.#lease?.spec, holderIdentity: '', leaseDurationSeconds: 1 });
  }

  /** Acquires or renews the last known version, if that is allowed. Returns whether it has succeeded. */
  *#take(endMs?: number): Flow<boolean> {
    if (!this.#isAvailable()) return false;
    const { holder, leaseSeconds, now } = this.#options;
    const renewTime = timestampMicros(now().wallMs);
    if (this.#isOwn()) return yield* this.#write({ ...this.#lease?.spec, renewTime }, endMs);
    const leaseTransitions = this.#lease === null ? 0 : (this.#lease.spec?.leaseTransitions ?? 0) + 1;
    const times = { leaseDurationSeconds: leaseSeconds, acquireTime: renewTime, renewTime };
    return yield* this.#write({ holderIdentity: holder, ...times, leaseTransitions }, endMs);
  }

  #isOwn(): boolean {
    return this.#lease?.spec?.holderIdentity === this.#options.holder;
  }

  #isAvailable(): boolean {
    const { holderIdentity = '', leaseDurationSeconds = 0 } = this.#lease?.spec ?? {};
    return holderIdentity === '' || this.#isOwn() || this.#nowMs() >= this.#observedAtMs + leaseDurationSeconds * 1_000;
  }

  /** Returns whether the current version is known now. */
  *#read(endMs?: number): Flow<boolean> {
    const { client, name } = this.#options;
    const reply = yield* client.call(
      { verb: 'get', resource: leases, namespace, name },
      { timeoutMs: this.#timeoutMs(endMs) },
    );
    if (reply.type !== 'refused' || reply.status.code !== 404) return this.#observe(reply);
    this.#lease = null;
    return true;
  }

  /** Fails if the Lease has changed since the last known version. */
  *#write(spec: Spec, endMs?: number): Flow<boolean> {
    const { client, name } = this.#options;
    const body = { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata: { name }, ...this.#lease, spec };
    const how = this.#lease === null ? ({ verb: 'create' } as const) : ({ verb: 'update', name } as const);
    return this.#observe(
      yield* client.call({ ...how, resource: leases, namespace, body }, { timeoutMs: this.#timeoutMs(endMs) }),
    );
  }

  #observe(reply: ApiOutcome): boolean {
    if (reply.type !== 'done') return false;
    const lease = reply.object as Lease;
    if (!equalJson(lease.spec, this.#lease?.spec)) this.#observedAtMs = this.#nowMs();
    this.#lease = lease;
    return true;
  }

  /** One lost request must leave time for another one. */
  #timeoutMs(endMs = Number.POSITIVE_INFINITY): number {
    return Math.max(1, Math.min(this.#renewDeadlineMs / 2, endMs - this.#nowMs()));
  }

  #nowMs(): number {
    return this.#options.now().monotonicMs;
  }
}
