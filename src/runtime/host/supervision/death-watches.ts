/**
 * Death watches, as in Akka: an actor watches another one to learn when it starts, ends or becomes unresponsive. A
 * watch refers to a path and continues when either side is restarted. The watcher gets `terminated` when the actor or
 * its thread dies, and `running` when an actor starts at the path again. A thread that does not respond to pings is
 * `unresponsive` until it sends something.
 *
 * Links can lose messages. So this host repeats a watch until it has a reply, and the other host repeats each change
 * until it is acknowledged (remote-watchers.ts).
 */

import { alignedDelayMs } from '../../../base/aligned-timers.ts';
import { assert } from '../../../base/assert.ts';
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

interface PathWatch {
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
  readonly #pathWatches = new Map<string, PathWatch>();
  /** The same by the thread that was asked. */
  readonly #watchesByPeer = new Map<string, Set<PathWatch>>();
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
    const known = this.#pathWatches.get(path);
    if (known !== undefined) {
      known.watchers.add(cell);
      if (known.isKnown) this.#tell(cell, path, known);
      return;
    }
    this.#lastId += 1;
    const pathWatch: PathWatch = {
      id: this.#lastId,
      path,
      watchers: new Set([cell]),
      cutOff: new Map(),
      stopFollowing: this.#kernel.followRoute(path, () => this.#routeChanged(pathWatch)),
      version: 0,
      isKnown: false,
      peer: null,
      isMoving: false,
      askedAtMs: null,
      incarnation: 0,
      status: 'terminated',
      statusWhenHeard: 'terminated',
    };
    this.#pathWatches.set(path, pathWatch);
    const peer = this.#kernel.routeOf(path);
    if (peer === undefined) return this.#change(path, pathWatch, 0, 'terminated');
    if (parentOf(path) === undefined && this.#restartsWith(peer, path)) this.#change(path, pathWatch, 0, 'restarting');
    this.#requestStatus(path, pathWatch, peer);
  }

  unwatch(cell: Cell, path: string): void {
    cell.watching.delete(path);
    cell.mailbox.dropWatched(path);
    const pathWatch = this.#pathWatches.get(path);
    if (pathWatch === undefined) return;
    pathWatch.watchers.delete(cell);
    pathWatch.cutOff.get(cell)?.cancel();
    pathWatch.cutOff.delete(cell);
    if (pathWatch.watchers.size > 0) return;
    this.#pathWatches.delete(path);
    if (pathWatch.peer !== null) this.#send(pathWatch.peer, path, [operation.unwatch, path, pathWatch.id]);
    this.#setPeer(pathWatch, null);
    pathWatch.stopFollowing();
  }

  receiveWatched(peer: string, path: string, id: number, [version, incarnation, status, needsAck]: StatusReport): void {
    const pathWatch = this.#pathWatches.get(path);
    // The end of that watch may have been lost.
    if (pathWatch?.id !== id || pathWatch.peer !== peer)
      return needsAck ? this.#send(peer, path, [operation.unwatch, path, id]) : undefined;
    if (needsAck) this.#send(peer, path, [operation.watchedAck, path, version]);
    if (version <= pathWatch.version) return;
    pathWatch.version = version;
    pathWatch.askedAtMs = null;
    pathWatch.statusWhenHeard = status;
    // A report can replace a lost one about the death of the former incarnation.
    const seemedAlive = pathWatch.status === 'running' || pathWatch.status === 'unresponsive';
    if (status === 'running' && seemedAlive && incarnation !== pathWatch.incarnation)
      this.#change(path, pathWatch, pathWatch.incarnation, 'terminated');
    this.#change(path, pathWatch, incarnation, status);
    if (pathWatch.isMoving && status === 'terminated') this.#moveSoon(pathWatch);
  }

  /** Moves a watch of a child at once when its parent spawns it, so that the status comes before its first reply. */
  childPlaced(path: string): void {
    const pathWatch = this.#pathWatches.get(path);
    if (pathWatch !== undefined) this.#routeChanged(pathWatch);
  }

