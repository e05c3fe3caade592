/**
 * Gives the rules of `DeletionAudit` access to all states that a deleted object, its owners and its neighbours have had
 * since its creation. A component's cache can lag by any time, so it may have acted on any of these states. They come
 * from the committed log, the lab's record of every change in the store.
 */
import {
  controllerOf,
  generationOf,
  type KubeObject,
  namespaceOf,
  type OwnerReference,
} from '../../../kubernetes/api/object-meta.ts';
import { builtInRegistry } from '../../../kubernetes/kinds/registry.ts';
import { prefixRange } from '../../../store/mvcc/key-range.ts';
import type { KeyValue } from '../../../store/mvcc/key-value.ts';
import type { CommittedLog } from './committed-log.ts';
import { prefixOf, type StoredObjects } from './view.ts';

export class Lifetime<T extends KubeObject = KubeObject> {
  /** The last state of the object. */
  readonly object: T;
  /** The time of its deletion. Null if a clock has been wrong since its last change. */
  readonly wallMs: number | null;
  readonly #log: CommittedLog;
  readonly #objects: StoredObjects;
  readonly #stored: KeyValue;

  constructor(log: CommittedLog, objects: StoredObjects, stored: KeyValue, wallMs: number | null) {
    this.wallMs = wallMs;
    this.#log = log;
    this.#objects = objects;
    this.#stored = stored;
    this.object = objects.of(stored) as T;
  }

  /** False if the object is older than the log, so that some states are unknown. */
  get isComplete(): boolean {
    return this.#stored.createRevision > this.#log.base;
  }

  get wasAlwaysOrphan(): boolean {
    return this.#states(this.#stored.key, this.#firstRevision).every((state) => !state || !controllerOf(state));
  }

  /** Returns all known states of any object, such as `nodes/node-0`. Null stands for its absence. */
  statesOf<Other extends KubeObject>(path: string): readonly (Other | null)[] {
    return this.#states(`/registry/${path}`, this.#log.base);
  }

  /** Returns the states of an owner during this lifetime. It has none if its kind is not built in. */
  owner<Owner extends KubeObject>(
    { apiVersion, kind, name, uid }: OwnerReference,
    since: number = this.#firstRevision,
  ): readonly (Owner | null)[] {
    const [version = '', group = ''] = apiVersion.split('/').toReversed();
    const info = builtInRegistry().kind({ group, version, kind });
    if (info === undefined) return [];
    const key = `${prefixOf(info)}${info.isNamespaced ? `${namespaceOf(this.object)}/` : ''}${name}`;
    return this.#states<Owner>(key, since).map((state) => (state?.metadata.uid === uid ? state : null));
  }

  /**
   * Returns the states of its controller from the generation on that was observed at its creation. Null if they are
   * unknown, or if it has not always had this controller.
   */
  controller<Owner extends KubeObject>(): readonly Owner[] | null {
    const reference = controllerOf(this.object);
    const isLoyal = this.#states(this.#stored.key, this.#firstRevision).every(
      (state) => !state || controllerOf(state)?.uid === reference?.uid,
    );
    if (reference === undefined || !isLoyal) return null;
    const [first] = this.owner<KubeObject & { status?: { observedGeneration?: number } }>(reference);
    const observed = first?.status?.observedGeneration ?? 1;
    const known = this.owner<Owner>(reference, this.#log.base).filter((state) => state !== null);
    const isComplete = known[0] !== undefined && generationOf(known[0]) <= observed;
    return isComplete ? known.filter((state) => generationOf(state) >= observed) : null;
  }

  /** Whether more than `limit` objects have counted at one time, by default those of its kind in its namespace. */
  hasExceeded(limit: number, isCounted: (other: T) => boolean, prefix?: string): boolean {
    return this.counts(isCounted, prefix).some((count) => count > limit);
  }

  /** Returns how many objects with a prefix counted at its creation, and after each later change of them. */
  counts<Other extends KubeObject>(
    isCounted: (other: Other) => boolean,
    prefix = this.#stored.key.replace(/[^/]+$/, ''),
  ): readonly number[] {
    const weight = (stored: KeyValue | null): number =>
      Number(stored !== null && isCounted(this.#objects.of(stored) as Other));
    let count = this.#log.range(prefixRange(prefix), this.#firstRevision).filter(weight).length;
    const counts = [count];
    for (const { type, keyValue, previous } of this.#log.between(this.#firstRevision, Infinity, prefix)) {
      count += weight(type === 'put' ? keyValue : null) - weight(previous);
      counts.push(count);
    }
    return counts;
  }

  get #firstRevision(): number {
    return Math.max(this.#stored.createRevision, this.#log.base);
  }

  #states<Other extends KubeObject>(key: string, revision: number): readonly (Other | null)[] {
    return this.#log.statesSince(key, revision).map((stored) => stored && (this.#objects.of(stored) as Other));
  }
}
