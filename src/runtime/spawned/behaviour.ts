/**
 * Checks the behaviour of a spawned actor, which is the object with handlers that its function returns, and converts
 * the results of these handlers to Observables.
 */
import { defer, from, isObservable, mergeMap, type Observable, type ObservableInput, of } from 'rxjs';
import {
  accepting,
  callback,
  either,
  exactFields,
  numberWithin,
  recordOf,
  requireArgument,
} from '../../base/argument-checks.ts';
import type { ActorBehaviour } from './define-actor.ts';

const handlers = recordOf(callback, 'functions by the name of their message');
const concurrency = either(
  'a whole number of at least 1',
  numberWithin('', { type: 'integer', minimum: 1 }),
  accepting('', (value) => value === Infinity),
);
const behaviourCheck = exactFields(
  {},
  { tells: handlers, asks: handlers, streams: handlers, run: callback, stop: callback, concurrency },
  '{ tells, asks, streams, run }',
);

/** Throws ArgumentError if the value is no behaviour. */
export function checkBehaviour(behaviour: unknown): asserts behaviour is ActorBehaviour {
  requireArgument('behaviour', behaviourCheck, behaviour);
}

export function isPromise<T>(result: T | PromiseLike<T>): result is PromiseLike<T> {
  return typeof (result as Partial<PromiseLike<T>> | null)?.then === 'function';
}

/** Calls a function, and emits the values of its Observable, the value of its Promise, or else its result. */
export function resultsOf$(call: () => unknown): Observable<unknown> {
  return defer(() => {
    const result = call();
    if (isObservable(result)) return result;
    return isPromise(result) ? from(result).pipe(mergeMap((value) => resultsOf$(() => value))) : of(result);
  });
}

/** Turns arrays and generators into Observables, as RxJS does, for `answers$`. */
export function streamed(result: unknown): unknown {
  const isData =
    typeof result !== 'object' ||
    result === null ||
    result instanceof Map ||
    result instanceof Set ||
    ArrayBuffer.isView(result);
  const isStream = !isData && (Symbol.iterator in result || Symbol.asyncIterator in result);
  return isStream ? from(result as ObservableInput<unknown>) : result;
}
