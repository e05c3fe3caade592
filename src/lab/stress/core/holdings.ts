/**
 * Checks that a lock or a leadership never had two holders at once. Holders make writes that carry their fence. An
 * accepted write proves that its sender held the lock from the moment when it got the lock to the call of that write.
 * The time after the last write proves nothing, because a lease can end without notice.
 */

/** The time during which one client held a lock. */
export interface Holding {
  readonly lock: string;
  readonly holder: string;
  /** The create revision of the holder's key. Later holders have higher revisions. */
  readonly fence: number;
  /** When the client got the lock. */
  readonly fromMs: number;
  /** When the client sent its last accepted write. */
  untilMs: number;
  /** The revisions of the first and the last accepted write, or 0 if there was none. */
  firstRevision: number;
  lastRevision: number;
}

/** Returns the cases in which two holders overlap, in time or by the revisions of their writes. */
export function checkHoldings(holdings: readonly Holding[]): string[] {
  // A holder without writes proves nothing: the reply may have arrived after the end of the lease.
  const proved = holdings.filter(({ lastRevision }) => lastRevision > 0);
  return [...Map.groupBy(proved, ({ lock }) => lock).values()].flatMap((ofLock) => [
    ...overlaps(ofLock, 'fromMs', 'fromMs', 'untilMs').map(
      ([last, next]) =>
        `${next.holder} acquired ${next.lock} at ${next.fromMs.toFixed(1)} ms, but ${last.holder} held it until at least ${last.untilMs.toFixed(1)} ms`,
    ),
    ...overlaps(ofLock, 'fence', 'firstRevision', 'lastRevision').map(
      ([last, next]) =>
        `${next.holder} wrote to ${next.lock} at revision ${next.firstRevision} under fence ${next.fence}, ${last.holder} at ${last.lastRevision} under ${last.fence}`,
    ),
  ]);
}

type Measure = Exclude<keyof Holding, 'lock' | 'holder'>;

/** Returns each holding that begins before an earlier one in this order has ended, after that one. */
function overlaps(holdings: readonly Holding[], order: Measure, begin: Measure, end: Measure): [Holding, Holding][] {
  const pairs: [Holding, Holding][] = [];
  let last: Holding | undefined;
  for (const next of holdings.toSorted((left, right) => left[order] - right[order])) {
    if (last !== undefined && next[begin] < last[end]) pairs.push([last, next]);
    if (last === undefined || next[end] > last[end]) last = next;
  }
  return pairs;
}
