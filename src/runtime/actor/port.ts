/**
 * The interface of ports. A port is an actor's only access to I/O, such as a disk or a listening socket: the actor
 * sends it commands and receives events. Real threads use the ports in src/platform/io, and simulated threads use
 * simulated ports with the same commands and events.
 */
import type { Address } from './address.ts';

/** An open port of an actor. */
export interface Port<Command = unknown> {
  /**
   * Carries out a command from an `io` effect. Can emit events before it returns, because events are queued like other
   * inputs.
   */
  handle(command: Command): void;
  /** The actor has ended. The port must release everything and emit no more events. */
  close(isKilled?: boolean): void;
  /** Is called when the port opens, and when the faults may have changed. For ports whose sockets act by themselves. */
  noteFaults?(faults: PortFaults): void;
}

/** The injected faults of the actor that has a port. */
export interface PortFaults {
  readonly isPaused: boolean;
  /** Returns whether all messages to an actor, or all from it, are lost. */
  readonly isCutFrom: (path: string) => boolean;
  /** Returns the faults of another actor. Its pause shows only if it is an `ActorFaultRule`, which all hosts know. */
  readonly of: (path: string) => PortFaults;
}

/**
 * Opens a port for an actor that starts, with the arguments of the actor. `emit` sends an event to that actor, and does
 * nothing after `close`.
 */
export type OpenPort<Event = unknown, Args = unknown> = (
  emit: (event: Event) => void,
  self: Address,
  args: Args,
) => Port;
