/**
 * Turns occurrences in a component into Event objects. A repeated occurrence increases the count of its Event, which
 * kubectl shows as `x5 over 2m`.
 * Models client-go tools/record.
 */

import type { WallMs } from '../../../base/brand.ts';
import type { Random } from '../../../base/random.ts';
import { timestampSeconds } from '../../../base/time.ts';
import { type KubeObject, nameOf, namespaceOf, uidOf } from '../../api/object-meta.ts';
import type { Occurrence } from './event-correlator.ts';
import { EventCorrelator } from './event-correlator.ts';
import type { Event, ObjectReference } from './types.ts';

export interface EventSource {
  readonly component: string;
  /** The name of the node. Empty for components of the control plane. */
  readonly host: string;
}

/** An Event as it should be in the API. */
export interface EventWrite {
  readonly namespace: string;
  readonly name: string;
  readonly event: Event;
  /** The merge patch for an Event that was written before. It is created again if it has expired or was deleted. */
  readonly patch: { readonly count: number; readonly lastTimestamp: string; readonly message: string } | null;
}

interface RecordedEvent {
  /** Null until it is first written. */
  name: string | null;
  readonly firstMs: WallMs;
  count: number;
}

/**
 * How many different events are remembered. Beyond this number the least recent one is forgotten, and gets a new object
 * if it occurs again.
 */
const rememberedMax = 1_024;
const nanosPerMs = 1_000_000n;

export class EventRecorder {
  readonly #source: EventSource;
  readonly #random: Random;
  readonly #correlator = new EventCorrelator();
  /** The remembered events, the least recent one first. */
  readonly #recorded = new Map<string, RecordedEvent>();
  #lastNanos = 0n;

  constructor(source: EventSource, random: Random) {
    this.#source = source;
    this.#random = random;
  }

  /** Returns the request that records an occurrence. Returns null if there were too many events about the object. */
  record(occurrence: Occurrence, wallMs: WallMs): EventWrite | null {
    const { object } = occurrence;
    const { key, message } = this.#correlator.correlate(occurrence, wallMs);
    const recorded = this.#recorded.get(key) ?? { name: null, firstMs: wallMs, count: 0 };
    recorded.count += 1;
    this.#recorded.delete(key);
    this.#recorded.set(key, recorded);
    this.#forgetOldest();
    if (!this.#correlator.mayWrite(occurrence, wallMs)) return null;
    const { count, firstMs } = recorded;
    const lastTimestamp = timestampSeconds(wallMs);
    const patch = recorded.name === null ? null : { count, lastTimestamp, message };
    const name = recorded.name ?? `${nameOf(object)}.${this.#nextSuffix(wallMs)}`;
    recorded.name = name;
    const namespace = namespaceOf(object) === '' ? 'default' : namespaceOf(object);
    const { component, host } = this.#source;
    const event: Event = {
      apiVersion: 'v1',
      kind: 'Event',
      metadata: { name, namespace },
      involvedObject: referenceTo(object, occurrence.fieldPath),
      reason: occurrence.reason,
      message,
      source: host === '' ? { component } : { component, host },
      firstTimestamp: count === 1 ? lastTimestamp : timestampSeconds(firstMs),
      lastTimestamp,
      count,
      type: occurrence.type,
      reportingComponent: component,
      reportingInstance: host,
    };
    return { namespace, name, event, patch };
  }

  /**
   * Returns the suffix for the name of an Event: the time in nanoseconds, as in Kubernetes. So names of events within
   * one second are in chronological order. The last digits are random, so that two recorders rarely choose the same
   * name.
   */
  #nextSuffix(wallMs: WallMs): string {
    const nanos = BigInt(Math.floor(wallMs)) * nanosPerMs + BigInt(this.#random.integer(0, 999));
    this.#lastNanos = nanos > this.#lastNanos ? nanos : this.#lastNanos + BigInt(this.#random.integer(1, 999));
    return this.#lastNanos.toString(16);
  }

  #forgetOldest(): void {
    if (this.#recorded.size <= rememberedMax) return;
    const oldest = this.#recorded.keys().next().value;
    if (oldest !== undefined) this.#recorded.delete(oldest);
  }
}

function referenceTo(object: KubeObject, fieldPath: string): ObjectReference {
  const { resourceVersion } = object.metadata;
  return {
    kind: object.kind,
    apiVersion: object.apiVersion,
    name: nameOf(object),
    ...(namespaceOf(object) === '' ? {} : { namespace: namespaceOf(object) }),
    ...(uidOf(object) === '' ? {} : { uid: uidOf(object) }),
    ...(resourceVersion === undefined ? {} : { resourceVersion }),
    ...(fieldPath === '' ? {} : { fieldPath }),
  };
}
