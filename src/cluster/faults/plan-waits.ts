/**
 * The timers of one running fault plan. Each has a name, so that a fork of the cluster can take it over: the timers are
 * part of the replayed simulation, so they fire in the fork at the same moments as in the original.
 */
import type { FabricClock } from '../../runtime/fabric/fabric.ts';
import type { ScheduledTask } from '../fabric/cluster-fabric.ts';

interface Wait {
  readonly end: () => void;
  readonly cancel: () => void;
}

export class PlanWaits {
  readonly #fabric: FabricClock<ScheduledTask>;
  readonly #plan: number;
  readonly #open = new Map<string, Wait>();
  /** The open waits of the original, which have timers already. */
  readonly #planned: Set<string>;

  /** `plan` is the number of the plan in its cluster, and `planned` has the open waits of the original. */
  constructor(fabric: FabricClock<ScheduledTask>, plan: number, planned: readonly string[]) {
    this.#fabric = fabric;
    this.#plan = plan;
    this.#planned = new Set(planned);
  }

  /** Returns the names of the open waits. */
  open(): readonly string[] {
    return [...this.#open.keys()];
  }

  /** Calls `run` at the given time, or when all waits are ended. The returned function cancels this. */
  begin(name: string, untilMs: number, run: () => void): () => void {
    const task = { type: 'faultPlan', plan: this.#plan, wait: name } as const;
    const end = (): void => {
      this.#open.delete(name);
      run();
    };
    const delayMs = untilMs - this.#fabric.trueMs();
    const cancel = this.#planned.delete(name) ? () => {} : this.#fabric.after(delayMs, end, task);
    this.#open.set(name, { end, cancel });
    return () => {
      cancel();
      if (this.#open.get(name)?.cancel === cancel) this.#open.delete(name);
    };
  }

  /** Ends a wait whose time is over. */
  end(name: string): void {
    this.#open.get(name)?.end();
  }

  endAll(): void {
    for (const { end, cancel } of this.#open.values()) {
      cancel();
      end();
    }
  }
}
