/**
 * Counts the HTTP statuses that a user's workload gets, to find out whether a stress run has tested anything. `fetch`
 * resolves whatever the status is, so an operation can seem to succeed although its server never served it.
 */

import type { Doubt } from './rule.ts';

/** The number of requests by status. Null stands for no reply. */
type StatusCounts = Map<number | null, number>;

const kindsMax = 200;
/** Fewer failures can be bad luck. */
const failuresMin = 3;
/** A workload has stopped sending a kind of request if it has sent this many others since. */
const othersMax = 20;
/** A service says with this that something is sold out, and hardly because of a fault. */
const unprocessable = 422;
const readMethod = /^(?:GET|HEAD|OPTIONS) /;
/** With these, a server says that it has considered a request, and that its state forbids it. */
const conflicts: ReadonlySet<number> = new Set([402, 409, 410, 412]);

/** Returns null for a reply that has served its client. */
export function failureOf(status: number | null): string | null {
  if (status === null) return 'no reply';
  return status >= 500 ? `HTTP status ${status}` : null;
}

/** Returns whether a server has turned a request away. That may be right, but not for all of them. */
function isRejection(status: number | null): boolean {
  return status !== null && status >= 400 && status < 500 && !conflicts.has(status);
}

function isSuccess(status: number | null): boolean {
  return !isRejection(status) && failureOf(status) === null;
}

/** The statuses that each kind of request has had. */
export class Replies {
  readonly byKind = new Map<string, StatusCounts>();
  /** The kinds that have worked before and were then turned away, with the number of their last request. */
  readonly #turnedAway = new Map<string, { readonly status: number; readonly number: number }>();
  #count = 0;

  add(kind: string, status: number | null, count = 1): void {
    const key = this.byKind.has(kind) || this.byKind.size < kindsMax ? kind : 'GET of further paths';
    const counts: StatusCounts = this.byKind.get(key) ?? new Map();
    this.byKind.set(key, counts.set(status, count + (counts.get(status) ?? 0)));
    this.#count += count;
    const hasWorked = [...counts.keys()].some(isSuccess);
    if (status !== null && isRejection(status) && status !== unprocessable && hasWorked)
      this.#turnedAway.set(key, { status, number: this.#count });
    else this.#turnedAway.delete(key);
  }

  /** Describes a kind of request that used to work, and that a server has turned away the last time. */
  get rejection(): string | null {
    const [kind, last] = [...this.#turnedAway].find(([, { number }]) => this.#count - number < othersMax) ?? [];
    return last === undefined ? null : `${kind} ended with HTTP status ${last.status}`;
  }

  /** Returns a text if no server has replied without an error of its own. */
  get whyUnserved(): string | null {
    const all = total(this.byKind.values());
    if (all.size === 0 || [...all.keys()].some((status) => failureOf(status) === null)) return null;
    return all.has(null)
      ? `none of its HTTP requests succeeded (${listed(all)})`
      : `every HTTP reply to it was a server error (${listed(all)})`;
  }
}

/** Describes the writes that no workload has got through, or all requests if that holds for each. */
export function neverSuccessfulRequests(ofWorkloads: readonly Replies[]): readonly Doubt[] {
  const joined = new Replies();
  for (const [kind, counts] of ofWorkloads.flatMap(({ byKind }) => [...byKind]))
    for (const [status, count] of counts) joined.add(kind, status, count);
  const neverSucceeded = (counts: StatusCounts): boolean => counts.size > 0 && ![...counts.keys()].some(isSuccess);
  const doubt = (name: string, counts: StatusCounts): Doubt => ({
    name,
    reason: `${name} (${listed(counts)}). Check the URL, the body and the credentials`,
  });
  const writes = [...joined.byKind]
    .filter(([kind, counts]) => !readMethod.test(kind) && neverSucceeded(counts))
    .filter(([, counts]) => [...counts.values()].reduce((sum, count) => sum + count) >= failuresMin)
    .map(([kind, counts]) => doubt(`no ${kind} has succeeded`, counts));
  const all = total(joined.byKind.values());
  return writes.length > 0 || !neverSucceeded(all) ? writes : [doubt('no HTTP request has succeeded', all)];
}

function total(all: Iterable<StatusCounts>): StatusCounts {
  const sums: StatusCounts = new Map();
  for (const counts of all) for (const [status, count] of counts) sums.set(status, count + (sums.get(status) ?? 0));
  return sums;
}

function listed(counts: StatusCounts): string {
  return [...counts]
    .map(([status, count]) => `${count} with ${status === null ? 'no reply' : `status ${status}`}`)
    .join(', ');
}

/** The requests of one operation. Only a retry makes up for a failure, and not the reply to another request. */
export class OperationRequests {
  readonly #kinds = new Map<string, { readonly status: number | null; readonly successes: number }>();

  /** Must be called when a request is sent. The result takes its status, and describes a failure. */
  begin(request: string): (status: number | null) => string | null {
    const before = this.#kinds.get(request)?.successes ?? 0;
    return (status) => {
      const successes = (this.#kinds.get(request)?.successes ?? 0) + Number(failureOf(status) === null);
      // A client cancels the slower one of two hedged requests.
      if (status === null && successes > before) return null;
      this.#kinds.set(request, { status, successes });
      return failureOf(status);
    };
  }

  /** Describes a request whose last attempt has failed. */
  get lastFailure(): string | null {
    return this.#describe([...this.#kinds].find(([, { status }]) => failureOf(status) !== null));
  }

  /** Describes a request of which all attempts have failed. */
  get totalFailure(): string | null {
    return this.#describe([...this.#kinds].find(([, { successes }]) => successes === 0));
  }

  get hasSuccess(): boolean {
    return [...this.#kinds.values()].some(({ successes }) => successes > 0);
  }

  #describe(failed: readonly [string, { readonly status: number | null }] | undefined): string | null {
    return failed === undefined ? null : `a request ended with ${failureOf(failed[1].status)}`;
  }
}
