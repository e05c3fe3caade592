/** Turns the handlers of an actor of the user, and what they return, into streams. */
import {
  defer,
  from,
  ignoreElements,
  isObservable,
  merge,
  mergeMap,
  type Observable,
  type ObservableInput,
  of,
  throwIfEmpty,
} from 'rxjs';
import { callback, exactFields, recordOf, requireArgument } from '../../base/argument-checks.ts';
import type { Effect } from '../../runtime/actor/effect.ts';
import type { ActorBehaviour } from './define-actor.ts';
import type { Inbox } from './inbox.ts';

const handlers = recordOf(callback, 'functions by the name of their message');
const behaviourCheck = exactFields({}, { tells: handlers, asks: handlers, run: callback }, '{ tells, asks, run }');

/** Emits the effects of a behaviour. Throws ArgumentError if it is none. */
export function behave$(behaviour: ActorBehaviour, inbox: Inbox): Observable<Effect> {
  requireArgument('behaviour', behaviourCheck, behaviour);
  const { tells = {}, asks = {} } = behaviour;
  const handled = Object.entries(tells).map(([type, handle]) =>
    inbox.tells$(type).pipe(mergeMap((message) => values$(handle.call(tells, message)))),
  );
  const answered = Object.entries(asks).map(([type, reply]) =>
    inbox.answers$(type, (request) => values$(reply.call(asks, request)).pipe(throwIfEmpty()), 'refuse'),
  );
  const work$ = defer(() => values$(behaviour.run?.()));
  return merge(...answered, merge(...handled, work$).pipe(ignoreElements()));
}

/** Emits the values of an Observable, the value of a Promise, or else the result itself. */
export function values$<T>(result: T | PromiseLike<T> | Observable<T>): Observable<T> {
  if (isObservable(result)) return result;
  const isPromise = typeof (result as Partial<PromiseLike<T>> | null)?.then === 'function';
  return isPromise ? from(result as PromiseLike<T>).pipe(mergeMap((value) => values$(value))) : of(result as T);
}

/** The same for `answers$`, where arrays and generators are streams, too. */
export function streamedValues$(result: unknown): Observable<unknown> {
  const isData =
    typeof result !== 'object' || result === null || [Map, Set, Uint8Array].some((type) => result instanceof type);
  const isStream = !isData && (Symbol.iterator in result || Symbol.asyncIterator in result);
  return isStream ? from(result as ObservableInput<unknown>) : values$(result);
}
