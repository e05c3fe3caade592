/** A server with a clock of its own and a single client, which runs SQL before anybody else can connect. */
import { ServerError } from '../errors.ts';
import { encode, errorOf, type Message, MessageReader, startMessage } from './messages.ts';
import { LockstepServer, type ServerOptions } from './server.ts';

interface PrivateOptions extends Pick<ServerOptions, 'build' | 'data' | 'settings'> {
  readonly wallMs: number;
}

const bootMs = 100;
/** On the server's own clock, which jumps from one timer to the next. */
const waitMsMax = 600_000;

export class PrivateServer {
  /** All that the server has logged. */
  log = '';
  readonly #server: LockstepServer;
  #nowMs = 0;
  #connection = 0;
  #reader = new MessageReader();

  /** Calls `work`, and shuts the server down. Throws ServerError if the server or a statement fails. */
  static use<Result>(options: PrivateOptions, work: (server: PrivateServer) => Result): Result {
    const own = new PrivateServer(options);
    const server = own.#server;
    try {
      server.boot();
      while (server.wakeMs < bootMs) own.#advance(bootMs);
      const result = work(own);
      server.close(own.#connection);
      server.shutDown();
      for (const untilMs = own.#nowMs + waitMsMax; server.exitCode === null; ) own.#advance(untilMs);
      return result;
    } finally {
      server.kill();
    }
  }

  private constructor({ wallMs, ...options }: PrivateOptions) {
    this.#server = new LockstepServer({
      ...options,
      seed: 1,
      now: () => ({ monotonicMs: this.#nowMs, wallMs: wallMs + this.#nowMs }),
      log: (text) => (this.log += text),
    });
  }

  /** Ends the current session, and begins another one. */
  connect(user: string, database: string): void {
    this.#server.close(this.#connection);
    this.#connection = this.#server.connect();
    this.#reader = new MessageReader();
    this.#exchange(startMessage({ user, database, client_encoding: 'UTF8' }));
  }

  /** Returns the reply. `rows` is the data for `COPY ... FROM stdin`. */
  query(sql: string, rows = ''): readonly Message[] {
    // The server ignores the last two messages unless it is copying.
    return this.#exchange(Buffer.concat([encode('Q', `${sql}\0`), encode('d', rows), encode('c', '')]));
  }

  #exchange(request: Buffer): readonly Message[] {
    const server = this.#server;
    const untilMs = this.#nowMs + waitMsMax;
    const reply: Message[] = [];
    for (let unsent = request; reply.at(-1)?.type !== 'Z' || unsent.length > 0; ) {
      unsent = unsent.subarray(server.write(this.#connection, unsent));
      const bytes = server.read(this.#connection);
      if (bytes === null) throw new ServerError(`the server has ended:\n${this.log.trimEnd().slice(-2_000)}`);
      if (bytes.length === 0) this.#advance(untilMs);
      for (const message of this.#reader.take(bytes)) {
        if (message.type === 'E') throw new ServerError(errorOf(message).text);
        if (message.type !== 'A' && message.type !== 'N') reply.push(message);
      }
    }
    return reply;
  }

  #advance(untilMs: number): void {
    if (this.#server.wakeMs > untilMs) throw new ServerError(`no reply within ${waitMsMax / 60_000} minutes`);
    this.#nowMs = Math.max(this.#nowMs, this.#server.wakeMs);
    this.#server.tick();
  }
}
