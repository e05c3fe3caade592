/**
 * The types and helpers for checks that look at each change of an object, in the order in which the store committed
 * them. `History` turns changes of keys into entries with the previous state of the object and access to the other
 * objects. `history-checks.ts` and `universal-checks.ts` have the checks.
 */

import type { FaultEffect } from '../../../cluster/faults/core/effects.ts';
import type { KubeObject } from '../../../kubernetes/api/object-meta.ts';
import { controllerOf, nameOf, uidOf } from '../../../kubernetes/api/object-meta.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import { type Interval, overlapping } from './exemptions.ts';

export interface Entry {
  readonly atMs: number;
  /** When the history first had the object. */
  readonly createdMs: number;
  readonly resource: string;
  /** Null for a deletion. */
  readonly object: KubeObject | null;
  readonly previous: KubeObject | null;
  /** The current state of the other objects in its namespace, and of those without one. */
  readonly history: Neighbours;
}

/** A change that is wrong unless a fault has caused it. That is known when the run has ended. */
export interface ExcusableViolation {
  readonly text: string;
  /** The fault must have had one of these effects, on this node or on the masters, since this time. */
  readonly effects: readonly FaultEffect[];
  readonly node: string;
  readonly sinceMs: number;
  /** True if the effect must have lasted for all of that time. */
  readonly isThroughout?: true;
}

/** How far a cache can lag: until the lease of the controller that owns it expires. */
const cacheLagMs = 3_000;

/** Returns whether a fault that had its effect in an interval can have caused a change at `atMs`. */
export function canCause({ sinceMs, isThroughout }: ExcusableViolation, atMs: number): (effect: Interval) => boolean {
  if (!isThroughout) return overlapping({ fromMs: sinceMs, untilMs: atMs });
  return ({ fromMs, untilMs }) => fromMs <= sinceMs + cacheLagMs && atMs <= untilMs;
}

export type Violation = string | ExcusableViolation;

/** Takes each change, and remembers what it needs. */
export type HistoryCheck<Result = Violation> = (entry: Entry) => Result | null;

/** A row in a table of checks. */
export interface HistoryRule<Facts, Result = Violation> {
  /** Whether a change could violate the check. Without such a change, the check was not applied. */
  readonly concerns: (entry: Entry) => boolean;
  readonly begin: (facts: Facts) => HistoryCheck<Result>;
}

export function changesOf(...resources: readonly string[]): (entry: Entry) => boolean {
  return ({ resource }) => resources.includes(resource);
}

/** For a deletion, the function gets the last state of the pod. */
export function ofPods<Result>(take: (pod: Pod, entry: Entry) => Result): (entry: Entry) => Result | null {
  return (entry) => (entry.resource === 'pods' ? take((entry.object ?? entry.previous) as Pod, entry) : null);
}

export function podsWith(test: (pod: Pod, entry: Entry) => unknown): (entry: Entry) => boolean {
  const isConcerned = ofPods(test);
  return (entry) => Boolean(isConcerned(entry));
}

export function podsOf(kind: string): (entry: Entry) => boolean {
  return podsWith((pod) => controllerOf(pod)?.kind === kind);
}

/** Returns the name of the object with the first text whose condition is true, or null. */
export function firstProblem(object: KubeObject, problems: Readonly<Record<string, unknown>>): string | null {
  const text = Object.keys(problems).find((each) => problems[each]);
  return text === undefined ? null : `${nameOf(object)} ${text}`;
}

const followed =
  /^\/registry\/(?:apps\/|batch\/|policy\/|autoscaling\/|\w+\.k8s\.io\/)?(pods|replicasets|deployments|statefulsets|daemonsets|services|endpoints|endpointslices|persistentvolumeclaims|leases|jobs|cronjobs|poddisruptionbudgets|horizontalpodautoscalers|nodes|persistentvolumes|volumeattachments)\/(?:(.+)\/)?([^/]+)$/;

type Known = Map<string, { readonly object: KubeObject; readonly createdMs: number }>;

export class History {
  readonly #scope: string;
  readonly #known: Known = new Map();

  /** `scope` is a namespace with a slash, and may go on with the beginning of the names. Empty for all namespaces. */
  constructor(scope: string) {
    this.#scope = scope;
  }

