/**
 * The connections that a client keeps through the load balancer, as client-go does with HTTP/2. Each stays with its API
 * server until that ends, sends GOAWAY, or fails the client's health check.
 */
import type { Random } from '../../base/random.ts';

/** client-go pings a connection after 30 s of silence, and closes it 15 s later. */
const silenceMs = 45_000;

export interface KeptConnection {
  /** Null while it is closed. */
  server: string | null;
  heardAtMs: number;
}

export class KeptConnections {
  readonly #all: KeptConnection[];
  readonly #goawayChance: number;
  readonly #random: Random;
  #turn = 0;

  constructor(count: number, goawayChance: number, random: Random) {
    this.#all = Array.from({ length: count }, () => ({ server: null, heardAtMs: 0 }));
    this.#goawayChance = goawayChance;
    this.#random = random;
  }

  /** Returns the connection for the next request. Without kept connections, it is a new one. */
  next(): KeptConnection {
    this.#turn += 1;
    return this.#all[this.#turn % this.#all.length] ?? { server: null, heardAtMs: 0 };
  }

  get isEmpty(): boolean {
    return this.#all.length === 0;
  }

  noteReply(connection: KeptConnection, nowMs: number): void {
    connection.heardAtMs = nowMs;
    if (!this.isEmpty && this.#goawayChance > 0 && this.#random.chance(this.#goawayChance)) connection.server = null;
  }

  noteSilence(connection: KeptConnection, nowMs: number): void {
    if (nowMs - connection.heardAtMs >= silenceMs) connection.server = null;
  }

  noteEnd(server: string): void {
    for (const connection of this.#all) if (connection.server === server) connection.server = null;
  }
}
