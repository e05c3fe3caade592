/** Carries out what parents ask for their children, on this thread and on others. */
import { assert } from '../../base/assert.ts';
import { assertPath, isWithin, parentOf } from '../actor/address.ts';
import type { ActorHolds } from './actor-holds.ts';
import type { ActorSpec, Cell } from './cell.ts';
import { operation } from './envelope.ts';
import type { HostEvent } from './host-world.ts';
import type { Kernel } from './kernel.ts';
import type { Lifecycle } from './lifecycle.ts';
import { LocalChildren } from './local-children.ts';
import { Relay } from './relay.ts';
import { type Presence, type RemoteChild, RemoteChildren } from './remote-children.ts';
import { RemoteParents } from './remote-parents.ts';
import type { Transport } from './transport.ts';
import type { WatcherTable } from './watcher-table.ts';

export interface ChildrenOptions {
  readonly kernel: Kernel;
  readonly transport: Transport;
  readonly lifecycle: Lifecycle;
  readonly holds: ActorHolds;
  readonly watchers: WatcherTable;
  readonly report: (event: HostEvent) => void;
}

export class Children {
  readonly local: LocalChildren;
  readonly remote: RemoteChildren;
  readonly parents: RemoteParents;
  readonly relay: Relay;
  readonly #kernel: Kernel;
  readonly #lifecycle: Lifecycle;

  constructor({ kernel, transport, lifecycle, holds, watchers, report }: ChildrenOptions) {
    this.#kernel = kernel;
    this.#lifecycle = lifecycle;
    const failParent = (spec: ActorSpec, error: unknown): void => this.escalate(spec, error);
    const onGone = (spec: ActorSpec): void => this.#gone(spec);
    this.local = new LocalChildren({ lifecycle, holds, failParent, onGone });
    this.remote = new RemoteChildren({ transport, watchers, report, failParent, onGone });
    this.parents = new RemoteParents(transport, this.local);
    this.relay = new Relay(transport, (path) => {
      const child = this.#remoteAbove(path);
      return child?.phase === 'lost' ? undefined : child?.thread;
    });
    watchers.onChange = (path, incarnation, status) => this.parents.statusChanged(path, incarnation, status);
  }

  /** Throws the error of the child's `init` if it runs on this thread, or InvariantError if its path is taken. */
  spawn(parent: Cell, spec: ActorSpec, thread = this.#kernel.thread): void {
    const { path } = spec;
    // A paused child takes the whole grace period to stop.
    if (parent.children.has(path) && this.#isReplaceable(path)) this.end(path, false);
    assert(this.remote.at(path) === undefined, 'actor path is taken', { path });
    if (thread === this.#kernel.thread) return this.local.start(spec);
    assertPath(path);
    assertPath(thread);
    assert(this.#lifecycle.cellAt(path) === undefined, 'actor path is taken', { path });
    assert(isWithin(path, parent.self.path), 'a child on another thread has a path below its parent', { path });
    this.remote.spawn(spec, thread);
    parent.children.add(path);
  }

  reconfigure(path: string, args: unknown): void {
    const remote = this.remote.at(path);
    if (remote === undefined) this.local.reconfigure(path, args);
    else this.remote.reconfigure(remote, args);
  }

  stop(path: string): void {
    const remote = this.remote.at(path);
    if (remote === undefined) this.local.stop(path);
    else this.remote.stop(remote);
  }

  /** Ends a child at once. */
  end(path: string, isKilled: boolean): void {
    const remote = this.remote.at(path);
    if (remote === undefined) this.local.end(path, isKilled);
    else this.remote.end(remote, isKilled);
  }

  /** Must be called when the lifecycle is done with a child. */
  ended(spec: ActorSpec): void {
    this.local.ended(spec);
  }

  /** Fails the parent of a child. */
  escalate({ path, parent = '' }: ActorSpec, error: unknown): void {
    if (this.parents.has(path)) return this.parents.escalate(path, error);
    const cell = this.#lifecycle.cellAt(parent);
    if (cell !== undefined) this.#lifecycle.fail(cell, 'step', 'escalated', error);
  }

  /** Returns the state of an actor on another thread that descends from one of this thread. */
  presenceOf(path: string): Presence | undefined {
    return this.#remoteAbove(path)?.family.get(path);
  }

  peerGone(peer: string): void {
    this.parents.peerGone(peer);
    this.remote.peerGone(peer);
    for (const envelope of this.relay.peerGone(peer))
      if (envelope[0] === operation.tell)
        this.#kernel.addDeadLetter('actorEnded', envelope[1], envelope[2], envelope[4].type);
  }

  #gone({ path, parent = '' }: ActorSpec): void {
    const cell = this.#lifecycle.cellAt(parent);
    if (cell?.children.delete(path) === true && cell.role.holdsMessages === true)
      this.#kernel.deliver(cell, { type: 'childEnded', path });
    this.parents.gone(path);
  }

  #isReplaceable(path: string): boolean {
    return (this.remote.at(path) ?? this.#lifecycle.cellAt(path))?.isStopping ?? true;
  }

  /** Returns the child on another thread at `path` or above it, unless its descendants lead back to this thread. */
  #remoteAbove(path: string): RemoteChild | undefined {
    if (this.remote.isEmpty) return undefined;
    for (let above: string | undefined = path; above !== undefined; above = parentOf(above)) {
      const child = this.remote.at(above);
      if (child !== undefined || this.parents.has(above)) return child;
    }
    return undefined;
  }
}
