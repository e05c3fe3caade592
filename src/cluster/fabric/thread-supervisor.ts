/**
 * The top of the supervision tree. It restarts crashed threads with growing pauses, until they have crashed too often.
 */

import type { MonotonicMs } from '../../base/brand.ts';
import { Random } from '../../base/random.ts';
import { FaultRecord, restartByDefault } from '../../runtime/actor/supervision.ts';
import type { Fabric } from './fabric.ts';
import type { Launcher } from './launcher.ts';

export class ThreadSupervisor {
  readonly #fabric: Fabric;
  readonly #launcher: Launcher;
  #random: Random;
  readonly #records = new Map<string, FaultRecord>();
  readonly #onGivenUp: (thread: string) => void;
  #isClosed = false;

  constructor(fabric: Fabric, launcher: Launcher, seed: number, onGivenUp: (thread: string) => void) {
    this.#fabric = fabric;
    this.#launcher = launcher;
    this.#random = new Random(seed, 'thread-keeper');
    this.#onGivenUp = onGivenUp;
  }

  /** Restarts a thread that has crashed, or whose actor has failed too often and escalated. */
  onCrash(thread: string): void {
    if (!this.#isKept(thread)) return;
    this.#launcher.noteCrash(thread);
    const record = this.#records.get(thread) ?? new FaultRecord(restartByDefault);
    this.#records.set(thread, record);
    const decision = record.decide(this.#fabric.monotonicMs() as MonotonicMs, this.#random);
    if (decision.type !== 'restart') {
      this.#onGivenUp(thread);
      return;
    }
    this.#fabric.after(decision.afterMs, () => this.startAgain(thread), {
      type: 'startThread',
      thread,
    });
  }

  /** Restarts a thread that has crashed, if the topology still has it. */
  startAgain(thread: string): void {
    if (this.#isKept(thread)) this.#launcher.startAgain(thread).catch(() => this.onCrash(thread));
  }

  /** Takes over the state of `former`, when this cluster is a fork of its cluster. */
  inherit(former: ThreadSupervisor): void {
    this.#random = former.#random.copy();
    for (const [thread, record] of former.#records) this.#records.set(thread, record.copy());
  }

  /** See Random.divert. */
  divert(seed: number): void {
    this.#random.divert(seed);
  }

  #isKept(thread: string): boolean {
    const isPlanned = this.#launcher.topology.threads.has(thread);
    return isPlanned && !this.#isClosed && !this.#launcher.isDownOnPurpose(thread);
  }

  close(): void {
    this.#isClosed = true;
  }
}
