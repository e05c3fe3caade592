/**
 * The parent's side of supervision: spawns, reconfigures and stops the children of this thread's actors. The child's
 * side is hosted-children.ts, on this thread or on another one. If the thread of a child dies, the child starts again
 * with that thread. A placement is the entry in the directory (delivery/directory.ts) that routes messages to a child
 * on another thread.
 */
import { assert } from '../../../base/assert.ts';
import { assertPath, isWithin } from '../../actor/address.ts';
import { reviveError, type ThrownError } from '../../actor/thrown.ts';
import type { ActorSpec, Cell, Child } from '../cell.ts';
import { copyArgs } from '../delivery/codec.ts';
import { isCurrent } from '../delivery/directory.ts';
import { operation } from '../delivery/envelope.ts';
import type { Transport } from '../delivery/transport.ts';
import type { HostWorld } from '../host-world.ts';
import type { Kernel } from '../kernel.ts';
import type { ChildEvent, ChildOrder } from './child-message.ts';
import type { DeathWatches } from './death-watches.ts';
import { HostedChildren, type HostedChildrenOptions } from './hosted-children.ts';
import type { Lifecycle } from './lifecycle.ts';

export class Children {
  readonly hosted: HostedChildren;
  /** The children of all tables that run on other threads. */
  readonly remote = new Set<Child>();
  readonly #kernel: Kernel;
  readonly #transport: Transport;
  readonly #lifecycle: Lifecycle;
  readonly #world: HostWorld;
  readonly #watches: DeathWatches;
  #lastId = 0;

  constructor(options: HostedChildrenOptions & { readonly watches: DeathWatches }) {
    this.#watches = options.watches;
    this.#kernel = options.kernel;
    this.#transport = options.transport;
    this.#lifecycle = options.lifecycle;
    this.#world = options.world;
    this.hosted = new HostedChildren(options);
    this.hosted.localEvents.on((path, event) => this.receive(path, event));
    const { events } = options.lifecycle;
    events.reconfigured.on((parent) => this.#inheritArgs(parent));
    events.ending.on((parent, isKilled) => {
      for (const child of parent.children.values()) this.#end(child, isKilled);
    });
  }

  /**
   * Throws the error of the child's `init` if it runs on this thread. A taken path is an InvariantError for a built-in
   * actor. A spawned one gets the input `spawned`.
   */
  spawn(parent: Cell, given: ActorSpec, thread = this.#kernel.thread): void {
    const { path } = given;
    const { isSpawned = false, childArgs } = parent.role;
    const former = parent.children.get(path);
    // A built-in actor does not wait for a stop, for which a paused child would take the whole grace period.
    const isTaken = former !== undefined && !former.wasKilled && (isSpawned || !former.isStopping);
    if (isSpawned) this.#kernel.deliver(parent, { type: 'spawned', isTaken });
    else assert(!isTaken, 'actor path is taken', { path });
    if (isTaken || !isCurrent(this.#world.directory, parent.spec.lineage)) return;
    if (thread !== this.#kernel.thread) {
      assertPath(path);
      assertPath(thread);
      assert(isWithin(path, parent.self.path), 'a child on another thread has a path below its parent', { path });
    }
    if (former !== undefined) this.#end(former, false);
    const spec = { ...given, args: copyArgs(childArgs?.(parent.spec.args, given.args) ?? given.args) };
    const flags = { isLost: false, isStopping: false, wasKilled: false };
    const child: Child = { id: '', parent, thread, spec, onGone: [], ...flags };
    parent.children.set(path, child);
    this.#start(child);
    if (isSpawned) this.#watches.childPlaced(path);
  }

  reconfigure(child: Child, args: unknown): void {
    child.spec = { ...child.spec, args: copyArgs(args) };
    this.#order(child, { type: 'reconfigure', id: child.id, args });
  }

  /** Passes the new arguments of a parent on, if its children inherit them. */
  #inheritArgs({ role: { childArgs }, spec, children }: Cell): void {
    if (childArgs === undefined) return;
    for (const child of children.values()) this.reconfigure(child, childArgs(spec.args, child.spec.args));
  }

  stop(child: Child, onGone?: () => void): void {
    child.isStopping = true;
    if (onGone !== undefined) child.onGone.push(onGone);
    if (child.isLost) this.#forget(child);
    else this.#order(child, { type: 'stop', id: child.id });
  }

  /** Stops all children of an actor, which gets the input `childrenEnded` after the last one. */
  stopAll(parent: Cell): void {
    const report = (): void => {
      if (parent.children.size === 0) this.#kernel.deliver(parent, { type: 'childrenEnded' });
    };
    report();
    for (const child of parent.children.values()) this.stop(child, report);
  }

  /** Ends a child at once. */
  #end(child: Child, isKilled: boolean): void {
    this.#order(child, { type: 'end', id: child.id, isKilled });
    this.#forget(child);
  }

  receive(path: string, event: ChildEvent): void {
    const child = this.#kernel.cellAt(event.parent)?.children.get(path);
    if (child?.id !== event.id) return;
    if (event.type === 'started') child.spec = { ...child.spec, incarnation: event.incarnation };
    else if (event.type === 'escalate') this.#escalate(child.parent, event.error);
    else if (event.type === 'killed') child.wasKilled = true;
    else this.#forget(child);
  }

  peerConnected(peer: string): void {
    for (const child of this.remote) if (child.thread === peer && child.isLost) this.#startAgain(child);
  }

  peerGone(peer: string): void {
    this.hosted.peerGone(peer);
    const lost = [...this.remote].filter(({ thread, isLost }) => thread === peer && !isLost);
    for (const child of lost) {
      child.wasKilled = true;
      // The child keeps a placement, so messages wait for it.
      if (!child.isStopping && this.#world.directory.isSupervised(peer)) {
        this.#startAgain(child);
        continue;
      }
      child.isLost = true;
      this.#world.place?.(child.spec.path, { id: child.id });
      if (child.isStopping) this.#forget(child);
    }
    if (lost.some(({ isStopping }) => !isStopping)) this.#world.report({ type: 'threadNeeded', name: peer });
  }

  #startAgain(child: Child): void {
    child.isLost = false;
    child.spec = { ...child.spec, incarnation: child.spec.incarnation + 1 };
    this.#start(child);
  }