  /** Tells the watchers of a path that an actor has started on this host. */
  actorStarted(path: string, incarnation: number): void {
    const pathWatch = this.#pathWatches.get(path);
    // A watch of a path without a route is registered with no host. Asking would report the start too late.
    if (pathWatch?.peer === null) {
      this.#setPeer(pathWatch, this.#kernel.thread);
      this.watchers.receiveWatch(this.#kernel.thread, path, pathWatch.id, true);
    }
    this.watchers.statusChanged(path, incarnation, 'running');
  }

  peerConnected(peer: string, paths: readonly string[]): void {
    this.#heardAtMs.set(peer, this.#kernel.stamp.monotonicMs);
    for (const path of paths) {
      const pathWatch = this.#pathWatches.get(path);
      if (pathWatch !== undefined) this.#requestStatus(path, pathWatch, peer);
    }
    // Children have the route of their parent.
    for (const pathWatch of this.#pathWatches.values()) {
      const isBack = pathWatch.peer === null && paths.some((path) => isWithin(pathWatch.path, path));
      if (isBack) this.#routeChanged(pathWatch);
    }
  }

  peerGone(peer: string): void {
    this.#heardAtMs.delete(peer);
    this.watchers.peerGone(peer);
    for (const pathWatch of this.#watchesOf(peer)) {
      this.#setPeer(pathWatch, null);
      pathWatch.statusWhenHeard = 'terminated';
      const hadEnded = pathWatch.isKnown && pathWatch.status === 'terminated';
      const restarts = !hadEnded && this.#restartsWith(peer, pathWatch.path);
      this.#change(pathWatch.path, pathWatch, pathWatch.incarnation, restarts ? 'restarting' : 'terminated');
      if (pathWatch.isMoving || restarts) this.#moveSoon(pathWatch);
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
    for (const pathWatch of this.#watchesOf(peer)) {
      const { path } = pathWatch;
      this.#requestStatus(path, pathWatch, peer);
      if (pathWatch.status === 'unresponsive')
        this.#change(path, pathWatch, pathWatch.incarnation, pathWatch.statusWhenHeard);
    }
  }

  /** A watch stays with the former thread until that has reported the end, which follows the actor's last messages. */
  #routeChanged(pathWatch: PathWatch): void {
    const { path, id } = pathWatch;
    if (this.#pathWatches.get(path) !== pathWatch) return;
    const peer = this.#kernel.routeOf(path);
    const awaitsThread = pathWatch.status === 'restarting' && pathWatch.statusWhenHeard === 'terminated';
    if (peer === undefined && awaitsThread) this.#change(path, pathWatch, pathWatch.incarnation, 'terminated');
    if (peer === undefined) return;
    const former = pathWatch.peer === peer ? null : pathWatch.peer;
    const hasEnded = pathWatch.askedAtMs === null && pathWatch.statusWhenHeard === 'terminated';
    pathWatch.isMoving = former !== null && !hasEnded && this.#kernel.transport.isConnected(former);
    if (former !== null && pathWatch.isMoving) return this.#requestStatus(path, pathWatch, former);
    if (former !== null) this.#send(former, path, [operation.unwatch, path, id]);
    this.#requestStatus(path, pathWatch, peer);
  }

  /** A child on the thread of its parent ends with that parent. */
  #restartsWith(peer: string, path: string): boolean {
    const hasOwnRoute = parentOf(path) === undefined || this.#directory.placementOf(path)?.thread === peer;
    return hasOwnRoute && this.#kernel.transport.isRestarting(peer);
  }

  #moveSoon(pathWatch: PathWatch): void {
    this.#kernel.after(0, () => this.#routeChanged(pathWatch));
  }

  /** Returns the watches of actors on `peer`, the oldest first. */
  #watchesOf(peer: string): readonly PathWatch[] {
    return [...(this.#watchesByPeer.get(peer) ?? [])].sort((left, right) => left.id - right.id);
  }

  #setPeer(pathWatch: PathWatch, peer: string | null): void {
    const former = pathWatch.peer;
    if (former === peer) return;
    if (former !== null) this.#watchesByPeer.get(former)?.delete(pathWatch);
    if (former !== null && this.#watchesByPeer.get(former)?.size === 0) this.#watchesByPeer.delete(former);
    if (peer !== null)
      this.#watchesByPeer.set(peer, (this.#watchesByPeer.get(peer) ?? new Set<PathWatch>()).add(pathWatch));
    pathWatch.peer = peer;
    pathWatch.version = 0;
  }

  #requestStatus(path: string, pathWatch: PathWatch, peer: string): void {
    this.#setPeer(pathWatch, peer);
    pathWatch.askedAtMs = this.#kernel.stamp.monotonicMs;
    this.#send(peer, path, [operation.watch, path, pathWatch.id]);
    if (this.#isPinging) return;
    this.#isPinging = true;
    this.#pingLater();
  }

  #send(peer: string, path: string, envelope: Envelope): void {
    this.#kernel.send(peer, this.#kernel.thread, path, envelope);
  }

  #pingLater(): void {
    this.#kernel.after(alignedDelayMs(livenessPingMs, this.#kernel.stamp.monotonicMs), () => this.#ping());
  }

  #ping(): void {
    const peers = new Set([...this.#pathWatches.values()].flatMap(({ peer }) => peer ?? []));
    peers.delete(this.#kernel.thread);
    const isAsking = [...this.#pathWatches.values()].some(({ peer, askedAtMs }) => peer !== null && askedAtMs !== null);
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
    for (const [path, pathWatch] of this.#pathWatches) {
      const { peer, askedAtMs } = pathWatch;
      const isDue = askedAtMs !== null && nowMs - askedAtMs >= livenessPingMs;
      if (peer !== null && isDue && this.#kernel.transport.isConnected(peer))
        this.#requestStatus(path, pathWatch, peer);
    }
  }

  #markUnresponsive(peer: string): void {
    for (const pathWatch of this.#watchesOf(peer))
      if (pathWatch.status === 'running')
        this.#change(pathWatch.path, pathWatch, pathWatch.incarnation, 'unresponsive');
  }

  #change(path: string, pathWatch: PathWatch, incarnation: number, status: ActorStatus): void {
    if (pathWatch.isKnown && pathWatch.status === status && pathWatch.incarnation === incarnation) return;
    assert(pathWatch.watchers.size > 0, 'what nobody watches is forgotten', { path });
    pathWatch.isKnown = true;
    pathWatch.status = status;
    pathWatch.incarnation = incarnation;
    for (const cell of pathWatch.watchers) this.#tell(cell, path, pathWatch);
  }

  #tell(cell: Cell, path: string, pathWatch: PathWatch): void {
    const { incarnation, status, watchers } = pathWatch;
    this.#kernel.deadSenders.behind(path, () => {
      if (!watchers.has(cell)) return;
      // Silence is the one thing that can be noticed across a partition.
      const isCut = status !== 'unresponsive' && this.#kernel.transport.isCut(path, cell.self.path);
      if (isCut || pathWatch.cutOff.has(cell)) this.#withhold(cell, pathWatch, { incarnation, status });
      else this.#kernel.deliver(cell, { type: 'watched', path, incarnation, status });
    });
  }

  #withhold(cell: Cell, { path, cutOff }: PathWatch, latest: Status): void {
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
