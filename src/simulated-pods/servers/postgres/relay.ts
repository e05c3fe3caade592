/** Connects a server in lockstep to the sockets and timers of its container, which are simulated or real. */
import { createServer, type Socket } from 'node:net';
import { setTcpOptions, type TcpOptions } from '../../../platform/nodejs/sockets/socket-handles.ts';
import { noReplication } from './image-options.ts';
import { encode, startCodeOf, startCodes, startParametersOf } from './messages.ts';
import type { LockstepServer, ServerClock } from './server.ts';

interface Client {
  readonly socket: Socket;
  /** What the backend has not taken yet. The socket is paused meanwhile. */
  unsent: Buffer;
  hasStarted: boolean;
  /** Whether the backend has been told of the client's FIN. */
  hasEnded: boolean;
  tcpOptions?: TcpOptions;
}

const refusal = encode('E', `SFATAL\0VFATAL\0C0A000\0M${noReplication}\0\0`);

export class Relay {
  /** Resolves with the exit code of the server. */
  readonly exited: Promise<number>;
  readonly #server: LockstepServer;
  readonly #clients = new Map<number, Client>();
  readonly #listener;
  #end: { readonly resolve: (exitCode: number) => void; readonly reject: (error: unknown) => void } | undefined;
  #timer: NodeJS.Timeout | undefined;
  #timerMs = Infinity;

  constructor(server: LockstepServer, port: number, host: string | undefined) {
    const options = { noDelay: true, allowHalfOpen: true };
    this.#server = server;
    this.#listener = createServer(options, (socket) => this.#step(() => this.#accept(socket)));
    this.exited = new Promise<number>((resolve, reject) => (this.#end = { resolve, reject })).finally(() =>
      this.#close(),
    );
    this.#listener.on('error', (error) => this.#end?.reject(error)).listen(port, host);
    this.#step(() => server.boot());
  }

  shutDown(): void {
    this.#step(() => this.#server.shutDown());
  }

  /** Lets the server run, passes on all that follows from it, and waits for its next timer. */
  #step(action: () => void): void {
    const server = this.#server;
    try {
      action();
      for (let active = server.takeActive(); active.length > 0; active = server.takeActive())
        for (const connection of active) this.#pump(connection);
    } catch (error) {
      return this.#end?.reject(error);
    }
    if (server.exitCode !== null) return this.#end?.resolve(server.exitCode);
    if (server.wakeMs >= this.#timerMs) return;
    clearTimeout(this.#timer);
    this.#timerMs = server.wakeMs;
    const tick = (): void => {
      this.#timerMs = Infinity;
      server.tick();
    };
    this.#timer = setTimeout(() => this.#step(tick), Math.max(1, Math.ceil(server.wakeMs - performance.now())));
  }

  #accept(socket: Socket): void {
    const client: Client = { socket, unsent: Buffer.alloc(0), hasStarted: false, hasEnded: false };
    const connection = this.#server.connect(
      { address: socket.localAddress ?? '', port: socket.localPort ?? 0 },
      { address: socket.remoteAddress ?? '', port: socket.remotePort ?? 0 },
    );
    const pump = (): void => this.#step(() => this.#pump(connection));
    this.#clients.set(connection, client);
    socket.on('error', () => {}).on('drain', pump);
    socket.on('end', pump).on('close', pump);
    socket.on('data', (bytes: Buffer) => {
      if (!client.hasStarted && startCodeOf(bytes) === startCodes.session) {
        client.hasStarted = true;
        if (!/^(?:false|off|no|0)$/.test(startParametersOf(bytes).get('replication') ?? 'no'))
          return void socket.end(refusal);
      }
      client.unsent = Buffer.concat([client.unsent, bytes]);
      pump();
    });
  }

  /** Moves bytes both ways, as far as their receivers take them. */
  #pump(connection: number): void {
    const client = this.#clients.get(connection);
    if (client === undefined) return;
    const { socket } = client;
    this.#passInput(connection, client);
    const tcpOptions = this.#server.tcpOptionsOf(connection);
    if (tcpOptions !== client.tcpOptions) setTcpOptions(socket, (client.tcpOptions = tcpOptions));
    let output: Buffer | null = null;
    while (!socket.destroyed) {
      if (socket.writableNeedDrain) return;
      output = this.#server.read(connection);
      if (output === null) break;
      if (output.length === 0) return;
      if (socket.writable) socket.write(output);
    }
    this.#clients.delete(connection);
    this.#server.close(connection);
    socket.destroySoon();
  }

  #passInput(connection: number, client: Client): void {
    const { socket } = client;
    client.unsent = client.unsent.subarray(this.#server.write(connection, client.unsent));
    if (client.unsent.length > 0) return void socket.pause();
    socket.resume();
    if (!socket.readableEnded || client.hasEnded) return;
    client.hasEnded = true;
    this.#server.endInput(connection);
  }

  #close(): void {
    clearTimeout(this.#timer);
    this.#listener.close();
    for (const { socket } of this.#clients.values()) socket.destroy();
    this.#server.kill();
  }
}

/** Returns the clock of this process. `Date.now` has no fractions, so the wall time only follows its jumps. */
export function processClock(): () => ServerClock {
  let offsetMs = Date.now() - performance.now();
  return () => {
    const monotonicMs = performance.now();
    const measuredMs = Date.now() - monotonicMs;
    if (Math.abs(measuredMs - offsetMs) > 2) offsetMs = measuredMs;
    return { monotonicMs, wallMs: monotonicMs + offsetMs };
  };
}
