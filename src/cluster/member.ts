/**
 * A member of a cluster (`master-0`, `node-2`), or a part of one (`master-0/store`), that can be killed, paused and
 * restarted.
 */

import type { SlownessOptions } from '../runtime/fabric/slowdown.ts';
import { checkCalls } from '../runtime/spawned/checked-calls.ts';
import { memberCalls } from './cluster-calls.ts';
import type { Faults } from './fabric/faults.ts';
import { ClusterOptionsError } from './options/options.ts';

type MemberFaults = Pick<Faults, 'kill' | 'pause' | 'slow' | 'resume' | 'restart'>;

/** The handle of a master, a node or one of their components, for injecting faults. */
export class Member {
  readonly name: string;
  readonly #faults: MemberFaults;

  constructor(faults: MemberFaults, name: string) {
    this.#faults = faults;
    this.name = name;
  }

  /** Kills the threads of this member immediately, like `kill -9`. They stay down until `restart`. */
  kill(): Promise<void> {
    return this.#faults.kill(this.name);
  }

  /**
   * Pauses this member immediately, like SIGSTOP. The other members are not notified. With `forMs`, it resumes after
   * that time.
   */
  pause(options: { readonly forMs?: number } = {}): Promise<void> {
    return this.#faults.pause(this.name, options);
  }

  /** Throttles this member, so that it runs for only `runMs` out of every `ofMs` milliseconds, until `resume`. */
  slow(options: SlownessOptions): Promise<void> {
    return this.#faults.slow(this.name, options);
  }

  /** Resumes this member if it is paused or throttled. */
  resume(): Promise<void> {
    return this.#faults.resume(this.name);
  }

  /** Restarts this member. If it is running, it is killed first. */
  restart(): Promise<void> {
    return this.#faults.restart(this.name);
  }
}

checkCalls(Member, (message) => new ClusterOptionsError(message), memberCalls);
