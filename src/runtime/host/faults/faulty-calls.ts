/**
 * Applies the faults of links to gRPC calls that leave the cluster. The server counts as a member. The guarantees of
 * the GrpcClient port still hold: the messages of a stream arrive in order and without a gap, so a stream that has lost
 * one of them fails.
 */
import type { OpenPort, Port } from '../../actor/port.ts';
import type { GrpcClientCommand, GrpcClientEvent } from '../../ports/grpc-client-port.ts';
import type { FaultPlane } from './link-faults.ts';

export interface FaultyCallsOptions {
  readonly plane: FaultPlane;
  /** The name of the server in fault rules. */
  readonly peer: string;
  /** Runs a function after a delay in the time of the host. */
  readonly after: (delayMs: number, run: () => void) => void;
  readonly nowMs: () => number;
}

/** The time until a lost message is noticed. */
const silenceMs = 1_000;
const unavailable = 14;
const message = 'the connection is interrupted (injected fault)';

/** Returns a function that opens a gRPC client with the faults of the host. */
export function withFaultyCalls(open: OpenPort, options: FaultyCallsOptions): OpenPort {
  return (emit, self, args) => new FaultyCalls(self.path, options, emit, (onEvent) => open(onEvent, self, args));
}

class FaultyCalls implements Port {
  readonly #path: string;
  readonly #options: FaultyCallsOptions;
  readonly #emit: (event: GrpcClientEvent) => void;
  readonly #client: Port;
  /** Calls that have lost a message and have not failed yet. */
  readonly #lost = new Set<number>();
  /** When the last delayed message in each direction arrives; 0 if there is none. */
  readonly #lastMs = { out: 0, back: 0 };
  /** True after a loss was noticed, until a message gets through. */
  #isBroken = false;
  #isClosed = false;

  constructor(
    path: string,
    options: FaultyCallsOptions,
    emit: (event: unknown) => void,
    open: (onEvent: (event: unknown) => void) => Port,
  ) {
    this.#path = path;
    this.#options = options;
    this.#emit = emit;
    this.#client = open((event) => this.#take(event as GrpcClientEvent));
  }

  handle(given: unknown): void {
    const command = given as GrpcClientCommand;
    const pass = (): void => this.#client.handle(command);
    if (command.type === 'cancel') {
      this.#lost.delete(command.call);
      return this.#later('out', 0, pass);
    }
    const { copies, delayMs } = this.#options.plane.judge(this.#path, this.#options.peer, false);
    // After a loss was noticed, there is no connection, and so nothing is sent.
    if (copies === 0) return this.#lose(command.call, !this.#isBroken);
    this.#isBroken = false;
    this.#later('out', delayMs, pass);
  }

  close(): void {
    this.#isClosed = true;
    this.#client.close();
  }

  #take(event: GrpcClientEvent): void {
    const { call } = event;
    if (this.#lost.has(call)) return;
    const { copies, delayMs } = this.#options.plane.judge(this.#options.peer, this.#path, false);
    if (copies > 0) {
      return this.#later('back', delayMs, () => {
        if (!this.#lost.has(call)) this.#emit(event);
      });
    }
    this.#client.handle({ type: 'cancel', call } satisfies GrpcClientCommand);
    this.#lose(call, true);
  }

  /** Runs a function after a delay, and after the earlier ones of the same direction. */
  #later(direction: 'out' | 'back', delayMs: number, run: () => void): void {
    if (delayMs === 0 && this.#lastMs[direction] === 0) return run();
    const { nowMs, after } = this.#options;
    const atMs = Math.max(this.#lastMs[direction], nowMs() + delayMs);
    this.#lastMs[direction] = atMs;
    after(atMs - nowMs(), () => {
      if (this.#lastMs[direction] === atMs) this.#lastMs[direction] = 0;
      if (!this.#isClosed) run();
    });
  }

  #lose(call: number, isSent: boolean): void {
    this.#lost.add(call);
    this.#options.after(silenceMs, () => {
      this.#isBroken = true;
      if (!this.#lost.delete(call) || this.#isClosed) return;
      this.#emit({ type: 'failed', call, code: unavailable, message, isSent });
    });
  }
}
