/**
 * Checks the changes that one watcher of the stress workload `watchers` sees. It must see every version of each object,
 * once and in order. Only the last version of each object is kept, so memory use does not depend on the length of the
 * watch.
 */

/** One change. The versions of an object are numbered from 1 without gaps. */
export interface SeenVersion {
  readonly key: string;
  readonly number: number;
  /** True for the state in a list, which says nothing about earlier versions. */
  readonly isListed: boolean;
}

export class SeenVersions {
  readonly #numbers = new Map<string, number>();

  /** Takes a change, and returns what is wrong with it, or null. */
  take({ key, number, isListed }: SeenVersion): string | null {
    const last = this.#numbers.get(key);
    if (last !== undefined && number < last) return `${key}: version ${number} came after ${last}`;
    this.#numbers.set(key, number);
    if (isListed) return null;
    if (number === last) return `${key}: version ${number} came twice`;
    return number === (last ?? 0) + 1 ? null : `${key}: version ${number} came after ${last ?? 'none'}`;
  }

  /** Returns the difference between the seen and the current state, or null. */
  difference(present: ReadonlyMap<string, number>): string | null {
    for (const [key, number] of present) {
      const seen = this.#numbers.get(key);
      if (seen !== number)
        return `${key}: the current version is ${number}, but the last one seen was ${seen ?? 'none'}`;
    }
    return null;
  }
}
