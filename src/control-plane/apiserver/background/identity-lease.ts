/**
 * The identity Lease of an API server, by which clients count the masters. Each API server renews its own, and deletes
 * those that have expired. Models kubernetes pkg/controlplane/apiserver (KEP-1965) and its apiserverleasegc.
 */

import { alignedDelayMs } from '../../../base/aligned-timers.ts';
import { utf8 } from '../../../base/bytes.ts';
import { sha256 } from '../../../base/sha256.ts';
import { parseTimestamp, timestampMicros } from '../../../base/time.ts';
import { everyField } from '../../../kubernetes/api/selectors/field-selector.ts';
import { leases } from '../../../kubernetes/client/lease-write.ts';
import type { Lease } from '../../../kubernetes/kinds/lease/strategy.ts';
import type { Effect } from '../../../runtime/actor/effect.ts';
import type { Flow } from '../../../runtime/actor/flow.ts';
import type { FlowRunner } from '../../../runtime/actor/flow-runner.ts';
import { selectionOf } from '../objects/cache/selection.ts';
import { type Changed, changeIfPresent, type Decision } from '../objects/changes/change.ts';
import type { ObjectEnvironment } from '../objects/environment.ts';
import { newUid } from '../objects/identity.ts';
import { ensure, type Original } from '../objects/storage/ensure.ts';

const namespace = 'kube-system';
const component = 'kube-apiserver';
const identityLabel = 'apiserver.kubernetes.io/identity';
const hostnameLabel = 'kubernetes.io/hostname';
const leaseDurationSeconds = 3_600;
const renewMs = 10_000;
const renewTimer = 'identity';
const base32Digits = 'abcdefghijklmnopqrstuvwxyz234567';

export class IdentityLease {
  readonly #environment: ObjectEnvironment;
  readonly #runner: FlowRunner;
  readonly #hostname: string;
  readonly #name: string;
  /** Differs for each start of the API server. */
  readonly #holder: string;
  readonly #renewed: () => Flow<void>;

  /** `renewed` runs after each renewal. */
  constructor(environment: ObjectEnvironment, runner: FlowRunner, hostname: string, renewed: () => Flow<void>) {
    this.#renewed = renewed;
    this.#environment = environment;
    this.#runner = runner;
    this.#hostname = hostname;
    this.#name = leaseNameOf(hostname);
    this.#holder = `${this.#name}_${newUid(environment.random)}`;
  }

  /** Returns the Lease for the initial objects, so that a start needs no further write. */
  original(): Original {
    const labels = { [identityLabel]: component, [hostnameLabel]: this.#hostname };
    const metadata = { name: this.#name, namespace, labels };
    return { ...leases, object: { kind: 'Lease', apiVersion: 'coordination.k8s.io/v1', metadata, spec: this.#spec() } };
  }

  /** Begins the renewals. A Lease from before a restart is taken over at once. */
  start(): readonly Effect[] {
    const isFormer = ({ metadata, spec }: Lease): boolean =>
      metadata.name === this.#name && spec?.holderIdentity !== this.#holder;
    return this.#all().some(isFormer) ? this.#renew() : [this.#nextRenewal()];
  }

  /** Handles a timer; returns null if the timer belongs to another part. */
  timer(key: string): readonly Effect[] | null {
    return key === renewTimer ? this.#renew() : null;
  }

  /**
   * Schedules the next renewal and starts this one. A failed renewal is not retried, because the next is due in 10 s.
   */
  #renew(): readonly Effect[] {
    return [this.#nextRenewal(), ...this.#runner.start(this.#upkeep(), renewMs, () => []).effects];
  }

  #nextRenewal(): Effect {
    return { type: 'timer', key: renewTimer, afterMs: alignedDelayMs(renewMs, this.#environment.stamp.monotonicMs) };
  }

  *#upkeep(): Flow<void> {
    const spec = this.#spec();
    const { type } = yield* this.#change(this.#name, (lease) => ({ type: 'write', object: { ...lease, spec } }));
    if (type === 'absent') yield* ensure(this.#environment, [this.original()]);
    yield* this.#renewed();
    for (const { metadata } of this.#all().filter((lease) => this.#hasExpired(lease)))
      yield* this.#change(metadata.name ?? '', (lease) => ({ type: this.#hasExpired(lease) ? 'remove' : 'keep' }));
  }

  #change(name: string, decide: (lease: Lease) => Decision): Flow<Changed> {
    const target = {
      served: this.#environment.catalog.mustServe(leases),
      namespace,
      name,
      fence: null,
      isDryRun: false,
    };
    return changeIfPresent(this.#environment, target, (current) => decide(current.decode() as Lease));
  }

  #spec(): NonNullable<Lease['spec']> {
    const renewTime = timestampMicros(this.#environment.stamp.wallMs);
    return { holderIdentity: this.#holder, leaseDurationSeconds, renewTime };
  }

  #hasExpired({ spec: { renewTime = '', leaseDurationSeconds: seconds = 0 } = {} }: Lease): boolean {
    return (parseTimestamp(renewTime) ?? 0) + seconds * 1_000 < this.#environment.stamp.wallMs;
  }

  #all(): readonly Lease[] {
    const { cache, catalog } = this.#environment;
    const selection = selectionOf(namespace, '', { requirements: [] }, everyField);
    const found: Lease[] = [];
    cache.scan(catalog.mustServe(leases).stored, selection, null, ({ object }) => found.push(object as Lease) > 0);
    return found.filter(({ metadata }) => metadata.labels?.[identityLabel] === component);
  }
}

/** Returns the host of an API server if a Lease is its identity. */
export function hostnameOf(lease: object): string | undefined {
  const { labels } = (lease as Lease).metadata;
  return labels?.[identityLabel] === component ? labels[hostnameLabel] : undefined;
}

/** Returns the name that kube-apiserver chooses on a host: 16 bytes of a hash, in base32. */
function leaseNameOf(hostname: string): string {
  const withLengths = [hostname, component].flatMap((text) => [Uint8Array.of(0, text.length), utf8(text)]);
  const bits = Array.from(sha256(...withLengths).subarray(0, 16), (byte) => byte.toString(2).padStart(8, '0')).join('');
  return `apiserver-${bits.replaceAll(/.{1,5}/g, (five) => base32Digits.charAt(Number.parseInt(five.padEnd(5, '0'), 2)))}`;
}
