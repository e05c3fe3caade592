/**
 * A placement says on which thread a child actor runs. This channel replicates the placements between the routing
 * tables (directories) of the main thread and of all threads that run users' actors. A thread broadcasts its changes
 * itself, so a spawn does not wait for the main thread. A broadcast is in all queues when it returns, and each thread
 * reads its queue before a turn. So no message can overtake the route that it refers to.
 */
import { BroadcastChannel, type MessagePort, receiveMessageOnPort } from 'node:worker_threads';
import type { Directory, PlacementChange } from '../../runtime/host/delivery/directory.ts';

export interface PlacementAddress {
  readonly name: string;
  /** One cell that counts the broadcasts, because reading it costs less than asking the channel. */
  readonly posted: Int32Array;
}

type Broadcast = readonly [path: string, change: PlacementChange];

export class PlacementChannel {
  readonly address: PlacementAddress;
  readonly #directory: Directory;
  readonly #channel: BroadcastChannel;
  /** The broadcasts that have come before `open`. Null afterwards. */
  #early: Broadcast[] | null = [];
  #seen = -1;

  constructor(address: PlacementAddress, directory: Directory) {
    this.address = address;
    this.#directory = directory;
    this.#channel = new BroadcastChannel(address.name);
    this.#channel.addEventListener('message', (event) => this.#take((event as MessageEvent).data as Broadcast));
    this.#channel.unref();
  }

  /** Begins with the placements of some moment after the construction, and applies all broadcasts since then. */
  open(known: readonly Broadcast[]): void {
    const early = this.#early ?? [];
    this.#early = null;
    for (const broadcast of [...known, ...early]) this.#take(broadcast);
    this.catchUp();
  }

  place(path: string, change: PlacementChange): void {
    this.catchUp();
    this.#channel.postMessage([path, change] satisfies Broadcast);
    Atomics.add(this.address.posted, 0, 1);
    this.#directory.place(path, change);
  }

  /** Applies the broadcasts that the event loop has not delivered yet. */
  catchUp(): void {
    const posted = Atomics.load(this.address.posted, 0);
    if (posted === this.#seen) return;
    this.#seen = posted;
    const port = this.#channel as unknown as MessagePort;
    for (let next = receiveMessageOnPort(port); next !== undefined; next = receiveMessageOnPort(port))
      this.#take(next.message as Broadcast);
  }

  close(): void {
    this.#channel.close();
  }

  #take(broadcast: Broadcast): void {
    if (this.#early === null) this.#directory.place(...broadcast);
    else this.#early.push(broadcast);
  }
}
