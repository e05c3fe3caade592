/**
 * Decides which of several equivalent servers gets the next request: an API server or a store replica. The preferred
 * one comes first. One member is current and gets all requests until it fails. Then the next one becomes current, and
 * the first one follows the last. The client decides what counts as a failure; src/kubernetes/client/attempts.ts does
 * this for requests to API servers. New connections are distributed in another way, by src/node/network/backends.ts and
 * route-table.ts.
 */
import { must } from './assert.ts';

export class FailoverList<Member = string> {
  #members: readonly Member[];
  #position = 0;

  constructor(members: readonly Member[]) {
    this.#members = members;
  }

  get members(): readonly Member[] {
    return this.#members;
  }

  get preferred(): Member {
    return must(this.#members[0], 'a list with nobody to ask');
  }

  /** The current member. The list must not be empty. */
  get current(): Member {
    return must(this.#members[this.#position], 'a list with nobody to ask');
  }

  /**
   * Makes the next member current, because the current one has failed. If several requests to the same member fail,
   * only the first call has an effect, as long as the callers pass the member as `asked`.
   */
  next(asked?: unknown): void {
    if (this.#members.length === 0 || (asked !== undefined && asked !== this.current)) return;
    this.#position = (this.#position + 1) % this.#members.length;
  }

  /** Replaces the members, like `replace`, and returns the current one. Returns undefined if there are none. */
  among(members: readonly Member[]): Member | undefined {
    this.replace(members);
    return this.#members[this.#position];
  }

  /** Makes one of the members current. */
  select(member: Member): void {
    const position = this.#members.indexOf(member);
    must(this.#members[position], 'not a member');
    this.#position = position;
  }

  /** Copies the members of `other` and its current one. */
  follow(other: FailoverList<Member>): void {
    this.#members = other.#members;
    this.#position = other.#position;
  }

  /**
   * Replaces the members. The current one stays current if it is still a member. Otherwise the preferred one becomes
   * current.
   */
  replace(members: readonly Member[]): void {
    const current = this.#members[this.#position];
    this.#members = members;
    this.#position = current === undefined ? 0 : Math.max(0, members.indexOf(current));
  }
}

/** Returns the preferred paths, or all of them if none is preferred. */
export function someOrAll<Path>(paths: readonly Path[], isPreferred: (path: Path) => boolean): readonly Path[] {
  const preferred = paths.filter(isPreferred);
  return preferred.length > 0 ? preferred : paths;
}
