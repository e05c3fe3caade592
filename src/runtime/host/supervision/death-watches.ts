/**
 * Death watches, as in Akka: an actor watches another one to learn when it starts, ends or becomes unresponsive. A
 * watch refers to a path and continues when either side is restarted. The watcher gets `terminated` when the actor or
 * its thread dies, and `running` when an actor starts at the path again. A thread that does not respond to pings is
 * `unresponsive` until it sends something.
 *
 * Links can lose messages. So this host repeats a watch until it has a reply, and the other host repeats each change
 * until it is acknowledged (remote-watchers.ts).
 */

import { assert } from '../../../base/assert.ts';
import { untilBeat } from '../../../base/beats.ts';
import type { MonotonicMs } from '../../../base/brand.ts';
import { isWithin, parentOf } from '../../actor/address.ts';
import type { ActorStatus } from '../../actor/failure.ts';
import { livenessPingMs, livenessTimeoutMs } from '../../actor/limits.ts';
import type { Cell } from '../cell.ts';
import type { DirectoryView } from '../delivery/directory.ts';
import { type Envelope, operation, type StatusReport } from '../delivery/envelope.ts';
import type { Kernel } from '../kernel.ts';
import { RemoteWatchers } from './remote-watchers.ts';

interface Status {
  readonly incarnation: number;
  readonly status: ActorStatus;
}

/** What a watcher learns when its partition heals: the first end that it has missed, and then the latest status. */
interface Withheld {
  end: Status | null;
  latest: Status;
  readonly cancel: () => void;
}

interface Interest {
  /** Distinguishes this watch from earlier ones of the same path. */
  readonly id: number;
  readonly path: string;
  readonly watchers: Set<Cell>;
  /** The watchers that a partition keeps from learning of changes. */
  readonly cutOff: Map<Cell, Withheld>;
  readonly stopFollowing: () => void;
  /** The version of the latest report from `peer`. */
  version: number;
  /** False until the host of the path has replied. */
  isKnown: boolean;
  peer: string | null;
  /** True if the path leads to another thread now, but `peer` has not reported the end of its actor yet. */
  isMoving: boolean;
  /** When the status was last asked for. Null if the reply has come. */
  askedAtMs: MonotonicMs | null;
  incarnation: number;
  status: ActorStatus;
  /** The last status that the watched host reported. It applies again when the thread is no longer unresponsive. */
  statusWhenHeard: ActorStatus;
}

export class DeathWatches {
  /** The threads that watch actors of this host. */
  readonly watchers: RemoteWatchers;
  readonly #kernel: Kernel;
  readonly #directory: DirectoryView;
  /** The paths that actors of this host watch. */
  readonly #interests = new Map<string, Interest>();
  /** The same by the thread that was asked. */
  readonly #interestsAt = new Map<string, Set<Interest>>();
  readonly #heardAtMs = new Map<string, MonotonicMs>();
  #isPinging = false;
  #lastId = 0;

  constructor(kernel: Kernel, directory: DirectoryView, isOrdered: boolean) {
    this.#directory = directory;
    this.#kernel = kernel;
    this.watchers = new RemoteWatchers(kernel, isOrdered);
  }

