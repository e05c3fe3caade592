/**
 * Models the persistent connections of a client to the load balancer, as client-go keeps them with HTTP/2. Each
 * connection stays with its API server until that server ends, sends GOAWAY, or fails the client's health check.
 * balanced-calls.ts uses them.
 */
import type { Random } from '../../base/random.ts';

/** client-go pings a connection after 30 s of silence, and closes it 15 s later. */
const silenceMs = 45_000;

export interface PersistentConnection {
  /** Null while it is closed. */
  server: string | null;
  heardAtMs: number;
}

export class PersistentConnections {
  readonly #all: PersistentConnection[];
  readonly #goawayChance: number;
  readonly #random: Random;
  #requestCount = 0;

  constructor(count: number, goawayChance: number, random: Random) {
    this.#all = Array.from({ length: count }, () => ({ server: null, heardAtMs: 0 }));
    this.#goawayChance = goawayChance;
    this.#random = random;
  }

  /** Returns the connection for the next request. Without kept connections, it is a new one. */
  next(): PersistentConnection {
    this.#requestCount += 1;
    return this.#all[this.#requestCount % this.#all.length] ?? { server: null, heardAtMs: 0 };
  }

  get isEmpty(): boolean {
    return this.#all.length === 0;
  }

  noteReply(connection: PersistentConnection, nowMs: number): void {
    connection.heardAtMs = nowMs;
    if (!this.isEmpty && this.#goawayChance > 0 && this.#random.chance(this.#goawayChance)) connection.server = null;
  }

  noteSilence(connection: PersistentConnection, nowMs: number): void {
    if (nowMs - connection.heardAtMs >= silenceMs) connection.server = null;
  }

  noteEnd(server: string): void {
    for (const connection of this.#all) if (connection.server === server) connection.server = null;
  }
}
