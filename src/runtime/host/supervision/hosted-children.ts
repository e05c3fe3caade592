/**
 * The child's side of supervision: manages the child actors that run on this thread, wherever their parents are. It
 * carries out the orders of children.ts, and reports back to it. A child that a fault has killed remains the child of
 * its parent, and starts again with its latest arguments when the fault ends.
 */
import { describeError } from '../../actor/thrown.ts';
import type { ActorSpec } from '../cell.ts';
import { copyArgs } from '../delivery/codec.ts';
import { isCurrent } from '../delivery/directory.ts';
import { operation } from '../delivery/envelope.ts';
import type { RestartBuffer } from '../delivery/restart-buffer.ts';
import type { Transport } from '../delivery/transport.ts';
import { Emitter } from '../emitter.ts';
import type { ActorFaultRule, ActorFaultRules } from '../faults/actor-faults.ts';
import type { HostWorld } from '../host-world.ts';
import type { Kernel } from '../kernel.ts';
import type { ChildChange, ChildEvent, ChildOrder } from './child-message.ts';
import type { Lifecycle } from './lifecycle.ts';

export interface HostedChildrenOptions {
  readonly kernel: Kernel;
  readonly transport: Transport;
  readonly lifecycle: Lifecycle;
  readonly actorFaults: ActorFaultRules;
  readonly held: RestartBuffer;
  readonly world: HostWorld;
}

interface Hosted {
  readonly id: string;
  readonly parent: string;
  /** The thread of the parent. */
  readonly peer: string;
  /** The next incarnation, while a fault holds the child down. */
  killed: ActorSpec | null;
}

export class HostedChildren {
  /** Counts the events that parents have been told. */
  changes = 0;
  /** The events for parents on this thread. */
  readonly localEvents = new Emitter<[path: string, event: ChildEvent]>();
  readonly #options: HostedChildrenOptions;
  readonly #hosted = new Map<string, Hosted>();