  watch(cell: Cell, path: string): void {
    cell.watching.add(path);
    const known = this.#interests.get(path);
    if (known !== undefined) {
      known.watchers.add(cell);
      if (known.isKnown) this.#tell(cell, path, known);
      return;
    }
    this.#lastId += 1;
    const interest: Interest = {
      id: this.#lastId,
      path,
      watchers: new Set([cell]),
      cutOff: new Map(),
      stopFollowing: this.#kernel.followRoute(path, () => this.#routeChanged(interest)),
      version: 0,
      isKnown: false,
      peer: null,
      isMoving: false,
      askedAtMs: null,
      incarnation: 0,
      status: 'terminated',
      statusWhenHeard: 'terminated',
    };
    this.#interests.set(path, interest);
    const peer = this.#kernel.routeOf(path);
    if (peer === undefined) return this.#change(path, interest, 0, 'terminated');
    if (parentOf(path) === undefined && this.#restartsWith(peer, path)) this.#change(path, interest, 0, 'restarting');
    this.#askAfter(path, interest, peer);
  }

  unwatch(cell: Cell, path: string): void {
    cell.watching.delete(path);
    cell.mailbox.dropWatched(path);
    const interest = this.#interests.get(path);
    if (interest === undefined) return;
    interest.watchers.delete(cell);
    interest.cutOff.get(cell)?.cancel();
    interest.cutOff.delete(cell);
    if (interest.watchers.size > 0) return;
    this.#interests.delete(path);
    if (interest.peer !== null) this.#send(interest.peer, path, [operation.unwatch, path, interest.id]);
    this.#setPeer(interest, null);
    interest.stopFollowing();
  }

  receiveWatched(peer: string, path: string, id: number, [version, incarnation, status, needsAck]: StatusReport): void {
    const interest = this.#interests.get(path);
    // The end of that watch may have been lost.
    if (interest?.id !== id || interest.peer !== peer)
      return needsAck ? this.#send(peer, path, [operation.unwatch, path, id]) : undefined;
    if (needsAck) this.#send(peer, path, [operation.watchedAck, path, version]);
    if (version <= interest.version) return;
    interest.version = version;
    interest.askedAtMs = null;
    interest.statusWhenHeard = status;
    // A report can replace a lost one about the death of the former incarnation.
    const seemedAlive = interest.status === 'running' || interest.status === 'unresponsive';
    if (status === 'running' && seemedAlive && incarnation !== interest.incarnation)
      this.#change(path, interest, interest.incarnation, 'terminated');
    this.#change(path, interest, incarnation, status);
    if (interest.isMoving && status === 'terminated') this.#moveSoon(interest);
  }

  /** Moves a watch of a child at once when its parent spawns it, so that the status comes before its first reply. */
  childPlaced(path: string): void {
    const interest = this.#interests.get(path);
    if (interest !== undefined) this.#routeChanged(interest);
  }

  /** Tells the watchers of a path that an actor has started on this host. */
  actorStarted(path: string, incarnation: number): void {
    const interest = this.#interests.get(path);
    // A watch of a path without a route is registered with no host. Asking would report the start too late.
    if (interest?.peer === null) {
      this.#setPeer(interest, this.#kernel.thread);
      this.watchers.receiveWatch(this.#kernel.thread, path, interest.id, true);
    }
    this.watchers.statusChanged(path, incarnation, 'running');
  }

  peerConnected(peer: string, paths: readonly string[]): void {
    this.#heardAtMs.set(peer, this.#kernel.stamp.monotonicMs);
    for (const path of paths) {
      const interest = this.#interests.get(path);
      if (interest !== undefined) this.#askAfter(path, interest, peer);
    }
    // Children have the route of their parent.
    for (const interest of this.#interests.values()) {
      const isBack = interest.peer === null && paths.some((path) => isWithin(interest.path, path));
      if (isBack) this.#routeChanged(interest);
    }
  }

  peerGone(peer: string): void {
    this.#heardAtMs.delete(peer);
    this.watchers.peerGone(peer);
    for (const interest of this.#interestsOf(peer)) {
      this.#setPeer(interest, null);
      interest.statusWhenHeard = 'terminated';
      const hadEnded = interest.isKnown && interest.status === 'terminated';
      const restarts = !hadEnded && this.#restartsWith(peer, interest.path);
      this.#change(interest.path, interest, interest.incarnation, restarts ? 'restarting' : 'terminated');
      if (interest.isMoving || restarts) this.#moveSoon(interest);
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
    for (const interest of this.#interestsOf(peer)) {
      const { path } = interest;
      this.#askAfter(path, interest, peer);
      if (interest.status === 'unresponsive')
        this.#change(path, interest, interest.incarnation, interest.statusWhenHeard);
    }
  }

  /** A watch stays with the former thread until that has reported the end, which follows the actor's last messages. */
  #routeChanged(interest: Interest): void {
    const { path, id } = interest;
    if (this.#interests.get(path) !== interest) return;
    const peer = this.#kernel.routeOf(path);
    const awaitsThread = interest.status === 'restarting' && interest.statusWhenHeard === 'terminated';
    if (peer === undefined && awaitsThread) this.#change(path, interest, interest.incarnation, 'terminated');
    if (peer === undefined) return;
    const former = interest.peer === peer ? null : interest.peer;
    const hasEnded = interest.askedAtMs === null && interest.statusWhenHeard === 'terminated';
    interest.isMoving = former !== null && !hasEnded && this.#kernel.transport.isConnected(former);
    if (former !== null && interest.isMoving) return this.#askAfter(path, interest, former);
    if (former !== null) this.#send(former, path, [operation.unwatch, path, id]);
    this.#askAfter(path, interest, peer);
  }

  /** A child on the thread of its parent ends with that parent. */
  #restartsWith(peer: string, path: string): boolean {
    const hasOwnRoute = parentOf(path) === undefined || this.#directory.placementOf(path)?.thread === peer;
    return hasOwnRoute && this.#kernel.transport.isRestarting(peer);
  }

  #moveSoon(interest: Interest): void {
    this.#kernel.after(0, () => this.#routeChanged(interest));
  }

  /** Returns the watches of actors on `peer`, the oldest first. */
  #interestsOf(peer: string): readonly Interest[] {
    return [...(this.#interestsAt.get(peer) ?? [])].sort((left, right) => left.id - right.id);
  }

  #setPeer(interest: Interest, peer: string | null): void {
    const former = interest.peer;
    if (former === peer) return;
    if (former !== null) this.#interestsAt.get(former)?.delete(interest);
    if (former !== null && this.#interestsAt.get(former)?.size === 0) this.#interestsAt.delete(former);
    if (peer !== null) this.#interestsAt.set(peer, (this.#interestsAt.get(peer) ?? new Set<Interest>()).add(interest));
    interest.peer = peer;
    interest.version = 0;
  }

  #askAfter(path: string, interest: Interest, peer: string): void {
    this.#setPeer(interest, peer);
    interest.askedAtMs = this.#kernel.stamp.monotonicMs;
    this.#send(peer, path, [operation.watch, path, interest.id]);
    if (this.#isPinging) return;
    this.#isPinging = true;
    this.#pingLater();
  }

  #send(peer: string, path: string, envelope: Envelope): void {
    this.#kernel.send(peer, this.#kernel.thread, path, envelope);
  }

  #pingLater(): void {
    this.#kernel.after(untilBeat(livenessPingMs, this.#kernel.stamp.monotonicMs), () => this.#ping());
  }

