/** Judges HTTP replies. `fetch` resolves whatever the status is, so an operation can succeed without its server. */

/** The number of requests by status. Null stands for no reply. */
export type StatusCounts = ReadonlyMap<number | null, number>;

/** The server has no such route. */
const misses: ReadonlySet<number | null> = new Set([404, 405]);
/** The server has not looked at the request. */
const rejections: ReadonlySet<number | null> = new Set([400, 401, 403]);

/** Returns null for a reply that has served its client. */
export function failureOf(status: number | null): string | null {
  if (status === null) return 'no reply';
  return status >= 500 ? `HTTP status ${status}` : null;
}

/** Says why these replies show nothing of a service, or returns null. One workload may expect only rejections. */
export function whyUnreached(counts: StatusCounts, scope: 'workload' | 'test'): string | null {
  const statuses = [...counts.keys()];
  const isVain = (status: number | null): boolean =>
    failureOf(status) !== null || misses.has(status) || (scope === 'test' && rejections.has(status));
  if (statuses.length === 0 || !statuses.every(isVain)) return null;
  const listed = [...counts].map(
    ([status, count]) => `${count} with ${status === null ? 'no reply' : `status ${status}`}`,
  );
  if (statuses.every((status) => status !== null && status >= 500))
    return `every HTTP reply to it was a server error (${listed.join(', ')})`;
  return `none of its HTTP requests succeeded (${listed.join(', ')}). Check their URLs, bodies and credentials`;
}

/** The requests of one operation. Only a retry makes up for a failure, and not the reply to another request. */
export class OperationRequests {
  readonly #kinds = new Map<string, { readonly status: number | null; readonly successes: number }>();

  /** Must be called when a request is sent. Returns the function that takes its status. */
  begin(request: string): (status: number | null) => void {
    const before = this.#kinds.get(request)?.successes ?? 0;
    return (status) => {
      const successes = (this.#kinds.get(request)?.successes ?? 0) + Number(failureOf(status) === null);
      // A client cancels the slower one of two hedged requests.
      if (status !== null || successes === before) this.#kinds.set(request, { status, successes });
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
