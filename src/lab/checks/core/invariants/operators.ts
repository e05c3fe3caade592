/**
 * The public operators for invariants about streams: `always`, `never`, `each`, `eventually` and `leadsTo`. An
 * invariant does nothing until it is watched with a clock. Then it emits each violation (`Breach`). When the watch
 * ends, the invariant expects nothing new, and it completes as soon as all expected items have arrived or are late.
 */

import {
  catchError,
  connect,
  defer,
  EMPTY,
  filter,
  first,
  type MonoTypeOperatorFunction,
  map,
  merge,
  mergeMap,
  type Observable,
  of,
  type SchedulerLike,
  startWith,
  take,
  takeUntil,
  tap,
  timer,
} from 'rxjs';
import {
  callback,
  either,
  exactFields,
  fields,
  number,
  requireArgument,
  text,
} from '../../../../base/argument-checks.ts';
import { goDuration, parseGoDuration } from '../../../../base/go-duration.ts';

/** The reasons of `always` and `never`. They add nothing to the statement that an item violated the invariant. */
export const predicateReasons = {
  always: 'the predicate of always() returned false',
  never: 'the predicate of never() returned true',
} as const;

/** A violation of an invariant. */
export interface Breach {
  /**
   * The item that violates the invariant, or the cause that was not followed by an effect. If no item arrived in time,
   * the last item before the deadline. Undefined if there was none.
   */
  readonly item: unknown;
  /** The position of the item in the stream, starting at 1. 0 if there was no item. */
  readonly number: number;
  readonly reason: string;
}

export interface WatchContext {
  /** The clock for `within`. */
  readonly scheduler: SchedulerLike;
  /** Emits when the watch ends. */
  readonly over$: Observable<void>;
  /** Is called at the end of the watch if the invariant had nothing to judge. @internal */
  readonly onUnused?: (unused: Unused) => void;
}

/** @internal */
export interface Unused {
  readonly reason: string;
  /** False if an empty stream is what the invariant hopes for. */
  readonly isVacuous: boolean;
}

const withoutItems = 'its stream had no item. Check the prefix or the resource that it names';

/** An invariant about a stream. */
export type Invariant = (context: WatchContext) => Observable<Breach>;

export interface Deadline {
  /** Milliseconds, or a string such as `5s` or `300ms`. */
  readonly within: number | string;
}

interface Numbered<T> {
  readonly item: T;
  readonly number: number;
}

/**
 * Returns the invariant that every item satisfies the predicate.
 * @example always(objects$(cluster, 'pods'), ({ all }) => all.size <= 10);
 */
export function always<T>(stream$: Observable<T>, predicate: (item: T) => boolean): Invariant {
  checkClaim(stream$, { predicate });
  return each(stream$, (item) => (decided(predicate(item)) ? null : predicateReasons.always));
}

/**
 * Returns the invariant that no item satisfies the predicate.
 * @example never(cluster.events$, ({ type }) => type === 'killed');
 */
export function never<T>(stream$: Observable<T>, predicate: (item: T) => boolean): Invariant {
  checkClaim(stream$, { predicate });
  return forItems(stream$, (item) => (decided(predicate(item)) ? predicateReasons.never : null), false);
}

/**
 * Returns an invariant that checks each item with your own function. `fault` describes what is wrong with an item, or
 * returns null if nothing is. It may keep state across items.
 * @example each(keys$(cluster, 'seat/'), ({ key, value }) => (value === '' ? `${key} is empty` : null));
 */
export function each<T>(stream$: Observable<T>, fault: (item: T) => string | null): Invariant {
  checkClaim(stream$, { fault });
  return forItems(stream$, (item) => decided(fault(item)), true);
}

function forItems<T>(stream$: Observable<T>, fault: (item: T) => string | null, isVacuous: boolean): Invariant {
  return located(({ over$, onUnused }) =>
    numbered(stream$).pipe(
      takeUntil(over$),
      whenEmpty(() => onUnused?.({ reason: withoutItems, isVacuous })),
      mergeMap(({ item, number }) => {
        const reason = fault(item);
        return reason === null ? EMPTY : of({ item, number, reason });
      }),
      catchError(failed),
    ),
  );
}

/**
 * Returns the invariant that some item satisfies the predicate within the deadline, counted from the start of the
 * watch.
 * @example eventually(cluster.storeLeader$, ({ term }) => term > 2, { within: '5s' });
 */
