import type { Actor, ActorIncarnation, AnyActor, IncarnationContext, StepMachine } from './actor.ts';
import type { AnyEvents, InputBody, PortEvents } from './input.ts';
import { Pipeline } from './pipeline.ts';
import type { OpenPort } from './port.ts';
import type { AnyProtocol, Protocol } from './protocol.ts';
import { StepMachineIncarnation } from './step-machine.ts';

/**
 * A role is a type of actor that a host can start by name: its code, together with the ports through which it does I/O.
 * Each thread is started with the list of roles that it can run.
 */
export interface Role {
  readonly name: string;
  /** Starts an incarnation of the actor. Throws to refuse the start. */
  readonly start: (args: unknown, context: IncarnationContext) => ActorIncarnation;
  readonly ports?: Readonly<Record<string, OpenPort>>;
  /** The name by which fault rules know the server that the port `grpc` calls. */
  readonly grpcPeer?: string;
  /**
   * True for the actors of users. Messages wait while one of them restarts or is paused, and watchers see `restarting`.
   * The senders to a built-in actor get `noSuchActor` at once instead, so that they can fail over.
   */
  readonly isSpawned?: boolean;
  /**
   * For code that takes some inputs through Promises, which only settle between turns. Returns whether the input
   * `next` has to wait for the next turn after `previous`. Statuses and stops then also keep their place among the
   * messages, instead of going first.
   */
  readonly mustYield?: (previous: InputBody['type'], next: InputBody['type']) => boolean;
  readonly describeTell?: StepMachine<unknown, unknown>['describeTell'];
  /** Returns the arguments of a child, for actors whose children inherit some of theirs, and follow their changes. */
  readonly childArgs?: (parentArgs: unknown, ownArgs: unknown) => unknown;
}

type RoleParts<Args, State, P extends Protocol, Events extends PortEvents> = {
  readonly name: string;
  /** Opens the port for each type of events. A simulation can do without some ports. */
  readonly ports?: { readonly [Port in keyof Events]?: OpenPort<Events[Port], Args> };
} & ({ readonly actor: Actor<Args, P, Events> } | { readonly machine: StepMachine<Args, State, P, Events> });

/**
 * Makes a role from the code of an actor. The types of arguments, messages and events are erased only here, because a
 * host passes them on without knowing them. The senders were checked: addresses carry the protocol of their actors, and
 * ports have the events of theirs.
 */
export function defineRole<
  Args,
  State = unknown,
  P extends Protocol = AnyProtocol,
  Events extends PortEvents = AnyEvents,
>(parts: RoleParts<Args, State, P, Events>): Role {
  const { name } = parts;
  const ports = parts.ports as Role['ports'];
  const start: Role['start'] =
    'actor' in parts
      ? (args, context) => new Pipeline(parts.actor as AnyActor, args, context)
      : (args, context) =>
          new StepMachineIncarnation(parts.machine as unknown as StepMachine<unknown, unknown>, args, context);
  const describeTell = 'machine' in parts ? parts.machine.describeTell : undefined;
  return { name, start, describeTell, ...(ports === undefined ? {} : { ports }) };
}
