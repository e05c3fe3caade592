/**
 * Stops actors by their paths, whether they are children or not, and whether they run, wait for their restart or are
 * kept down by a fault. The host replies to a stop request itself, when the actor has ended for good.
 */
import type { StopRequest } from '../../actor/control.ts';
import { type AskEnvelope, type Envelope, operation } from '../delivery/envelope.ts';
import type { HostWorld } from '../host-world.ts';
import type { Kernel } from '../kernel.ts';
import type { Children } from './children.ts';
import type { Lifecycle } from './lifecycle.ts';

export interface StopsOptions {
  readonly kernel: Kernel;
  readonly lifecycle: Lifecycle;
  readonly children: Children;
  readonly world: HostWorld;
}

export class Stops {
  readonly #options: StopsOptions;
  readonly #waiting = new Map<string, (() => void)[]>();

  constructor(options: StopsOptions) {
    this.#options = options;
    options.lifecycle.events.terminated.on(({ path }) => this.#confirm(path));
  }

  /** Stops an actor of this host for good. Returns false if there is none. */
  stop(path: string, onEnded: () => void = () => {}): boolean {
    const { kernel, lifecycle, children, world } = this.#options;
    const cell = kernel.cellAt(path) ?? lifecycle.restartingAt(path);
    if (cell === undefined) {
      const wasKilled = children.hosted.forgetKilled(path);
      if (wasKilled) onEnded();
      return wasKilled;
    }
    this.#waiting.set(path, [...(this.#waiting.get(path) ?? []), onEnded]);
    if (cell.role.isSpawned === true && cell.spec.parent === undefined)
      world.report({ type: 'retired', ...cell.self, reason: 'stopped' });
    lifecycle.stop(path);
    return true;
  }

  #confirm(path: string): void {
    const waiting = this.#waiting.get(path) ?? [];
    this.#waiting.delete(path);
    for (const onEnded of waiting) onEnded();
  }

  /** Takes a request that is addressed to the actor itself, or to its parent. */
  receive(peer: string, [, to, from, , id]: AskEnvelope, { request: path, isFromOwner }: StopRequest): void {
    const { kernel, children } = this.#options;
    const link = kernel.transport.inbound(peer);
    const respond = (envelope: Envelope): void => {
      // If the link has been replaced, the id would refer to another request, so no reply is sent.
      if (kernel.transport.inbound(peer) === link) kernel.send(peer, to, from, envelope, 'queue', isFromOwner);
    };
    const confirm = (): void => respond([operation.reply, id, null]);
    const child = kernel.cellAt(to)?.children.get(path);
    if (child !== undefined) children.stop(child, confirm);
    else if (path !== to) confirm();
    else if (!this.stop(path, confirm)) respond([operation.askFailed, id, 'noSuchActor']);
  }
}
