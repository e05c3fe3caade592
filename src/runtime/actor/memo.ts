/**
 * A cache for results of pure functions, shared by the actors of one thread. Many actors watch the same
 * objects, and without the cache each of them would parse each event.
 *
 * A result is deeply frozen and depends only on its key. So actors still share nothing that can change. See
 * docs/internals/adr/0014-one-parse-per-thread.md.
 *
 * Several actors can also receive views of the same bytes. `ofBytes` finds the result for such a view without reading
 * the bytes again. It is kept as long as their batch.
 *
 * Other results are kept as long as an actor holds them. So actors that list the same objects at different times have
 * one copy of each.
 */
import { assert } from '../../base/assert.ts';

interface ViewResult {
  readonly length: number;
  readonly value: object;
}

/** The map is not swept for the keys of garbage-collected results until it has this many keys. */
const sweptKeysMin = 1_024;

const groupsMax = 64;

export class Memo {
  readonly #byKey = new Map<string, WeakRef<object>>();
  readonly #lastOfGroup = new Map<string, object>();
  #sweepAt = sweptKeysMin;
  /** The results for the views of each batch, by the position of the view. */
  readonly #byBatch = new WeakMap<ArrayBufferLike, Map<number, ViewResult>>();

  /** Returns the result of `make`. All users of a key must make equal results, which are frozen. */
  get<T extends object>(key: string, make: (key: string) => T): T {
    const known = this.#byKey.get(key)?.deref();
    if (known !== undefined) return known as T;
    const value = make(key);
    assert(Object.isFrozen(value), 'what actors share is frozen');
    if (this.#byKey.size >= this.#sweepAt) this.#sweep();
    this.#byKey.set(key, new WeakRef(value));
    return value;
  }

  /** Returns the result of `make`, which may reuse equal parts of the last result of the same group. */
  afterLast<T extends object>(group: string, make: (last: object | undefined) => T): T {
    const value = make(this.#lastOfGroup.get(group));
    assert(Object.isFrozen(value), 'what actors share is frozen');
    if (this.#lastOfGroup.size >= groupsMax) this.#lastOfGroup.clear();
    this.#lastOfGroup.set(group, value);
    return value;
  }

  /** Returns the result of `make` for received bytes. The rules of `get` apply. */
  ofBytes<T extends object>(bytes: Uint8Array, make: (bytes: Uint8Array) => T): T {
    const { buffer, byteOffset, length } = bytes;
    let results = this.#byBatch.get(buffer);
    if (results === undefined) {
      results = new Map();
      this.#byBatch.set(buffer, results);
    }
    const known = results.get(byteOffset);
    if (known?.length === length) return known.value as T;
    const value = make(bytes);
    assert(Object.isFrozen(value), 'what actors share is frozen');
    results.set(byteOffset, { length, value });
    return value;
  }

  #sweep(): void {
    for (const [key, result] of this.#byKey) if (result.deref() === undefined) this.#byKey.delete(key);
    this.#sweepAt = sweptKeysMin + 2 * this.#byKey.size;
  }
}
