/** Counts names. Names with the count 0 are not stored. */
import { assert } from '../../base/assert.ts';
export class Tally {
  readonly #counts = new Map<string, number>();

  get size(): number {
    return this.#counts.size;
  }

  count(name: string): number {
    return this.#counts.get(name) ?? 0;
  }

  /** @internal */
  change(name: string, difference: number): void {
    const count = this.count(name) + difference;
    assert(count >= 0, 'a name is not taken away more often than it was added', { name, count });
    if (count === 0) this.#counts.delete(name);
    else this.#counts.set(name, count);
  }
}
