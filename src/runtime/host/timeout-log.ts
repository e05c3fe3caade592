/**
 * Records the timeouts that the user's code sets in a simulation, so that a search for failures can choose faults that
 * last longer than they do, and so that a test can wait for those that are pending.
 */
import type { PendingTimer } from '../ports/actor-scopes.ts';

/**
 * Only timeouts in this range are recorded. Any fault outlasts a shorter timer, and a longer one is more likely a
 * schedule than a timeout.
 */
const rangeMs = { min: 1_000, max: 600_000 };

/** The distinct durations, rounded up to whole seconds. */
export interface SeenTimeouts {
  /** The timeouts of programs and actors, and of requests to the cluster. */
  readonly ofProgramMs: readonly number[];
  /** The timeouts that the test's clients have set. */
  readonly ofClientsMs: readonly number[];
}

export class TimeoutLog {
  /** The timers of programs and actors that have neither fired nor been cleared. */
  readonly pending = new Set<PendingTimer>();
  readonly #ofProgramMs = new Set<number>();
  readonly #ofClientsMs = new Set<number>();
  readonly noteOfProgram = (delayMs: number): void => note(this.#ofProgramMs, delayMs);
  readonly noteOfClient = (delayMs: number): void => note(this.#ofClientsMs, delayMs);

  get seen(): SeenTimeouts {
    return { ofProgramMs: [...this.#ofProgramMs], ofClientsMs: [...this.#ofClientsMs] };
  }
}

function note(all: Set<number>, delayMs: number): void {
  if (delayMs >= rangeMs.min && delayMs <= rangeMs.max) all.add(1_000 * Math.ceil(delayMs / 1_000));
}
