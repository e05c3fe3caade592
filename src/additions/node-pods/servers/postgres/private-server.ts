/**
 * A real PostgreSQL server with a private clock and an in-memory network, whose only client is this class. It runs the
 * initialization scripts and the self-test, before any pod can connect.
 */
import { ServerError } from '../errors.ts';
import { LockstepProcess, type Outcome } from '../lockstep/lockstep-process.ts';
import { type PrivateConnection, PrivateNetwork } from '../lockstep/private-network.ts';
import { commandOf, type ServerOptions } from './command.ts';
import { endlessStatement } from './errors.ts';
import { encode, errorOf, type Message, MessageReader, startMessage } from './messages.ts';

interface PrivateOptions extends ServerOptions {
  readonly wallMs: number;
  /** Null for the random bytes of the machine. */
  readonly seed: number | null;
}

const bootMs = 100;
/** On the server's own clock, which jumps from one timer to the next. */
const waitMsMax = 600_000;

export class PrivateServer {
  readonly #network = new PrivateNetwork();
  readonly #process: LockstepProcess;
  #log = '';
  /** Explains the error of the current statement, if a call was refused during it. */
  #refusal = '';
  #nowMs = 0;
  #wakeMs = Infinity;
  #outcome: Outcome | null = null;
  #connection: PrivateConnection | null = null;
  #reader = new MessageReader();

  /** Calls `work`, and shuts the server down. Throws ServerError if the server or a statement fails. */
  static use<Result>(options: PrivateOptions, work: (server: PrivateServer) => Result): Result {
    const own = new PrivateServer(options);
    try {
      own.#process.start();
      while (own.#outcome === null && own.#wakeMs < bootMs) own.#advance(bootMs);
      const result = work(own);
      own.#connection?.end();
      own.#process.signal('SIGINT');
      for (const untilMs = own.#nowMs + waitMsMax; own.#outcome === null;) own.#advance(untilMs);
      if (own.#outcome.type !== 'exited') throw own.#failure();
      return result;
    } finally {
      own.#process.kill();
    }
  }

  private constructor({ wallMs, seed, ...options }: PrivateOptions) {
    this.#process = new LockstepProcess({
      ...commandOf(options, 5_432),
      seed: seed ?? 0,
      hasRealTime: false,
      hasRealChance: seed === null,
      now: () => ({ monotonicMs: this.#nowMs, wallMs: wallMs + this.#nowMs }),
      network: this.#network,
      files: null,
      input: async () => null,
      output: (_, bytes) => (this.#log += bytes.toString()),
      onRefusal: (what) => (this.#refusal = ` (a server in lockstep cannot have ${what})`),
      onIdle: (wakeMs) => (this.#wakeMs = wakeMs),
      onEnd: (outcome) => (this.#outcome = outcome),
    });
  }

  /** Ends the current session, and begins another one. */
  connect(user: string, database: string): void {
    this.#connection?.end();
    this.#connection = this.#network.connect();
    this.#reader = new MessageReader();
    this.#exchange(startMessage({ user, database, client_encoding: 'UTF8' }));
  }

  /** Returns the reply. `rows` is the data for `COPY ... FROM stdin`. */
  query(sql: string, rows = ''): readonly Message[] {
    // The server ignores the last two messages unless it is copying.
    return this.#exchange(Buffer.concat([encode('Q', `${sql}\0`), encode('d', rows), encode('c', '')]));
  }

  #exchange(request: Buffer): readonly Message[] {
    const connection = this.#connection;
    const reply: Message[] = [];
    this.#refusal = '';
    connection?.write(request);
    for (const untilMs = this.#nowMs + waitMsMax; ; this.#advance(untilMs)) {
      for (const message of this.#reader.take(Buffer.from(connection?.output.take() ?? []))) {
        if (message.type === 'E') throw new ServerError(errorOf(message).text + this.#refusal);
        if (message.type !== 'A' && message.type !== 'N') reply.push(message);
      }
      if (reply.at(-1)?.type === 'Z') return reply;
      if (connection === null || connection.isClosedByProgram || this.#outcome !== null) throw this.#failure();
    }
  }

  #failure(): unknown {
    if (this.#outcome?.type === 'stuck') return endlessStatement(this.#outcome.work);
    if (this.#outcome?.type === 'failed') return this.#outcome.error;
    return new ServerError(`the server has ended${this.#refusal}:\n${this.#log.trimEnd().slice(-2_000)}`);
  }

  #advance(untilMs: number): void {
    if (this.#wakeMs > untilMs) throw new ServerError(`no reply within ${waitMsMax / 60_000} minutes`);
    this.#nowMs = Math.max(this.#nowMs, this.#wakeMs);
    this.#process.tick();
  }
}