  #start(child: Child): void {
    const { thread, spec, parent } = child;
    const { path } = spec;
    const { lineage = [] } = parent.spec;
    const owner = this.#kernel.thread;
    this.#lastId += 1;
    // The seed distinguishes this id from those that an earlier thread with the same name has assigned.
    const id = `${spec.seed}.${this.#lastId}`;
    child.id = id;
    if (thread === owner) {
      const former = this.#world.directory.placementOf(path);
      if (former !== undefined) this.#world.place?.(path, { id: former.id });
      return this.hosted.start(owner, id, { ...spec, lineage });
    }
    this.remote.add(child);
    if (!this.#transport.isConnected(thread)) {
      this.#transport.expect(thread);
      this.#world.report({ type: 'threadNeeded', name: thread });
    }
    this.#world.place?.(path, { id, thread, owner });
    const own = this.#world.place === undefined ? [] : [[path, id] as const];
    this.#order(child, { type: 'spawn', id, spec: { ...spec, lineage: [...lineage, ...own] } });
  }

  /** The error is not one of the parent's factory, so it must not reject the parent's own `spawn`. */
  #escalate(parent: Cell, error: ThrownError): void {
    parent.hasCrashedLate = true;
    this.#lifecycle.fail(parent, 'step', 'escalated', reviveError(error));
  }

  #order({ thread, isLost, spec }: Child, order: ChildOrder): void {
    if (thread === this.#kernel.thread) this.hosted.receive(thread, spec.path, order);
    else if (!isLost) this.#transport.pass(thread, [operation.childOrder, spec.path, order]);
  }

  #forget(child: Child): void {
    const { parent, spec, onGone } = child;
    if (parent.children.get(spec.path) === child) parent.children.delete(spec.path);
    this.remote.delete(child);
    for (const listener of onGone.splice(0)) listener();
  }
}
