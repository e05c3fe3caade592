/**
 * The simulated cluster of the playground, whose time advances only on request, and the record of the calls that the
 * user has made to it.
 *
 * An exported test that sleeps until the time of each call gets the same run, no matter in which increments time was
 * advanced here. That holds because calls are made at whole milliseconds, which a sleep reaches without a rounding
 * error, and never at the time of another event, whose order would depend on when the sleep began.
 */

import { must } from '../../../base/assert.ts';
import type { LockHandle } from '../../../cluster/api/coordination.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import type { SimulatedFabric } from '../../../cluster/fabric/simulated-fabric.ts';
import { ClusterOptionsError } from '../../../cluster/options/options.ts';
import type { SentMessage } from '../../../runtime/host/inspector.ts';
import { problemOfFaults, problemOfHealing } from '../dashboard/core/fault-views.ts';
import { withoutCommands } from './core/advice.ts';
import {
  type Action,
  applyOptions,
  type Call,
  callProblem,
  type Holder,
  lockOptions,
  type Performed,
} from './core/calls.ts';
import { playgroundActionsMax, playgroundRunMsMax } from './core/limits.ts';

/** Only one method may run at a time. Between them, time stands still. */
export class Session {
  readonly #cluster: Cluster;
  readonly #fabric: SimulatedFabric;
  readonly #performed: Performed[] = [];
  /** The lock of each holder. It is null while the holder waits for the lock, and if acquiring it has failed. */
  readonly #locks = new Map<Holder, LockHandle | null>();
  #planned: readonly Action[];
  #release: () => void = () => {};

  /**
   * The `planned` actions come from a link that is replayed. Each happens when its time comes, unless `perform` is
   * called before.
   */
  constructor(cluster: Cluster, planned: readonly Action[]) {
    this.#cluster = cluster;
    this.#fabric = cluster.inspection.clock as SimulatedFabric;
    this.#planned = planned;
    this.#hold();
    void this.#fabric.drive(new Promise(() => {}));
  }

  get performed(): readonly Performed[] {
    return this.#performed;
  }

  get hasPlannedActions(): boolean {
    return this.#planned.length > 0;
  }

