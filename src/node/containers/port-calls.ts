/**
 * Lets the container runtime of a node send commands to the Programs port, and calls back when each has completed. The
 * runtime is a pure actor; the port does its I/O, such as starting real programs.
 */

import type { ProgramsCommand, ProgramsEvent } from '../../kubernetes/ports/programs-port.ts';
import type { Effect } from '../../runtime/actor/effect.ts';

/** The event for a completed command. */
export type Completion = Extract<ProgramsEvent, { readonly id: number }>;
type WithId = Extract<ProgramsCommand, { readonly id: number }>;
type WithoutId<Command> = Command extends unknown ? Omit<Command, 'id'> : never;

const programsPort = 'programs';

/** Returns the effect that sends a command to the port. */
export function toPort(command: ProgramsCommand): Effect {
  return { type: 'io', port: programsPort, command };
}

export class PortCalls {
  readonly #waiting = new Map<number, (completion: Completion) => void>();
  #lastId = 0;

  /** Returns the effect that sends a command. `onCompletion` is called when the port has completed it. */
  call(command: WithoutId<WithId>, onCompletion: (completion: Completion) => void): Effect {
    this.#lastId += 1;
    this.#waiting.set(this.#lastId, onCompletion);
    return toPort({ ...command, id: this.#lastId } as WithId);
  }

  complete(completion: Completion): void {
    const onCompletion = this.#waiting.get(completion.id);
    this.#waiting.delete(completion.id);
    onCompletion?.(completion);
  }
}
