/**
 * The cache of one informer: objects by `namespace/name`, and by additional indexes that the reader declares. Every
 * change updates the indexes, so a reconciler finds its pods without reading others. Objects are shared and must not be
 * changed. They are in the order of their insertion, so that runs are reproducible. Models client-go
 * tools/cache/thread_safe_store.go.
 */

import { must } from '../../base/assert.ts';
import type { IndexFunction } from '../api/object-index.ts';
import { type KubeObject, objectKey } from '../api/object-meta.ts';

interface Index<T extends KubeObject> {
  readonly valuesOf: IndexFunction<T>;
  /** Maps each value to its objects by key. Values without objects are removed. */
  readonly found: Map<string, Map<string, T>>;
}

export class Indexer<T extends KubeObject = KubeObject> {
  readonly #objects = new Map<string, T>();
  readonly #indexes = new Map<string, Index<T>>();

  constructor(indexes: Readonly<Record<string, IndexFunction<T>>> = {}) {
    for (const [name, valuesOf] of Object.entries(indexes)) this.#indexes.set(name, { valuesOf, found: new Map() });
  }

  get size(): number {
    return this.#objects.size;
  }

  /** Returns the object at `key`: `namespace/name`, or the name at cluster scope. */
  get(key: string): T | undefined {
    return this.#objects.get(key);
  }

  keys(): IterableIterator<string> {
    return this.#objects.keys();
  }

  values(): IterableIterator<T> {
    return this.#objects.values();
  }

  /** Returns the objects with `value` in the index `name`, which must have been declared. */
  by(name: string, value: string): readonly T[] {
    return [...(must(this.#indexes.get(name), `no index ${name}`).found.get(value)?.values() ?? [])];
  }

  /** Returns the number of objects that `by` would return, in constant time. */
  count(name: string, value: string): number {
    return must(this.#indexes.get(name), `no index ${name}`).found.get(value)?.size ?? 0;
  }

  /** Returns the values of the index `name` that have objects. */
  valuesOf(name: string): readonly string[] {
    return [...must(this.#indexes.get(name), `no index ${name}`).found.keys()];
  }

  /** Stores an object. Returns the former object with the same key. */
  set(object: T): T | undefined {
    const key = objectKey(object);
    const old = this.#objects.get(key);
    if (old !== undefined) this.#unlink(key, old);
    this.#objects.set(key, object);
    for (const index of this.#indexes.values()) {
      for (const value of index.valuesOf(object)) {
        const found = index.found.get(value);
        if (found === undefined) index.found.set(value, new Map([[key, object]]));
        else found.set(key, object);
      }
    }
    return old;
  }

  /** Removes the object at `key` and returns it. */
  delete(key: string): T | undefined {
    const old = this.#objects.get(key);
    if (old === undefined) return undefined;
    this.#unlink(key, old);
    this.#objects.delete(key);
    return old;
  }

  #unlink(key: string, old: T): void {
    for (const index of this.#indexes.values()) {
      for (const value of index.valuesOf(old)) {
        const found = index.found.get(value);
        found?.delete(key);
        if (found?.size === 0) index.found.delete(value);
      }
    }
  }
}
