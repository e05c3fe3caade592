/**
 * Watches between actors. A watch refers to a path and continues when either side is restarted. The watcher gets
 * `terminated` when the actor or its thread dies, and `running` when an actor starts at the path again. A thread that
 * does not answer pings is `unresponsive` until it sends something. A partition loses questions and answers, so the
 * host asks until it has an answer, and again after a long silence.
 */

import { assert } from '../../base/assert.ts';
import { untilBeat } from '../../base/beats.ts';
import type { MonotonicMs } from '../../base/brand.ts';
import type { ActorStatus } from '../actor/failure.ts';
import { livenessPingMs, livenessTimeoutMs } from '../actor/limits.ts';
import type { Cell } from './cell.ts';
import { operation } from './envelope.ts';
import type { Kernel } from './kernel.ts';

interface Interest {
  readonly watchers: Set<Cell>;
  /** False until the host of the path has answered. */
  isKnown: boolean;
  peer: string | null;
  /** When the status was last asked for. Null if the answer has come. */
  askedAtMs: MonotonicMs | null;
  incarnation: number;
  status: ActorStatus;
  /** The last status that the watched host reported. It applies again when the thread is no longer unresponsive. */
  statusWhenHeard: ActorStatus;
}

export class WatchTable {
  readonly #kernel: Kernel;
  /** The paths that actors of this host watch. */
  readonly #interests = new Map<string, Interest>();
  /** The paths on this host that other threads watch. */
  readonly #watchedBy = new Map<string, Set<string>>();
  readonly #heardAtMs = new Map<string, MonotonicMs>();
  #isPinging = false;

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
  }

  watch(cell: Cell, path: string): void {
    cell.watching.add(path);
    const known = this.#interests.get(path);
    if (known !== undefined) {
      known.watchers.add(cell);
      if (known.isKnown) this.#tell(cell, path, known);
      return;
    }
    const interest: Interest = {
      watchers: new Set([cell]),
      isKnown: false,
      peer: null,
      askedAtMs: null,
      incarnation: 0,
      status: 'terminated',
      statusWhenHeard: 'terminated',
    };
    this.#interests.set(path, interest);
    const peer = this.#kernel.routeOf(path);
    if (peer === undefined) this.#change(path, interest, 0, 'terminated');
    else this.#askAfter(path, interest, peer);
  }

  unwatch(cell: Cell, path: string): void {
    cell.watching.delete(path);
    const interest = this.#interests.get(path);
    if (interest === undefined) return;
    interest.watchers.delete(cell);
    if (interest.watchers.size > 0) return;
    this.#interests.delete(path);
    if (interest.peer !== null) this.#kernel.send(interest.peer, this.#kernel.thread, path, [operation.unwatch, path]);
  }

  receiveWatch(peer: string, path: string): void {
    const watchers = this.#watchedBy.get(path) ?? new Set<string>();
    this.#watchedBy.set(path, watchers.add(peer));
    const cell = this.#kernel.cellAt(path);
    const status = cell === undefined ? 'terminated' : 'running';
    this.#kernel.send(peer, path, peer, [operation.watched, path, cell?.self.incarnation ?? 0, status]);
  }

  receiveUnwatch(peer: string, path: string): void {
    this.#watchedBy.get(path)?.delete(peer);
  }

  receiveWatched(peer: string, path: string, incarnation: number, status: ActorStatus): void {
    const interest = this.#interests.get(path);
    if (interest === undefined || interest.peer !== peer) return;
    interest.askedAtMs = null;
    interest.statusWhenHeard = status;
    this.#change(path, interest, incarnation, status);
  }

  /** Reports the start or the end of an actor on this host to its watchers. */
  statusChanged(path: string, incarnation: number, status: ActorStatus): void {
    for (const peer of this.#watchedBy.get(path) ?? []) {
      this.#kernel.send(peer, path, peer, [operation.watched, path, incarnation, status]);
    }
  }

  peerConnected(peer: string, paths: readonly string[]): void {
    this.#heardAtMs.set(peer, this.#kernel.stamp.monotonicMs);
    for (const path of paths) {
      const interest = this.#interests.get(path);
      if (interest !== undefined) this.#askAfter(path, interest, peer);
    }
  }

  peerGone(peer: string): void {
    this.#heardAtMs.delete(peer);
    for (const watchers of this.#watchedBy.values()) watchers.delete(peer);
    for (const [path, interest] of this.#interests) {
      if (interest.peer !== peer) continue;
      interest.peer = null;
      interest.statusWhenHeard = 'terminated';
      this.#change(path, interest, interest.incarnation, 'terminated');
    }
  }

  actorGone(cell: Cell): void {
    for (const path of cell.watching) this.unwatch(cell, path);
    assert(cell.watching.size === 0, 'an actor that is gone watches nobody');
  }

  /** Notes that something arrived from `peer`. */
  heard(peer: string): void {
    const heardAtMs = this.#heardAtMs.get(peer);
    if (heardAtMs === undefined) return;
    const nowMs = this.#kernel.stamp.monotonicMs;
    this.#heardAtMs.set(peer, nowMs);
    if (nowMs - heardAtMs < livenessTimeoutMs) return;
    for (const [path, interest] of this.#interests) {
      if (interest.peer !== peer) continue;
      this.#askAfter(path, interest, peer);
      if (interest.status === 'unresponsive')
        this.#change(path, interest, interest.incarnation, interest.statusWhenHeard);
    }
  }

  #askAfter(path: string, interest: Interest, peer: string): void {
    interest.peer = peer;
    interest.askedAtMs = this.#kernel.stamp.monotonicMs;
    this.#kernel.send(peer, this.#kernel.thread, path, [operation.watch, path]);
    if (this.#isPinging || peer === this.#kernel.thread) return;
    this.#isPinging = true;
    this.#pingLater();
  }

  #pingLater(): void {
    this.#kernel.after(untilBeat(livenessPingMs, this.#kernel.stamp.monotonicMs), () => this.#ping());
  }

  #ping(): void {
    const peers = new Set([...this.#interests.values()].flatMap(({ peer }) => peer ?? []));
    peers.delete(this.#kernel.thread);
    this.#isPinging = peers.size > 0;
    if (!this.#isPinging) return;
    const nowMs = this.#kernel.stamp.monotonicMs;
    for (const peer of peers) {
      const silentMs = nowMs - (this.#heardAtMs.get(peer) ?? nowMs);
      if (silentMs >= livenessTimeoutMs) this.#markUnresponsive(peer);
      // A thread that has sent something recently needs no ping.
      if (silentMs < livenessPingMs) continue;
      this.#kernel.send(peer, this.#kernel.thread, peer, [operation.ping]);
    }
    this.#repeatUnanswered(nowMs);
    this.#pingLater();
  }

  #repeatUnanswered(nowMs: MonotonicMs): void {
    for (const [path, interest] of this.#interests) {
      const { peer, askedAtMs } = interest;
      if (peer !== null && askedAtMs !== null && nowMs - askedAtMs >= livenessPingMs)
        this.#askAfter(path, interest, peer);
    }
  }

  #markUnresponsive(peer: string): void {
    for (const [path, interest] of this.#interests) {
      if (interest.peer !== peer || interest.status !== 'running') continue;
      this.#change(path, interest, interest.incarnation, 'unresponsive');
    }
  }

  #change(path: string, interest: Interest, incarnation: number, status: ActorStatus): void {
    if (interest.isKnown && interest.status === status && interest.incarnation === incarnation) return;
    assert(interest.watchers.size > 0, 'what nobody watches is forgotten', { path });
    interest.isKnown = true;
    interest.status = status;
    interest.incarnation = incarnation;
    for (const cell of interest.watchers) this.#tell(cell, path, interest);
  }

  #tell(cell: Cell, path: string, { incarnation, status }: Interest): void {
    this.#kernel.deliver(cell, { type: 'watched', path, incarnation, status });
  }
}
