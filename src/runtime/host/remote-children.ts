/**
 * The children of this thread's actors that run on other threads. This thread stands in for them: it answers watches
 * from what their threads report, and relay.ts passes their messages on. If the thread of a child dies, the child
 * starts again with that thread.
 */
import type { ActorStatus } from '../actor/failure.ts';
import { reviveError } from '../actor/thrown.ts';
import type { ActorSpec } from './cell.ts';
import type { ChildNews, ChildOrder } from './child-message.ts';
import { copyArgs } from './codec.ts';
import { operation } from './envelope.ts';
import type { HostEvent } from './host-world.ts';
import type { Transport } from './transport.ts';
import type { WatcherTable } from './watcher-table.ts';

export interface Presence {
  readonly incarnation: number;
  readonly status: ActorStatus;
}

export interface RemoteChild {
  readonly id: number;
  readonly thread: string;
  spec: ActorSpec;
  /** `waiting` for the first link to its thread, `sent` over a link, or `lost` with that link. */
  phase: 'waiting' | 'sent' | 'lost';
  isStopping: boolean;
  /** The child and its descendants, unless they have terminated. */
  readonly family: Map<string, Presence>;
}

export interface RemoteChildrenOptions {
  readonly transport: Transport;
  readonly watchers: WatcherTable;
  readonly report: (event: HostEvent) => void;
  readonly failParent: (spec: ActorSpec, error: unknown) => void;
  /** Is called when a child has ended for good. */
  readonly onGone: (spec: ActorSpec) => void;
}

export class RemoteChildren {
  readonly #options: RemoteChildrenOptions;
  readonly #children = new Map<string, RemoteChild>();
  #lastId = 0;

  constructor(options: RemoteChildrenOptions) {
    this.#options = options;
  }

  get isEmpty(): boolean {
    return this.#children.size === 0;
  }

  at(path: string): RemoteChild | undefined {
    return this.#children.get(path);
  }

  all(): Iterable<RemoteChild> {
    return this.#children.values();
  }

  spawn(spec: ActorSpec, thread: string): void {
    const { transport, report } = this.#options;
    this.#lastId += 1;
    const child: RemoteChild = {
      id: this.#lastId,
      thread,
      spec: { ...spec, args: copyArgs(spec.args) },
      phase: 'waiting',
      isStopping: false,
      family: new Map(),
    };
    this.#children.set(spec.path, child);
    this.#setStatus(child, spec.path, { incarnation: spec.incarnation, status: 'running' });
    if (transport.isConnected(thread)) this.#send(child);
    else report({ type: 'threadNeeded', name: thread });
  }

  reconfigure(child: RemoteChild, args: unknown): void {
    child.spec = { ...child.spec, args: copyArgs(args) };
    this.#order(child, { type: 'reconfigure', args });
  }

  stop(child: RemoteChild): void {
    child.isStopping = true;
    if (child.phase === 'sent') this.#order(child, { type: 'stop' });
    else this.#forget(child);
  }

  end(child: RemoteChild, isKilled: boolean): void {
    this.#order(child, { type: 'end', isKilled });
    this.#forget(child);
  }

  receive(path: string, news: ChildNews): void {
    const child = this.at(path);
    if (child?.id !== news.id) return;
    if (news.type === 'status') this.#setStatus(child, news.of, news);
    else if (news.type === 'gone') this.#forget(child);
    else this.#options.failParent(child.spec, reviveError(news.error));
  }

  peerConnected(peer: string): void {
    for (const child of this.all()) {
      if (child.thread !== peer || child.phase === 'sent') continue;
      if (child.phase === 'lost') child.spec = { ...child.spec, incarnation: child.spec.incarnation + 1 };
      this.#send(child);
    }
  }

  peerGone(peer: string): void {
    const lost = [...this.all()].filter(({ thread, phase }) => thread === peer && phase === 'sent');
    for (const child of lost) {
      child.phase = 'lost';
      if (child.isStopping) this.#forget(child);
      else this.#terminate(child);
    }
    // The cluster may have removed the thread while a child was on its way to it.
    if (lost.some(({ isStopping }) => !isStopping)) this.#options.report({ type: 'threadNeeded', name: peer });
  }

  #send(child: RemoteChild): void {
    child.phase = 'sent';
    this.#order(child, { type: 'spawn', id: child.id, spec: child.spec });
  }

  #order({ phase, thread, spec }: RemoteChild, order: ChildOrder): void {
    if (phase === 'sent') this.#options.transport.pass(thread, [operation.childOrder, spec.path, order]);
  }

  #forget(child: RemoteChild): void {
    this.#children.delete(child.spec.path);
    this.#terminate(child);
    this.#options.onGone(child.spec);
  }

  #terminate(child: RemoteChild): void {
    for (const [path, { incarnation }] of child.family)
      this.#setStatus(child, path, { incarnation, status: 'terminated' });
  }

  #setStatus(child: RemoteChild, path: string, { incarnation, status }: Presence): void {
    if (status === 'terminated') child.family.delete(path);
    else child.family.set(path, { incarnation, status });
    if (path === child.spec.path) child.spec = { ...child.spec, incarnation };
    this.#options.watchers.statusChanged(path, incarnation, status);
  }
}
