/**
 * Decides when virtual time passes for a program that waits for an Observable. The simulator cannot know whether a
 * program waits for a subscription or only records it. So it checks whether the program is idle: for a moment the
 * program makes no call to the cluster, and has no timer, file or socket open that it opened since its last call. Then
 * time passes until something changes: a call, a subscription, or work of the program itself. So the clock stands still
 * while a program with an open subscription reads a file, and equal seeds give equal runs.
 *
 * The guess was right if the program goes on in reaction to the simulation. If something real wakes it instead, real
 * time has decided how much virtual time has passed, and the program gets a warning.
 */

import type { FabricEnvironment, FileJobs } from './environment.ts';

export interface IdleProgramOptions {
  readonly environment: FabricEnvironment;
  /** Returns whether the program awaits a call to the cluster. */
  readonly isCalling: () => boolean;
  /** Returns whether the simulator is still finishing an earlier call. */
  readonly isSimulating: () => boolean;
  /** Lets time pass until the returned function is called. */
  readonly letTimePass: () => () => void;
  readonly warn: (text: string) => void;
}

/** How often the program is checked, in real milliseconds. */
const quietMs = 20;
/**
 * After this time, a program counts as idle even if it has other work. The work may not end by itself: it can be a
 * timeout around the awaited Observable, or a server.
 */
const maxWaitMs = 1_000;

const realTimeWarning =
  'virtual time has passed while your program waited for something real, because it had a subscription or a watch open. So the seed will not repeat this run, and leases may have expired. Subscribe after the real work, or wait with cluster.sleep';

export class IdleProgram {
  readonly #options: IdleProgramOptions;
  #subscriptions = 0;
  /** The resources that kept the program running when it last called the cluster, by type. */
  #known: ReadonlyMap<string, number> = new Map();
  /** Those since the last call. */
  #fileJobs: FileJobs | undefined;
  #cancelCheck: (() => void) | undefined;
  #stopTime: (() => void) | null = null;
  /** Set when time passes, until the program goes on: whether it was idle then, or had other work for too long. */
  #guess: 'idle' | 'overdue' | null = null;
  #isReacting = false;

  constructor(options: IdleProgramOptions) {
    this.#options = options;
  }

  /** True while time passes because the program is idle. */
  get isWaiting(): boolean {
    return this.#stopTime !== null;
  }

  subscribed(): void {
    this.#subscriptions += 1;
    this.changed();
  }

  unsubscribed(): void {
    this.#subscriptions -= 1;
    this.changed();
  }

  /** Must be called when the program has called the cluster, or when such a call has ended. */
  changed(): void {
    if (this.#guess !== null && !this.#isReacting) this.#options.warn(realTimeWarning);
    this.#guess = null;
    this.#halt();
    this.#fileJobs?.stop();
    this.#fileJobs = undefined;
    if (this.#subscriptions === 0 || this.#options.isCalling()) return;
    this.#known = activeResources(this.#options.environment);
    this.#fileJobs = this.#options.environment.watchFileJobs?.();
    this.#scheduleCheck(maxWaitMs);
  }

  /** Must be called before the simulation calls the program. */
  mayReact(): void {
    if (this.#guess === null || this.#isReacting) return;
    this.#isReacting = true;
    this.#options.environment.afterMicrotasks?.(() => (this.#isReacting = false));
  }

  /** Must be called when the program has reacted to a reply or an item. */
  reacted(): void {
    if (!this.isWaiting || !this.#isWorking()) return;
    if (this.#guess === 'idle') this.#guess = null;
    this.#halt();
    this.#scheduleCheck(maxWaitMs);
  }

  #scheduleCheck(leftMs: number): void {
    this.#cancelCheck = this.#options.environment.after(quietMs, () => {
      // After a stall of the process, this timer can fire before the simulator has stopped. That must not change the
      // run.
      if (this.#options.isSimulating()) this.#scheduleCheck(leftMs);
      // The timer that runs this function still counts until the function returns.
      else if (leftMs > 0 && this.#isWorking(1)) this.#scheduleCheck(leftMs - quietMs);
      else {
        this.#guess ??= leftMs > 0 ? 'idle' : 'overdue';
        this.#stopTime = this.#options.letTimePass();
      }
    });
  }

  #halt(): void {
    this.#cancelCheck?.();
    const stopTime = this.#stopTime;
    this.#stopTime = null;
    stopTime?.();
  }

  #isWorking(ownTimers = 0): boolean {
    if ((this.#fileJobs?.count() ?? 0) > 0) return true;
    const own = (type: string): number => (type === 'Timeout' ? ownTimers : 0);
    return [...activeResources(this.#options.environment)].some(
      ([type, count]) => count - own(type) > (this.#known.get(type) ?? 0),
    );
  }
}

/** Counts the resources that keep this process running, by type. */
function activeResources(environment: FabricEnvironment): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const type of environment.activeResources()) counts.set(type, (counts.get(type) ?? 0) + 1);
  return counts;
}