  /** The actions so far, and those that are still planned. */
  get actions(): readonly Action[] {
    return [...this.#performed.map(({ action }) => action), ...this.#planned];
  }

  /** The number of the latest message that was sent. */
  get lastMessage(): number {
    return this.#fabric.universe.messages.last;
  }

  async advanceTo(atMs: number): Promise<void> {
    while (this.#cluster.nowMs() < atMs) await this.#runUntil(atMs);
  }

  /**
   * Advances to where another session of this run stood. The time alone does not say which events of that moment had
   * happened, so this first runs until `lastMessage` is sent.
   */
  async returnTo(atMs: number, lastMessage: number): Promise<void> {
    while (this.lastMessage < lastMessage && this.#cluster.nowMs() <= atMs) await this.#runUntil(atMs + 1, true);
    await this.advanceTo(atMs);
  }

  /** Runs until an event sends a wanted message, at most for `limitMs`. Resolves with its wanted messages. */
  async step(limitMs: number, isWanted = (_message: SentMessage): boolean => true): Promise<readonly SentMessage[]> {
    const { listeners } = this.#fabric.universe.messages;
    const sent: SentMessage[] = [];
    const listener = (message: SentMessage): void => void (isWanted(message) && sent.push(message));
    const untilMs = this.#cluster.nowMs() + limitMs;
    listeners.add(listener);
    while (sent.length === 0 && this.#cluster.nowMs() < untilMs) await this.#runUntil(untilMs, true);
    listeners.delete(listener);
    return sent;
  }

  /**
   * Advances to the next free moment, and resolves with it. That is a whole millisecond at which no other event is due
   * and the client that makes the calls is not paused.
   */
  async reachFreeMoment(): Promise<number> {
    for (;;) {
      const atMs = Math.floor(this.#cluster.nowMs()) + 1;
      const nextMs = Math.min(this.#fabric.universe.nextAtMs ?? Infinity, this.#planned[0]?.atMs ?? Infinity);
      const isFree = atMs < nextMs && !this.#cluster.inspection.isClientPaused();
      await this.#runUntil(isFree ? atMs : nextMs);
      if (isFree) return atMs;
    }
  }

  /**
   * Begins a call, and drops the planned actions. `done` gets the reason why the call failed, or null. Rejects with
   * ClusterOptionsError if the call cannot be a part of the run.
   */
  async perform(call: Call, done: (problem: string | null) => void = () => {}): Promise<void> {
    const problem = callProblem('the call', call) ?? this.#blockerOf(call);
    if (problem !== null) throw new ClusterOptionsError(problem);
    this.#planned = [];
    this.#begin({ atMs: await this.reachFreeMoment(), ...call }, done);
    await this.#reacted();
  }

  #blockerOf(call: Call): string | null {
    if (this.#performed.length >= playgroundActionsMax || this.#cluster.nowMs() >= playgroundRunMsMax)
      return `a run has at most ${playgroundActionsMax} actions and lasts at most a day; start a new one`;
    if (this.#cluster.inspection.isClientPaused()) return 'the program is paused, and can act again after its pause';
    if (call.type === 'pause' && call.member === 'program' && call.forMs === undefined)
      return 'a pause of the program needs forMs, because the program cannot resume itself';
    if (call.type === 'acquireLock' && this.#locks.has(call.holder))
      return `${call.holder} has asked for a lock before`;
    if (call.type === 'put' && call.fence && !this.#locks.get(call.fence)) return `${call.fence} has never held a lock`;
    return null;
  }

  /** Runs until `atMs`, the next planned action or, if wanted, the next message, whichever comes first. */
  async #runUntil(atMs: number, endsAtMessage = false): Promise<void> {
    const [action] = this.#planned;
    const delayMs = Math.min(atMs, action?.atMs ?? Infinity) - this.#cluster.nowMs();
    await new Promise<void>((resolve) => {
      const end = (): void => {
        for (const cancel of waits) cancel();
        this.#hold();
        resolve();
      };
      const waits = [this.#fabric.after(delayMs, end)];
      if (endsAtMessage) waits.push(this.#fabric.afterMessage(this.lastMessage + 1, end));
      this.#release();
    });
    if (action !== undefined && this.#cluster.nowMs() >= action.atMs) {
      this.#planned = this.#planned.slice(1);
      if (this.#blockerOf(action) === null) this.#begin(action, () => {});
    }
    await this.#reacted();
  }

  #hold(): void {
    const released = new Promise<void>((resolve) => {
      this.#release = resolve;
    });
    void this.#fabric.whileStill(() => released);
  }

  /** Resolves when the calls in progress have run as far as they can without simulated time passing. */
  #reacted(): Promise<void> {
    return this.#fabric.environment.nextTurn();
  }

  #begin(action: Action, done: (problem: string | null) => void): void {
    const index = this.#performed.push({ action, end: null }) - 1;
    const end = (error: string | null, prevented: string | null = null): void => {
      this.#performed[index] = { action, end: { atMs: this.#cluster.nowMs(), error } };
      const problem = error ?? prevented;
      done(problem && withoutCommands(problem));
    };
    this.#invoke(action).then(
      (prevented) => end(null, prevented),
      (error: unknown) => end(error instanceof Error ? error.message : String(error)),
    );
  }

  /** Does what `exportedTest` writes for the call. Resolves with the reason why a fault had no effect, or null. */
  async #invoke(call: Call): Promise<string | null> {
    const cluster = this.#cluster;
    switch (call.type) {
      case 'kill':
      case 'resume':
      case 'restart':
      case 'removeMaster':
        await cluster[call.type](call.member);
        break;
      case 'pause':
        await cluster.pause(call.member, call.forMs === undefined ? {} : { forMs: call.forMs });
        break;
      case 'partition':
        await cluster.partition(...call.groups);
        break;
      case 'heal':
      case 'addMaster':
        await cluster[call.type]();
        break;
      case 'faults':
        return problemOfFaults((await cluster.faults.run(call.plan)).faults);
      case 'healFault':
        return problemOfHealing(await cluster.faults.heal({ fault: call.fault, targets: call.targets }));
      case 'apply':
        await (call.master === undefined ? cluster : cluster.apiOf(call.master)).apply(call.manifest, applyOptions);
        break;
      case 'acquireLock':
        this.#locks.set(call.holder, null);
        this.#locks.set(call.holder, await cluster.acquireLock(call.lock, lockOptions));
        break;
      case 'put':
        await (call.fence ? must(this.#locks.get(call.fence), 'a lock') : cluster.store).put(call.key, call.value);
    }
    return null;
  }
}
