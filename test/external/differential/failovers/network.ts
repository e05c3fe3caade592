/** Relays the bytes of each link between the real programs, so that it can be cut or delayed without privileges. */
import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { freePort } from '../../../support/free-port.ts';
import { isWithin } from './control-plane.ts';

/** Holds back the bytes between `target` and `peers`, in both directions. A cut has an infinite delay. */
export interface Rule {
  readonly target: string;
  readonly peers: readonly string[];
  readonly delayMs: number;
}

/** Tells from the bytes of a connection which part has opened it. */
type Identify = (bytes: Buffer) => string | undefined;

const reserved = new Set<number>();

/** Resolves with a free port that no control plane of this process has, not even for a program that is down. */
export async function reservePort(): Promise<number> {
  const port = await freePort();
  if (reserved.has(port)) return reservePort();
  reserved.add(port);
  return port;
}

export class Network {
  readonly #rules = new Set<Rule>();
  readonly #servers: Server[] = [];
  readonly #directions = new Set<Direction>();
  #isClosed = false;

  /** Resolves with the port at which `caller` reaches the part `callee`, which listens at `port`. */
  async link(caller: string | Identify, callee: string, port: number): Promise<number> {
    const ownPort = await reservePort();
    const server = createServer({ noDelay: true }, (near) => {
      let name = typeof caller === 'string' ? caller : undefined;
      if (typeof caller !== 'string') near.on('data', (bytes: Buffer) => (name ??= caller(bytes)));
      const far = connect({ port, host: '127.0.0.1', noDelay: true });
      this.#carry(near, far, () => this.#delayMs(name, callee));
      this.#carry(far, near, () => this.#delayMs(name, callee));
      far.on('error', ({ code }: NodeJS.ErrnoException) => {
        if (code !== 'ECONNREFUSED' || typeof caller !== 'string' || !server.listening) return;
        void this.#refuse(server, ownPort, async () => this.#delayMs(name, callee) > 0 || (await isListening(port)));
      });
    });
    this.#servers.push(server);
    await once(server.listen(ownPort, '127.0.0.1'), 'listening');
    return ownPort;
  }

  /** Applies a rule until the returned function is called. */
  add(rule: Rule): () => void {
    this.#rules.add(rule);
    return () => {
      this.#rules.delete(rule);
      for (const direction of this.#directions) direction.deliver();
    };
  }

  close(): void {
    this.#isClosed = true;
    for (const server of this.#servers) server.close();
  }

  /** Refuses connections as the callee does, because client-go treats a refusal and a reset differently. */
  async #refuse(server: Server, port: number, isOver: () => Promise<boolean>): Promise<void> {
    if (await isOver()) return;
    if (!server.listening) return;
    server.close();
    while (!this.#isClosed && !(await isOver())) await delay(50);
    if (!this.#isClosed) server.listen(port, '127.0.0.1');
  }

  #delayMs(caller: string | undefined, callee: string): number {
    if (caller === undefined) return 0;
    const joins = ({ target, peers }: Rule, one: string, other: string): boolean =>
      isWithin(one, target) && peers.some((peer) => isWithin(other, peer));
    const rules = [...this.#rules].filter((rule) => joins(rule, caller, callee) || joins(rule, callee, caller));
    return rules.reduce((sum, { delayMs }) => sum + delayMs, 0);
  }

  #carry(from: Socket, to: Socket, delayMs: () => number): void {
    const direction = new Direction(delayMs);
    this.#directions.add(direction);
    from.on('data', (bytes) => direction.send(() => to.write(bytes)));
    // The event `close` follows.
    from.on('error', () => {});
    from.on('close', () =>
      direction.send(() => {
        this.#directions.delete(direction);
        to.end();
      }),
    );
  }
}

/** One direction of a connection. Like TCP, it loses nothing and keeps the order. */
class Direction {
  readonly #delayMs: () => number;
  readonly #queue: { readonly sentMs: number; readonly arrive: () => void }[] = [];
  #timer: NodeJS.Timeout | undefined;

  constructor(delayMs: () => number) {
    this.#delayMs = delayMs;
  }

  send(arrive: () => void): void {
    this.#queue.push({ sentMs: performance.now(), arrive });
    this.deliver();
  }

  deliver(): void {
    clearTimeout(this.#timer);
    for (let next = this.#queue[0]; next !== undefined; next = this.#queue[0]) {
      const waitMs = next.sentMs + this.#delayMs() - performance.now();
      if (waitMs > 0) {
        if (Number.isFinite(waitMs)) this.#timer = setTimeout(() => this.deliver(), waitMs);
        return;
      }
      this.#queue.shift();
      next.arrive();
    }
  }
}

async function isListening(port: number): Promise<boolean> {
  const socket = connect(port, '127.0.0.1');
  try {
    await once(socket, 'connect');
    return true;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}