  /** `read` returns the new state, or null for a deletion. Returns null for a change of another object. */
  add(key: string, read: () => KubeObject | null, atMs: number): Entry | null {
    const [, resource, namespace = '', name] = followed.exec(key) ?? [];
    const scope = resource === 'leases' ? 'kube-node-lease/' : this.#scope;
    if (resource === undefined || (namespace && !`${namespace}/${name}`.startsWith(scope))) return null;
    const id = `${resource} ${namespace}/${name}`;
    const object = read();
    const { object: previous = null, createdMs = atMs } = this.#known.get(id) ?? {};
    if (object === null) this.#known.delete(id);
    else this.#known.set(id, { object, createdMs });
    return { atMs, createdMs, resource, object, previous, history: new Neighbours(this.#known, namespace) };
  }
}

class Neighbours {
  readonly #known: Known;
  readonly #namespace: string;

  constructor(known: Known, namespace: string) {
    this.#known = known;
    this.#namespace = namespace;
  }

  get<T extends KubeObject>(resource: string, name: string): T | undefined {
    const found = this.#known.get(`${resource} ${this.#namespace}/${name}`) ?? this.#known.get(`${resource} /${name}`);
    return found?.object as T | undefined;
  }

  /** Returns the controller of an object, if it still exists and is of this resource. */
  ownerOf<T extends KubeObject>(object: KubeObject, resource: string): T | undefined {
    const { name = '', uid } = controllerOf(object) ?? {};
    const owner = this.get<T>(resource, name);
    return owner?.metadata.uid === uid ? owner : undefined;
  }
}

/** The values of the last seconds. A controller or a scheduler may act on any of them, because its cache lags. */
export class Recent<Value> {
  readonly #values: { readonly atMs: number; readonly value: Value }[] = [];
  readonly #staleMs: number;

  constructor(staleMs = cacheLagMs) {
    this.#staleMs = staleMs;
  }

  add(atMs: number, value: Value): this {
    this.#values.push({ atMs, value });
    return this;
  }

  /** Times must not go back. The value before the first one of the window still stood when the window began. */
  at(atMs: number): readonly Value[] {
    while ((this.#values[1]?.atMs ?? atMs) < atMs - this.#staleMs) this.#values.shift();
    return this.#values.map(({ value }) => value);
  }

  /** Returns until when the last of the recent values that match has stood, or null if none matches. */
  lastMs(atMs: number, matches: (value: Value) => boolean): number | null {
    const index = this.at(atMs).findLastIndex(matches);
    return index < 0 ? null : (this.#values[index + 1]?.atMs ?? atMs);
  }
}

/** Returns a violation that a fault exempts if it can have delayed a write from `sinceMs` until now. */
export function unlessLateWrite(text: string, sinceMs: number): ExcusableViolation {
  return { text, node: '', effects: ['lateWrites'], sinceMs, isThroughout: true };
}

/**
 * Lets a fault exempt the creation of a pod with the generated name of a deleted one. A controller retries a create
 * request with the same name, and a paused API server can store the first attempt after the pod of the second has gone.
 * The names of a StatefulSet are not generated, and return without a retry.
 */
export function allowingLateCreations(check: HistoryCheck): HistoryCheck {
  const deletedMs = new Map<string, number>();
  return (entry) => {
    const violation = check(entry);
    if (entry.resource !== 'pods') return violation;
    const pod = (entry.object ?? entry.previous) as Pod;
    const { kind, uid } = controllerOf(pod) ?? {};
    const key = `${uid} ${nameOf(pod)}`;
    if (entry.object === null && kind !== 'StatefulSet') deletedMs.set(key, entry.atMs);
    const sinceMs = deletedMs.get(key);
    return typeof violation === 'string' && sinceMs !== undefined ? unlessLateWrite(violation, sinceMs) : violation;
  };
}

/** Counts pods by groups. */
export class PodCensus {
  readonly #groups = new Map<string, string>();

  /** Returns the size of the group if the pod has just been created in it, or else 0. A pod can change its group. */
  take(group: string, pod: KubeObject, { object, previous }: Entry, counts: boolean): number {
    if (object === null || !counts) this.#groups.delete(uidOf(pod));
    else this.#groups.set(uidOf(pod), group);
    return previous === null && counts ? [...this.#groups.values()].filter((each) => each === group).length : 0;
  }
}
