/**
 * The top of the supervision tree. It restarts crashed threads with exponential backoff, until they have crashed too
 * often. A spawned actor that escalates is restarted in the same way, but without its thread.
 */

import type { MonotonicMs } from '../../base/brand.ts';
import { Random } from '../../base/random.ts';
import { FaultRecord, restartByDefault, type Supervision } from '../actor/supervision.ts';
import type { FabricClock, FabricThreads } from './fabric.ts';
import type { Launcher } from './launcher.ts';
import { spawnedEntry } from './topology.ts';

export class ThreadSupervisor {
  readonly #fabric: FabricThreads & FabricClock;
  readonly #launcher: Launcher;
  #random: Random;
  readonly #records = new Map<string, FaultRecord>();
  readonly #onGivenUp: (thread: string) => void;
  readonly #givenUp = new Set<string>();
  #isClosed = false;

  constructor(
    fabric: FabricThreads & FabricClock,
    launcher: Launcher,
    seed: number,
    onGivenUp: (thread: string) => void,
  ) {
    this.#fabric = fabric;
    this.#launcher = launcher;
    this.#random = new Random(seed, 'thread-keeper');
    this.#onGivenUp = onGivenUp;
  }

  /** Restarts a thread that has crashed, or whose actor has failed too often and escalated. */
  onCrash(thread: string): void {
    if (!this.#isSupervised(thread)) return;
    this.#launcher.noteCrash(thread);
    const delayMs = this.#delayOf(thread, this.#policyOf(thread));
    if (delayMs === null) return this.#giveUp(thread);
    // If the thread's actor has ended for good, the thread restarts at once, so that its host can refuse the messages
    // that are waiting.
    const waitMs = this.#launcher.retired.has(thread) ? 0 : delayMs;
    this.#fabric.after(waitMs, () => this.startAgain(thread), { type: 'startThread', thread });
  }

  /** Restarts a spawned actor that has escalated a crash. */
  onEscalation(path: string): void {
    const incarnation = this.#launcher.incarnationAt(path);
    const delayMs = this.#delayOf(path);
    if (delayMs === null) this.#launcher.retired.add(path);
    else
      this.#fabric.after(delayMs, () => this.startActorAgain(path, incarnation), {
        type: 'startActor',
        path,
        incarnation,
      });
  }

  /** Does nothing if the actor was killed, removed or restarted since this incarnation ended. */
  startActorAgain(path: string, incarnation: number): void {
    const launcher = this.#launcher;
    const thread = launcher.topology.actorAt(path)?.thread.name;
    if (thread === undefined || this.#isClosed || !launcher.isListening(path)) return;
    // This fails if the thread crashes or the actor is being restarted, and the actor runs again in both cases.
    if (launcher.incarnationAt(path) === incarnation) launcher.startActorsAgain(thread, [path]).catch(() => {});
  }

  /** Forgets the crashes of a thread or an actor that was removed, because its name can be used again. */
  forget(name: string): void {
    this.#records.delete(name);
    this.#givenUp.delete(name);
  }

  /** Restarts a thread that has crashed, if the topology still has it. */
  startAgain(thread: string): void {
    if (this.#isSupervised(thread)) this.#launcher.startAgain(thread).catch(() => this.onCrash(thread));
  }

  /** Returns whether a thread has crashed so often that it is no longer restarted. */
  hasGivenUp(thread: string): boolean {
    return this.#givenUp.has(thread);
  }

  /** Takes over the state of `former`, when this cluster is a fork of its cluster. */
  inherit(former: ThreadSupervisor): void {
    this.#random = former.#random.copy();
    for (const [thread, record] of former.#records) this.#records.set(thread, record.copy());
    for (const thread of former.#givenUp) this.#givenUp.add(thread);
  }

  /** See Random.reseed. */
  reseed(seed: number): void {
    this.#random.reseed(seed);
  }

  #giveUp(thread: string): void {
    void this.#fabric.killThread(thread);
    this.#onGivenUp(thread);
  }

  /**
   * A spawned actor's own thread has the actor's name, and restarts with the actor's backoff. If the actor stops at its
   * restart limit, the limit does not apply to the thread, because the actor is retired instead.
   */
  #policyOf(thread: string): Supervision {
    const { thread: design, actor } = this.#launcher.topology.actorAt(thread) ?? {};
    const own = design?.entry === spawnedEntry ? actor?.supervision : undefined;
    if (own?.type !== 'restart') return restartByDefault;
    return own.stopsAtLimit === true ? { ...own, restartsMax: Infinity } : own;
  }

  /** Records a crash. Returns the delay of the restart, or null after too many crashes. */
  #delayOf(name: string, policy: Supervision = restartByDefault): number | null {
    const record = this.#records.get(name) ?? new FaultRecord(policy);
    this.#records.set(name, record);
    const decision = record.decide(this.#fabric.monotonicMs() as MonotonicMs, this.#random);
    if (decision.type === 'restart') this.#givenUp.delete(name);
    else this.#givenUp.add(name);
    return decision.type === 'restart' ? decision.afterMs : null;
  }

  #isSupervised(thread: string): boolean {
    const isInTopology = this.#launcher.topology.threads.has(thread);
    return isInTopology && !this.#isClosed && !this.#launcher.isDownOnPurpose(thread);
  }

  close(): void {
    this.#isClosed = true;
  }
}