  #ping(): void {
    const peers = new Set([...this.#interests.values()].flatMap(({ peer }) => peer ?? []));
    peers.delete(this.#kernel.thread);
    const isAsking = [...this.#interests.values()].some(({ peer, askedAtMs }) => peer !== null && askedAtMs !== null);
    this.#isPinging = peers.size > 0 || isAsking;
    if (!this.#isPinging) return;
    const nowMs = this.#kernel.stamp.monotonicMs;
    for (const peer of peers) {
      const silentMs = nowMs - (this.#heardAtMs.get(peer) ?? nowMs);
      if (silentMs >= livenessTimeoutMs) this.#markUnresponsive(peer);
      // A thread that has sent something recently needs no ping.
      if (silentMs < livenessPingMs) continue;
      this.#kernel.send(peer, this.#kernel.thread, peer, [operation.ping]);
    }
    this.#retryUnanswered(nowMs);
    this.#pingLater();
  }

  #retryUnanswered(nowMs: MonotonicMs): void {
    for (const [path, interest] of this.#interests) {
      const { peer, askedAtMs } = interest;
      const isDue = askedAtMs !== null && nowMs - askedAtMs >= livenessPingMs;
      if (peer !== null && isDue && this.#kernel.transport.isConnected(peer)) this.#askAfter(path, interest, peer);
    }
  }

  #markUnresponsive(peer: string): void {
    for (const interest of this.#interestsOf(peer))
      if (interest.status === 'running') this.#change(interest.path, interest, interest.incarnation, 'unresponsive');
  }

  #change(path: string, interest: Interest, incarnation: number, status: ActorStatus): void {
    if (interest.isKnown && interest.status === status && interest.incarnation === incarnation) return;
    assert(interest.watchers.size > 0, 'what nobody watches is forgotten', { path });
    interest.isKnown = true;
    interest.status = status;
    interest.incarnation = incarnation;
    for (const cell of interest.watchers) this.#tell(cell, path, interest);
  }

  #tell(cell: Cell, path: string, interest: Interest): void {
    const { incarnation, status, watchers } = interest;
    this.#kernel.deadSenders.behind(path, () => {
      if (!watchers.has(cell)) return;
      // Silence is the one thing that can be noticed across a partition.
      const isCut = status !== 'unresponsive' && this.#kernel.transport.isCut(path, cell.self.path);
      if (isCut || interest.cutOff.has(cell)) this.#withhold(cell, interest, { incarnation, status });
      else this.#kernel.deliver(cell, { type: 'watched', path, incarnation, status });
    });
  }

  #withhold(cell: Cell, { path, cutOff }: Interest, latest: Status): void {
    const deliver = (): void => {
      cutOff.delete(cell);
      for (const missed of new Set([withheld.end ?? withheld.latest, withheld.latest]))
        this.#kernel.deliver(cell, { type: 'watched', path, ...missed });
    };
    const withheld: Withheld = cutOff.get(cell) ?? {
      end: null,
      latest,
      cancel: this.#kernel.withheld.whenReachable(path, cell.self.path, deliver),
    };
    cutOff.set(cell, withheld);
    withheld.latest = latest;
    if (latest.status === 'terminated' || latest.status === 'restarting') withheld.end ??= latest;
  }
}
