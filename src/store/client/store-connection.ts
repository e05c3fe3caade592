/**
 * The connection and the clock that a client of the store needs. In the user's main program, they come from the bridge
 * (its connection to the actors) and from the fabric (the real threads or the simulator that run the actors). An actor
 * that the user has spawned provides them from its own context.
 */
import type { Observable } from 'rxjs';
import type { AskOutcome } from '../../runtime/actor/flow.ts';
import type { WaitClock } from '../../waiting/deadline.ts';
import type { StoreRef, WatchItem, WatchRequest } from '../protocol/store.ts';
import type { StoreReply, StoreRequest } from '../replica/store-request.ts';

export interface StoreConnection {
  /** Emits when the cluster has ended, also to later subscribers. */
  readonly closed$: Observable<void>;
  ask(
    to: StoreRef,
    body: { readonly type: 'request'; readonly request: StoreRequest },
    timeoutMs: number,
  ): Promise<AskOutcome<StoreReply>>;
  stream(to: StoreRef, body: { readonly type: 'watch'; readonly request: WatchRequest }): Observable<WatchItem>;
}

/** See `FabricClock` in src/runtime/fabric/fabric.ts. */
export interface StoreClock extends WaitClock {
  after(delayMs: number, run: () => void): () => void;
  drive<T>(promise: Promise<T>): Promise<T>;
  observable<T>(source$: Observable<T>): Observable<T>;
}
