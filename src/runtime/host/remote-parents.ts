/** The parents on other threads whose children run on this one: the other end of remote-children.ts. */
import { parentOf } from '../actor/address.ts';
import type { ActorStatus } from '../actor/failure.ts';
import { describeError } from '../actor/thrown.ts';
import type { ChildNews, ChildOrder } from './child-message.ts';
import { operation } from './envelope.ts';
import type { LocalChildren } from './local-children.ts';
import type { Transport } from './transport.ts';

interface Parent {
  readonly peer: string;
  /** The number that the parent's thread has given the child. */
  readonly id: number;
}

export class RemoteParents {
  readonly #transport: Transport;
  readonly #children: LocalChildren;
  /** By the path of the child. */
  readonly #parents = new Map<string, Parent>();

  constructor(transport: Transport, children: LocalChildren) {
    this.#transport = transport;
    this.#children = children;
  }

  /** Returns whether the parent of the actor at `path` is on another thread. */
  has(path: string): boolean {
    return this.#parents.has(path);
  }

  receive(peer: string, path: string, order: ChildOrder): void {
    if (order.type === 'spawn') {
      // The orders of a former parent on another thread can arrive later.
      if (this.has(path)) this.#children.end(path, true);
      this.#parents.set(path, { peer, id: order.id });
      return this.#children.startOrEscalate(order.spec);
    }
    if (this.#parents.get(path)?.peer !== peer) return;
    if (order.type === 'reconfigure') this.#children.reconfigure(path, order.args);
    else if (order.type === 'stop') this.#children.stop(path);
    else this.#children.end(path, order.isKilled);
  }

  /** Reports the status of any actor of this thread, if it descends from an actor of another one. */
  statusChanged(of: string, incarnation: number, status: ActorStatus): void {
    if (this.#parents.size === 0) return;
    let path: string | undefined = of;
    while (path !== undefined && !this.has(path)) path = parentOf(path);
    if (path !== undefined) this.#tell(path, (id) => ({ type: 'status', id, of, incarnation, status }));
  }

  escalate(path: string, error: unknown): void {
    this.#tell(path, (id) => ({ type: 'escalate', id, error: describeError(error) }));
  }

  gone(path: string): void {
    this.#tell(path, (id) => ({ type: 'gone', id }));
    this.#parents.delete(path);
  }

  peerGone(peer: string): void {
    for (const [path, parent] of this.#parents) if (parent.peer === peer) this.#children.end(path, true);
  }

  #tell(path: string, newsOf: (id: number) => ChildNews): void {
    const parent = this.#parents.get(path);
    if (parent !== undefined) this.#transport.pass(parent.peer, [operation.childNews, path, newsOf(parent.id)]);
  }
}