  constructor(options: HostedChildrenOptions) {
    this.#options = options;
    const { events } = options.lifecycle;
    events.started.on(({ path, parent, incarnation }) => {
      if (parent !== undefined && incarnation > 1) this.#tell(path, { type: 'started', incarnation });
    });
    events.childEscalated.on((spec, error) => this.#escalate(spec, error));
    events.terminated.on(({ path, parent }) => {
      if (parent !== undefined && this.#hosted.get(path)?.killed === null) this.#gone(path);
    });
  }

  killed(): readonly ActorSpec[] {
    return [...this.#hosted.values()].flatMap(({ killed }) => killed ?? []);
  }

  /** Returns whether the directory leads to a child on this thread whose order to spawn is still on its way. */
  isExpected(path: string): boolean {
    const placement = this.#options.world.directory.placementOf(path);
    return placement?.thread === this.#options.kernel.thread && this.#hosted.get(path)?.id !== placement.id;
  }

  /** Holds the messages to an expected child until it has started, or its placement has been withdrawn. */
  holdMessages(path: string): void {
    const { kernel, held, lifecycle } = this.#options;
    if (!held.hold(path)) return;
    const stopFollowing = kernel.followRoute(path, () => {
      if (this.isExpected(path)) return;
      stopFollowing();
      if (lifecycle.restartingAt(path) === undefined) held.release(path);
    });
  }

  /** Throws like Lifecycle.start. */
  start(peer: string, id: string, spec: ActorSpec): void {
    const { path, parent = '' } = spec;
    // The end of a former parent on another thread can be reported later.
    this.#end(path, false);
    const hosted: Hosted = { id, parent, peer, killed: null };
    this.#hosted.set(path, hosted);
    if (this.#options.actorFaults.isKilled(path)) this.#keepDown(hosted, spec);
    else this.#options.lifecycle.start(spec);
    this.#options.held.release(path);
  }

  receive(peer: string, path: string, order: ChildOrder): void {
    if (order.type === 'spawn') return this.#spawn(peer, order.id, order.spec);
    const hosted = this.#hosted.get(path);
    if (hosted?.id !== order.id || hosted.peer !== peer) return;
    if (order.type === 'end') this.#end(path, order.isKilled);
    else if (order.type === 'stop') this.#stop(path);
    else if (hosted.killed === null) this.#options.lifecycle.reconfigure(path, order.args);
    else hosted.killed = { ...hosted.killed, args: copyArgs(order.args) };
  }

  /** Gives up a killed child. Returns false if there is none at this path. */
  forgetKilled(path: string): boolean {
    const hosted = this.#hosted.get(path);
    if (hosted === undefined || hosted.killed === null) return false;
    this.#gone(path);
    return true;
  }

  /** Fails the parent of a child. */
  #escalate({ path }: ActorSpec, error: unknown): void {
    this.#tell(path, { type: 'escalate', error: describeError(error) });
  }

  /** Kills the children that are held now, and starts those that are not held any more. */
  apply(all: readonly ActorFaultRule[]): void {
    const { kernel, lifecycle, actorFaults } = this.#options;
    for (const { type, path } of all) {
      if (type !== 'kill') continue;
      const cell = kernel.cellAt(path) ?? lifecycle.restartingAt(path);
      const hosted = this.#hosted.get(path);
      if (cell === undefined || hosted === undefined) continue;
      if (!cell.isStopping) this.#keepDown(hosted, { ...cell.spec, incarnation: cell.self.incarnation + 1 });
      lifecycle.kill(path);
    }
    for (const [path, hosted] of this.#hosted) {
      const spec = hosted.killed;
      if (spec === null || actorFaults.isKilled(path)) continue;
      hosted.killed = null;
      this.#orEscalate(spec, () => lifecycle.start(spec));
    }
  }

  peerGone(peer: string): void {
    for (const [path, hosted] of this.#hosted) if (hosted.peer === peer) this.#end(path, true);
  }

  /** Ignores the order of a parent that has been replaced and does not know it yet. */
  #spawn(peer: string, id: string, spec: ActorSpec): void {
    const { world, transport } = this.#options;
    const { path, parent = '', lineage } = spec;
    if (isCurrent(world.directory, lineage)) return this.#orEscalate(spec, () => this.start(peer, id, spec));
    world.place?.(path, { id });
    transport.pass(peer, [operation.childEvent, path, { type: 'gone', id, parent }]);
  }

  #orEscalate(spec: ActorSpec, start: () => void): void {
    try {
      start();
    } catch (error) {
      this.#escalate(spec, error);
      this.#gone(spec.path);
    }
  }

  #stop(path: string): void {
    if (!this.forgetKilled(path)) this.#options.lifecycle.stop(path);
  }

  #end(path: string, isKilled: boolean): void {
    const { kernel, lifecycle } = this.#options;
    if (!this.#hosted.has(path) || this.forgetKilled(path)) return;
    const cell = kernel.cellAt(path);
    if (cell === undefined) lifecycle.kill(path);
    else lifecycle.end(cell, 'parentEnded', isKilled);
  }

  #keepDown(hosted: Hosted, next: ActorSpec): void {
    hosted.killed = next;
    this.#tell(next.path, { type: 'killed' });
  }

  #gone(path: string): void {
    const hosted = this.#hosted.get(path);
    if (hosted === undefined) return;
    this.#hosted.delete(path);
    if (hosted.peer !== this.#options.kernel.thread) this.#options.world.place?.(path, { id: hosted.id });
    this.#tell(path, { type: 'gone' }, hosted);
  }

  #tell(path: string, change: ChildChange, hosted = this.#hosted.get(path)): void {
    if (hosted === undefined) return;
    const { kernel, transport } = this.#options;
    this.changes += 1;
    const event = { id: hosted.id, parent: hosted.parent, ...change };
    if (hosted.peer === kernel.thread) this.localEvents.emit(path, event);
    else transport.pass(hosted.peer, [operation.childEvent, path, event]);
  }
}
