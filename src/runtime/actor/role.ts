import type { Actor, ActorContext, ActorIncarnation, AnyActor, StepMachine } from './actor.ts';
import type { AnyEvents, PortEvents } from './input.ts';
import { Pipeline } from './pipeline.ts';
import type { OpenPort } from './port.ts';
import type { AnyProtocol, Protocol } from './protocol.ts';
import { StepMachineIncarnation } from './step-machine.ts';

/** A type of actor that a host can start by name, with the ports that it uses. */
export interface Role {
  readonly name: string;
  /** Starts an incarnation of the actor. Throws to refuse the start. */
  readonly start: (args: unknown, context: ActorContext) => ActorIncarnation;
  readonly ports?: Readonly<Record<string, OpenPort>>;
  /**
   * True if messages wait while an actor of this role restarts or is paused. Watchers then see `restarting`. Without
   * it, senders get `noSuchActor` at once, so that they can fail over.
   */
  readonly holdsMessages?: boolean;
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
  return { name, start, ...(ports === undefined ? {} : { ports }) };
}
