/**
 * The point at which the lab sees the requests of a user's controller in simulation, and injects faults into them.
 * Requests for the election and for Events do not pass through it.
 */
import { defer, delayWhen, type Observable, of, timer } from 'rxjs';
import { utf8Text } from '../../../base/bytes.ts';
import { initialEventsEnd } from '../../../kubernetes/informers/watch-event.ts';
import type { ApiResponse, ApiStreamItem, ResourceRequest } from '../../../kubernetes/protocol/apiserver.ts';
import type { StreamContext } from '../../../runtime/actor/actor.ts';

export interface ControllerGate {
  /** Returns the response that the replica gets. `send` sends the request. */
  call(request: ResourceRequest, send: () => Promise<ApiResponse>): Promise<ApiResponse>;
  /** Is called for each watch that opens. Returns the delay of the changes after its first list. */
  watchLagMs(resource: string): number;
  /** Takes a line for the report. */
  note(text: string): void;
}

/** Returns the gate of the actor at a path, if it has one. */
export type FindGate = (path: string) => ControllerGate | undefined;

/** The gates of each simulation, by its `Universe`. */
export const controllerGates = new WeakMap<object, FindGate>();

/** Returns the context for a connection whose watches the gate can delay. */
export function withLateWatches(context: StreamContext, gate: ControllerGate): StreamContext {
  const watch$ = (request: ResourceRequest, items$: Observable<ApiStreamItem>): Observable<ApiStreamItem> =>
    defer(() => {
      const lagMs = gate.watchLagMs(request.resource);
      if (lagMs === 0) return items$;
      let isListing = request.parameters['sendInitialEvents'] === 'true';
      return items$.pipe(
        delayWhen((item) => {
          if (!isListing) return timer(lagMs, context.scheduler);
          isListing = !('bytes' in item && utf8Text(item.bytes).includes(initialEventsEnd));
          return of(null);
        }),
      );
    });
  const stream$: StreamContext['stream$'] = (source) =>
    watch$(source.body.request as ResourceRequest, context.stream$(source) as Observable<never>) as Observable<never>;
  return { ...context, stream$ };
}
