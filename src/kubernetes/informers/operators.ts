/** RxJS operators that several actors use. */

import {
  catchError,
  connect,
  exhaustMap,
  filter,
  type MonoTypeOperatorFunction,
  Observable,
  type OperatorFunction,
  retry,
  type SchedulerLike,
  startWith,
  throwError,
  timer,
} from 'rxjs';
import type { StreamContext } from '../../runtime/actor/actor.ts';
import { AskFailedError, StreamEndedError } from '../../runtime/actor/failure.ts';
import { askRequest } from '../../runtime/actor/messages.ts';
import type { BalancerRef } from '../protocol/balancer.ts';

/**
 * Emits each member of the result of `list`. This is like `mergeMap` for arrays, but without an inner Observable for
 * each value, because watches deliver thousands of values a second.
 */
export function eachOf<T, Member>(list: (value: T) => Iterable<Member>): OperatorFunction<T, Member> {
  return (source$) =>
    new Observable((subscriber) =>
      source$.subscribe({
        next: (value) => {
          try {
            for (const member of list(value)) subscriber.next(member);
          } catch (error: unknown) {
            subscriber.error(error);
          }
        },
        error: (error: unknown) => subscriber.error(error),
        complete: () => subscriber.complete(),
      }),
    );
}

/**
 * Runs streams for their side effects. Passes on their errors, and never completes. It needs a third of the memory of
 * `merge` and `ignoreElements`, which counts in the actors that each of thousands of nodes has.
 */
export function silently(...sources: readonly Observable<unknown>[]): Observable<never> {
  return new Observable((subscriber) => {
    const observer = { error: (error: unknown): void => subscriber.error(error) };
    for (const source$ of sources) subscriber.add(source$.subscribe(observer));
  });
}

/** Builds streams when the first input arrives that needs them. They receive that input and all later ones. */
export function onDemand<In, Out>(
  isNeeded: (input: In) => boolean,
  build: (inputs$: Observable<In>) => Observable<Out>,
): OperatorFunction<In, Out> {
  return (inputs$) =>
    inputs$.pipe(
      filter(isNeeded),
      exhaustMap((first) => inputs$.pipe(startWith(first), connect(build))),
    );
}

/**
 * Continues with the result of `other` if another actor has not replied. Other errors are faults and are passed on.
 */
export function onNoReply<T, Other>(other: () => Observable<Other>): OperatorFunction<T, T | Other> {
  return catchError((error: unknown) => {
    if (error instanceof AskFailedError) return other();
    throw error;
  });
}

/**
 * Subscribes again if another actor has not replied or has ended its stream. Other errors are faults and are passed
 * on.
 */
export function retryAfter<T>(pauseMs: number, scheduler: SchedulerLike): MonoTypeOperatorFunction<T> {
  return retry({
    delay: (error: unknown) => {
      const isOthers = error instanceof AskFailedError || error instanceof StreamEndedError;
      return isOthers ? timer(pauseMs, scheduler) : throwError(() => error);
    },
  });
}

const readyTimeoutMs = 30_000;
const retryMs = 1_000;

/** Emits once when the cluster's address is served. `balancer` is the path of the balancer. */
export function whenServing$(balancer: BalancerRef, { ask$, scheduler }: StreamContext): Observable<unknown> {
  return ask$(askRequest(balancer, 'address', null, readyTimeoutMs)).pipe(retryAfter(retryMs, scheduler));
}
