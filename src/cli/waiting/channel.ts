/**
 * A connection over a Unix socket between two Threemaster processes, such as a CLI command and a standby process. Each
 * message is one line of JSON.
 */
import { closeSync, openSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { system } from '../../platform/system/system.ts';

export class Channel<Incoming, Outgoing> {
  readonly socket: Socket;
  /** Resolves after the last message has arrived. */
  readonly closed: Promise<void>;
  /** The messages that nobody has asked for yet. */
  readonly #waiting: Incoming[] = [];
  #take: ((message: Incoming) => void) | null = null;

  constructor(socket: Socket) {
    this.socket = socket;
    // Each error also closes the socket.
    this.closed = new Promise((resolve) => socket.on('error', () => {}).on('close', () => resolve()));
    let rest = '';
    socket.setEncoding('utf8').on('data', (text) => {
      const lines = (rest + String(text)).split('\n');
      rest = lines.pop() ?? '';
      this.#waiting.push(...lines.map((line) => JSON.parse(line) as Incoming));
      this.#deliver();
    });
  }

  send(message: Outgoing): void {
    if (this.socket.writable) this.socket.write(`${JSON.stringify(message)}\n`);
  }

  /** Calls `take` for each further message. */
  receive(take: (message: Incoming) => void): void {
    this.#take = take;
    this.#deliver();
  }

  /** Resolves with the next message, or with null if the connection closes first. */
  next(): Promise<Incoming | null> {
    return new Promise((resolve) => {
      void this.closed.then(() => resolve(null));
      this.receive((message) => {
        this.#take = null;
        resolve(message);
      });
    });
  }

  #deliver(): void {
    while (this.#take !== null && this.#waiting.length > 0) this.#take(this.#waiting.shift() as Incoming);
  }
}

/**
 * Connects with a socket in a folder. Resolves with null if no process listens. The path of a socket can have about 100
 * characters only, so systems without /proc need a short or relative `folder`.
 */
export function connectIn<Incoming, Outgoing>(
  folder: string,
  name: string,
): Promise<Channel<Incoming, Outgoing> | null> {
  const descriptor = system.hasProc ? openSync(folder, 'r') : null;
  const socket = connect(join(descriptor === null ? folder : `/proc/self/fd/${descriptor}`, name));
  const channel = new Channel<Incoming, Outgoing>(socket);
  if (descriptor !== null) void channel.closed.then(() => closeSync(descriptor));
  return new Promise((resolve) => {
    socket.on('connect', () => resolve(channel)).on('close', () => resolve(null));
  });
}
