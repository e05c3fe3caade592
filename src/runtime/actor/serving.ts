/**
 * Serves requests and subscriptions of other actors, each with its own Observable. The counterpart is Interactions.
 * When the asking actor is gone, its Observable is unsubscribed. An error of such an Observable is a fault of this
 * actor, except for a StreamEndedError, which gives the subscriber the reason for the end of the stream.
 */
import {
  catchError,
  concat,
  endWith,
  filter,
  finalize,
  ignoreElements,
  map,
  merge,
  mergeMap,
  type Observable,
  of,
  Subject,
  take,
  takeUntil,
  tap,
} from 'rxjs';
import type { Effect } from './effect.ts';
import { StreamEndedError } from './failure.ts';
import type { Input, RequestId, StreamId } from './input.ts';
import { ofType } from './inputs.ts';
import type { ItemOf, Protocol, ReplyOf, RequestOf } from './protocol.ts';

export interface Subscription<Request> {
  readonly request: Request;
  /** The number of items that may be emitted. */
  readonly credit: number;
  /** Emits the number of additional items that may be emitted. */
  readonly more$: Observable<number>;
}

/** Responds to each ask of one type with the first value that `respond` returns. */
export function replies<P extends Protocol, Type extends keyof P['asks'] & string>(
  inputs$: Observable<Input<P>>,
  type: Type,
  respond: (request: RequestOf<P['asks'][Type]>, timeoutMs: number) => Observable<ReplyOf<P['asks'][Type]>>,
): Observable<Effect> {
  const pending = new Map<RequestId, Subject<void>>();
  const cancelled$ = inputs$.pipe(
    ofType('cancelled'),
    tap(({ request }) => pending.get(request)?.next()),
    ignoreElements(),
  );
  const replies$ = inputs$.pipe(
    ofType('ask'),
    filter(({ body }) => body.type === type),
    mergeMap(({ request, body, timeoutMs }) => {
      const left$ = new Subject<void>();
      pending.set(request, left$);
      return respond(body.request as RequestOf<P['asks'][Type]>, timeoutMs).pipe(
        take(1),
        map((reply): Effect => ({ type: 'reply', request, body: reply })),
        takeUntil(left$),
        finalize(() => pending.delete(request)),
      );
    }),
  );
  return merge(cancelled$, replies$);
}

/** Publishes the Observable that `open` returns to each subscriber of one type of stream. */
export function publishes<P extends Protocol, Type extends keyof P['streams'] & string>(
  inputs$: Observable<Input<P>>,
  type: Type,
  open: (subscription: Subscription<RequestOf<P['streams'][Type]>>) => Observable<ItemOf<P['streams'][Type]>>,
): Observable<Effect> {
  /** Credit grants for each subscriber. Completes when the subscriber leaves. */
  const grants = new Map<StreamId, Subject<number>>();
  const granted$ = inputs$.pipe(
    tap((input) => {
      if (input.type === 'credit') grants.get(input.stream)?.next(input.messages);
      else if (input.type === 'unsubscribed') grants.get(input.stream)?.complete();
    }),
    ignoreElements(),
  );
  const published$ = inputs$.pipe(
    ofType('subscribed'),
    filter(({ body }) => body.type === type),
    mergeMap(({ stream, credit, body }) => {
      const more$ = new Subject<number>();
      grants.set(stream, more$);
      const request = body.request as RequestOf<P['streams'][Type]>;
      return publication$(stream, open({ request, credit, more$ })).pipe(
        takeUntil(more$.pipe(ignoreElements(), endWith(null))),
        finalize(() => grants.delete(stream)),
      );
    }),
  );
  return merge(granted$, published$);
}

function publication$(stream: StreamId, items$: Observable<unknown>): Observable<Effect> {
  const emitted$ = items$.pipe(map((body): Effect => ({ type: 'emit', stream, body })));
  return concat(emitted$, of<Effect>({ type: 'end', stream, reason: 'completed' })).pipe(
    catchError((error: unknown) => {
      if (error instanceof StreamEndedError) return of<Effect>({ type: 'end', stream, reason: error.reason });
      throw error;
    }),
  );
}
