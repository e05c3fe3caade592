/**
 * RxJS operators with which an actor selects from its stream of inputs, such as the tells of one type or the events of
 * one port.
 */
import { filter, map, type Observable, type OperatorFunction } from 'rxjs';
import type { Effect } from './effect.ts';
import type { Input, PortEvents } from './input.ts';
import type { AnyProtocol, Protocol } from './protocol.ts';

/** Emits only inputs of one type. */
export function ofType<I extends { readonly type: string }, Type extends I['type']>(
  type: Type,
): OperatorFunction<I, Extract<I, { type: Type }>> {
  return filter((input): input is Extract<I, { type: Type }> => input.type === type);
}

/** Emits the messages of one type of tell, without their envelope. */
export function tells<P extends Protocol, Type extends keyof P['tells'] & string>(
  inputs$: Observable<Input<P>>,
  type: Type,
): Observable<P['tells'][Type]> {
  return inputs$.pipe(
    ofType('tell'),
    map(({ body }) => body),
    filter((body) => body.type === type),
    map((body) => body.message as P['tells'][Type]),
  );
}

/** Emits the events of one port. */
export function eventsOf<Events extends PortEvents, Port extends keyof Events & string>(
  inputs$: Observable<Input<AnyProtocol, Events>>,
  port: Port,
): Observable<Events[Port]> {
  const all$: Observable<{ readonly type: string }> = inputs$;
  return all$.pipe(
    filter((input): input is PortInput<Events[Port]> => input.type === 'io' && (input as PortInput).port === port),
    map(({ event }) => event),
  );
}

interface PortInput<Event = unknown> {
  readonly type: string;
  readonly port: string;
  readonly event: Event;
}

/** Ends an actor as soon as it is asked to stop. For actors that have nothing to finish. */
export function stopsAtOnce(inputs$: Observable<Input>): Observable<Effect> {
  return inputs$.pipe(
    ofType('stop'),
    map(() => ({ type: 'stop' })),
  );
}
