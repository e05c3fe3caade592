/** Hosts with socket stacks on a network of their own, in virtual time. A packet takes 1 ms. */

import { Network } from '../../../../../src/additions/node-pods/network/network.ts';
import { type BoundSocket, SocketStack } from '../../../../../src/additions/node-pods/network/socket-stack.ts';
import { Random } from '../../../../../src/base/random.ts';
import type { SocketEvent } from '../../../../../src/kubernetes/ports/simulated-pods.ts';

export const addresses = { a: '10.0.0.1', b: '10.0.0.2' };
export type HostName = keyof typeof addresses;

export class Hosts {
  nowMs = 0;
  /** What a fault adds to the next write. */
  delayMs = 0;
  readonly network: Network<BoundSocket>;
  readonly stacks = {} as Record<HostName, SocketStack>;
  readonly #emit: (host: HostName, event: SocketEvent) => void;
  readonly #queue: { atMs: number; run: () => void }[] = [];

  constructor(seed: number, emit: (host: HostName, event: SocketEvent) => void) {
    this.#emit = emit;
    this.network = new Network({
      random: new Random(seed, 'network'),
      nowMs: () => this.nowMs,
      schedule: (delayMs, run) => {
        const atMs = this.nowMs + delayMs;
        this.#queue.splice(this.#queue.findLastIndex((each) => each.atMs <= atMs) + 1, 0, { atMs, run });
      },
      latencyMs: () => 1,
      observe: () => ({ wrote: () => this.#nextDelivery(), ended() {} }),
      resolve() {},
    });
    this.boot('a');
    this.boot('b');
  }

  boot(name: HostName): void {
    const host = { address: addresses[name], end: name, name };
    this.network.hosts.set(host.address, host);
    const emit = (event: SocketEvent) => this.#emit(name, event);
    this.stacks[name] = new SocketStack(this.network, host, (_, to, found) => found([to]), emit);
  }

  shutDown(name: HostName, why: 'powerLoss' | 'removal'): void {
    this.stacks[name].host.down = why;
    this.stacks[name].close();
  }

  wait(durationMs: number): void {
    const endMs = this.nowMs + durationMs;
    while (this.#queue.length > 0 && this.#queue[0].atMs <= endMs) {
      const { atMs, run } = this.#queue.shift();
      this.nowMs = atMs;
      run();
    }
    this.nowMs = endMs;
  }

  #nextDelivery() {
    const { delayMs } = this;
    this.delayMs = 0;
    return { isLost: false, delayMs };
  }
}
