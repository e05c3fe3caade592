/**
 * Counts the kills and pauses of fault plans, so that they can overlap. A member that is killed or paused twice returns
 * only when both faults have ended. If one of its components (parts) has a fault of its own, that component stays down
 * or paused when the member returns.
 */

import { isWithin } from '../../runtime/actor/address.ts';
import type { Faults } from './faults.ts';

export class HeldMembers {
  readonly #faults: Faults;
  /** Contains each name once for each kill that is active. */
  readonly #killed: string[] = [];
  readonly #paused: string[] = [];
  /** The names whose own pause has ended, but which a pause of an enclosing member still covers. */
  readonly #ended = new Set<string>();

  constructor(faults: Faults) {
    this.#faults = faults;
  }

  /** In a fork, copies the state of `former`, which belongs to the original cluster. */
  restoreFrom(former: HeldMembers): void {
    this.#killed.push(...former.#killed);
    this.#paused.push(...former.#paused);
    for (const name of former.#ended) this.#ended.add(name);
  }

  /**
   * Kills a member or part until `endKill`. If `stop` is given, it first shuts the target down gracefully. Throws if
   * the target is already down for another reason.
   */
  async kill(name: string, stop?: (name: string) => Promise<void>): Promise<void> {
    this.assertKillable(name);
    const isOurs = this.#holdsDown(name);
    this.#killed.push(name);
    // A graceful stop takes time, and a kill cuts it short.
    if (isOurs) return stop === undefined && this.#isPartlyUp(name) ? this.#faults.kill(name) : undefined;
    if (stop !== undefined) await stop(name);
    await this.#faults.kill(name);
  }

  /** Throws if `kill` would. */
  assertKillable(name: string): void {
    const parts = this.#faults.partsOf(name).length;
    if (!this.#holdsDown(name) && parts > 0 && this.#faults.downParts(name).length === parts)
      throw new Error(`${name} is already down`);
  }

  #holdsDown(name: string): boolean {
    return this.#killed.some((held) => this.#covers(held, name));
  }

  /** Restarts a member or part, except for parts that another kill still holds. */
  async endKill(name: string): Promise<void> {
    this.#killed.splice(this.#killed.indexOf(name), 1);
    await this.#startAgain(name);
    await this.#pauseAgain(name);
  }

  /** Pauses a member, a part or a client until `endPause`. */
  async pause(name: string): Promise<void> {
    this.#paused.push(name);
    await this.#faults.pause(name);
  }

  /** Resumes what was paused, unless another pause still holds it. */
  async endPause(name: string): Promise<void> {
    this.#paused.splice(this.#paused.indexOf(name), 1);
    this.#ended.add(name);
    for (const ended of this.#ended) {
      if (this.#paused.some((held) => this.#covers(held, ended))) continue;
      this.#ended.delete(ended);
      await this.#faults.resumeForPlan(ended);
      await this.#pauseAgain(ended);
    }
  }

  #isPartlyUp(name: string): boolean {
    const parts = this.#faults.partsOf(name).length;
    return parts > 0 && this.#faults.downParts(name).length < parts;
  }

  #covers(whole: string, part: string): boolean {
    return isWithin(part, whole) || this.#faults.isHostedOn(part, whole);
  }

  async #startAgain(name: string): Promise<void> {
    const isHeld = (path: string): boolean => this.#holdsDown(path);
    const due = this.#faults.downParts(name).filter((path) => !isHeld(path));
    if (due.length === this.#faults.partsOf(name).length) return this.#faults.restart(name);
    const threads = isHeld(name) ? [] : this.#faults.hostedThreadsOf(name);
    // A thread that has only children has no parts.
    const partsOf = (thread: string) =>
      this.#faults.partsOf(thread).length > 0 ? this.#faults.partsOf(thread) : [thread];
    const hosted = threads.flatMap(partsOf).filter((actor) => !isHeld(actor));
    for (const path of [...due, ...hosted]) await this.#faults.restart(path);
  }

  async #pauseAgain(name: string): Promise<void> {
    const held = this.#paused.filter((other) => this.#covers(name, other) || this.#covers(other, name));
    for (const other of new Set(held)) await this.#faults.pause(other);
  }
}