export function eventually<T>(stream$: Observable<T>, predicate: (item: T) => boolean, deadline: Deadline): Invariant {
  checkClaim(stream$, { predicate });
  const withinMs = millisecondsOf(deadline);
  return located(({ scheduler }) =>
    defer(() => {
      let last: Numbered<T | undefined> = { item: undefined, number: 0 };
      return numbered(stream$).pipe(
        tap((item) => {
          last = item;
        }),
        connect((items$) =>
          unlessMet(items$.pipe(filter(({ item }) => decided(predicate(item)))), withinMs, scheduler, () => last),
        ),
        catchError(failed),
      );
    }),
  );
}

/**
 * Returns the invariant that each cause is followed by an effect within the deadline. A cause can be its own effect.
 * `effect` is called with an item and the cause.
 * @example leadsTo(cluster.events$, (e) => e.type === 'killed', (e) => e.type === 'restarted', { within: '5s' });
 */
export function leadsTo<T>(
  stream$: Observable<T>,
  cause: (item: T) => boolean,
  effect: (item: T, cause: T) => boolean,
  deadline: Deadline,
): Invariant {
  checkClaim(stream$, { cause, effect });
  const withinMs = millisecondsOf(deadline);
  return located(({ scheduler, over$, onUnused }) =>
    numbered(stream$).pipe(
      connect((items$) =>
        items$.pipe(
          takeUntil(over$),
          filter(({ item }) => decided(cause(item))),
          whenEmpty(() =>
            onUnused?.({ reason: 'its cause never happened. Let the test bring it about', isVacuous: true }),
          ),
          mergeMap((begun) => {
            const effects$ = items$.pipe(
              startWith(begun),
              filter(({ item }) => decided(effect(item, begun.item))),
            );
            return unlessMet(effects$, withinMs, scheduler, () => begun);
          }),
        ),
      ),
      catchError(failed),
    ),
  );
}

/** Emits a breach if `met$` emits nothing in time, or completes before that. */
function unlessMet(
  met$: Observable<unknown>,
  withinMs: number,
  scheduler: SchedulerLike,
  about: () => Numbered<unknown>,
): Observable<Breach> {
  const isMet$ = met$.pipe(
    map(() => null),
    first(null, 'the stream completed before the expected item arrived'),
  );
  const isLate$ = timer(withinMs, scheduler).pipe(
    map(() => `the expected item did not arrive within ${goDuration(withinMs)}`),
  );
  return merge(isMet$, isLate$).pipe(
    take(1),
    filter((reason) => reason !== null),
    map((reason) => ({ ...about(), reason })),
  );
}

/** A promise would count as true. */
function decided<Result>(result: Result): Result {
  if (typeof (result as { readonly then?: unknown } | null | undefined)?.then !== 'function') return result;
  throw new TypeError('it has returned a promise. Make it synchronous, or move it to check');
}

function whenEmpty<T>(report: () => void): MonoTypeOperatorFunction<T> {
  return (items$) =>
    defer(() => {
      let isEmpty = true;
      return items$.pipe(tap({ next: () => (isEmpty = false), complete: () => isEmpty && report() }));
    });
}

function numbered<T>(stream$: Observable<T>): Observable<Numbered<T>> {
  return stream$.pipe(map((item, index) => ({ item, number: index + 1 })));
}

/** If a stream fails or a predicate throws, the claim cannot be checked any more. */
function failed(error: unknown): Observable<Breach> {
  return of({ item: error, number: 0, reason: `its stream or predicate failed: ${String(error)}` });
}

/** Throws ArgumentError. Otherwise a wrong argument would be reported as a violation. */
function checkClaim(stream$: unknown, functions: Readonly<Record<string, unknown>>): void {
  requireArgument('stream$', fields({ pipe: callback }, 'an Observable'), stream$);
  for (const [name, value] of Object.entries(functions)) requireArgument(name, callback, value);
}

function millisecondsOf(deadline: Deadline): number {
  requireArgument(
    'deadline',
    exactFields({ within: either('a time', number, text()) }, {}, "an object such as { within: '5s' }"),
    deadline,
  );
  const { within } = deadline;
  const ms = typeof within === 'number' ? within : parseGoDuration(within);
  if (ms === undefined || !(ms >= 0))
    throw new RangeError(`within must be a duration such as 500 or '5s', not ${within}`);
  return ms;
}

/** Remembers where an invariant was made, so that a report can show that line. */
function located(invariant: Invariant): Invariant {
  return Object.assign(invariant, { stack: new Error('claim').stack?.split('    at async ')[0] });
}
