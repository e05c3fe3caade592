/**
 * The threads that watch actors of this host: the other end of death-watches.ts. A change of status is reported again
 * and again until the watching thread has acknowledged it, so that no partition or lost message hides a death.
 */

import type { ActorStatus } from '../../actor/failure.ts';
import { livenessPingMs } from '../../actor/limits.ts';
import { operation, type StatusReport } from '../delivery/envelope.ts';
import type { Kernel } from '../kernel.ts';

interface Watcher {
  readonly peer: string;
  readonly path: string;
  /** The number that the peer has given this watch. A later watch of the path has a higher one. */
  readonly id: number;
}

export class RemoteWatchers {
  readonly #isOrdered: boolean;
  readonly #kernel: Kernel;
  /** By path, and then by peer. */
  readonly #watchers = new Map<string, Map<string, Watcher>>();
  readonly #unacknowledged = new Map<Watcher, StatusReport>();
  #version = 0;
  #isResendDue = false;

  /** `isOrdered`: the host has spawned actors, whose statuses stay behind their messages. */
  constructor(kernel: Kernel, isOrdered: boolean) {
    this.#isOrdered = isOrdered;
    this.#kernel = kernel;
  }

  /**
   * The reply needs no acknowledgement, because the peer repeats its watch until it has one. The first status of an
   * expected child is that of its start.
   */
  receiveWatch(peer: string, path: string, id: number, isExpected: boolean): void {
    const known = this.#watchers.get(path)?.get(peer);
    if (known !== undefined && known.id > id) return;
    const watcher = known?.id === id ? known : { peer, path, id };
    if (known !== undefined && known !== watcher) this.#remove(known);
    this.#watchers.set(path, (this.#watchers.get(path) ?? new Map<string, Watcher>()).set(peer, watcher));
    if (isExpected) return;
    const cell = this.#kernel.cellAt(path);
    const crashed = this.#kernel.restartingAt(path);
    this.#version += 1;
    const status = cell !== undefined ? 'running' : crashed !== undefined ? 'restarting' : 'terminated';
    this.#send(watcher, [this.#version, (cell ?? crashed)?.self.incarnation ?? 0, status, false]);
  }

  receiveUnwatch(peer: string, path: string, id: number): void {
    const watcher = this.#watchers.get(path)?.get(peer);
    if (watcher !== undefined && watcher.id <= id) this.#remove(watcher);
  }

  receiveAck(peer: string, path: string, version: number): void {
    const watcher = this.#watchers.get(path)?.get(peer);
    if (watcher !== undefined && this.#unacknowledged.get(watcher)?.[0] === version)
      this.#unacknowledged.delete(watcher);
  }

  /** Reports the start or the end of an actor on this host to its watchers. */
  statusChanged(path: string, incarnation: number, status: ActorStatus): void {
    this.#version += 1;
    const report: StatusReport = [this.#version, incarnation, status, true];
    for (const watcher of this.#watchers.get(path)?.values() ?? []) {
      this.#unacknowledged.set(watcher, report);
      this.#send(watcher, report);
    }
    this.#resendLater();
  }

  peerGone(peer: string): void {
    for (const path of this.#watchers.keys()) this.receiveUnwatch(peer, path, Infinity);
  }

  #remove(watcher: Watcher): void {
    const others = this.#watchers.get(watcher.path);
    others?.delete(watcher.peer);
    if (others?.size === 0) this.#watchers.delete(watcher.path);
    this.#unacknowledged.delete(watcher);
  }

  #resendLater(): void {
    if (this.#isResendDue || this.#unacknowledged.size === 0) return;
    this.#isResendDue = true;
    this.#kernel.after(livenessPingMs, () => {
      this.#isResendDue = false;
      for (const [watcher, report] of this.#unacknowledged) this.#send(watcher, report);
      this.#resendLater();
    });
  }

  #send({ peer, path, id }: Watcher, report: StatusReport): void {
    const parts = [operation.watched, path, id, report] as const;
    this.#kernel.send(peer, path, peer, this.#isOrdered ? [...parts, true] : parts);
  }
}
