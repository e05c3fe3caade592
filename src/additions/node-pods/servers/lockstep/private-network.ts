/**
 * An in-memory network for a real server in lockstep (see lockstep-process.ts), on which this process is the only
 * client. It is used to run SQL before a pod starts, and needs no event loop.
 */
import { ByteQueue } from './byte-queue.ts';
import { type Answer, type Call, done, errno, events, type Resource } from './calls.ts';
import type { Network, SocketHost } from './lockstep-process.ts';
import { numberOf } from './relay.ts';

export class PrivateNetwork implements Network {
  readonly #waiting: PrivateConnection[] = [];
  #listener: { readonly resource: Resource; readonly host: SocketHost } | undefined;

  socket(host: SocketHost): Resource {
    const resource: Resource = {
      events: () => (this.#waiting.length > 0 ? events.readable : 0),
      handle: ({ name, pid }) => {
        if (name === 'listen') this.#listener = { resource, host };
        if (name !== 'accept') return name === 'connect' ? -errno.ENETUNREACH : 0;
        const connection = this.#waiting.shift();
        return connection === undefined ? -errno.EAGAIN : host.add(connection, pid);
      },
      close() {},
    };
    return resource;
  }

  resolve(): Answer {
    return -errno.ENOENT;
  }

  /** Returns null if the program does not listen. */
  connect(): PrivateConnection | null {
    if (this.#listener === undefined) return null;
    const { resource, host } = this.#listener;
    const connection = new PrivateConnection(host);
    this.#waiting.push(connection);
    host.changed(resource);
    return connection;
  }
}

export class PrivateConnection implements Resource {
  /** What the program has written. */
  readonly output = new ByteQueue();
  isClosedByProgram = false;
  readonly #host: SocketHost;
  readonly #input = new ByteQueue();
  #hasInputEnded = false;

  constructor(host: SocketHost) {
    this.#host = host;
  }

  write(bytes: Uint8Array): void {
    this.#input.add(bytes);
    this.#host.changed(this);
  }

  end(): void {
    this.#hasInputEnded = true;
    this.#host.changed(this);
  }

  events(): number {
    return events.writable | (this.#input.length > 0 || this.#hasInputEnded ? events.readable : 0);
  }

  handle({ name, b, bytes }: Call): Answer {
    if (name === 'read') return this.#input.take(b);
    if (name === 'name') return numberOf({ host: '127.0.0.1', port: 0 });
    return done(name === 'send' && this.output.add(bytes));
  }

  close(): void {
    this.isClosedByProgram = true;
  }
}
