/** The server's side of one gRPC call on a stream of HTTP/2. Follows PROTOCOL-HTTP2.md of gRPC. */
import type { IncomingHttpHeaders, OutgoingHttpHeaders, ServerHttp2Stream } from 'node:http2';
import { unzipSync } from 'node:zlib';
import { timerMsMax } from '../../../base/timer-limit.ts';
import { framed, MessageReader } from './grpc-frames.ts';

export const statusCodes = {
  deadlineExceeded: 4,
  permissionDenied: 7,
  resourceExhausted: 8,
  unimplemented: 12,
  internal: 13,
} as const;

const encodings: readonly unknown[] = ['identity', 'deflate', 'gzip'];
const responseHeaders = { ':status': 200, 'content-type': 'application/grpc' };
/** Clients of gRPC have no use for a date. */
const withTrailers = { waitForTrailers: true, sendDate: false };
const trailersOnly = { endStream: true, sendDate: false };
const success = { 'grpc-status': '0' };
const unitsMs: Readonly<Record<string, number>> = { H: 3_600_000, M: 60_000, S: 1_000, m: 1, u: 1e-3, n: 1e-6 };

/** The timers of the machine, or those of a simulated process. */
export type Timers = Pick<typeof globalThis, 'setTimeout' | 'clearTimeout'>;

export class GrpcCall {
  readonly #stream: ServerHttp2Stream;
  readonly #encoding: unknown;
  readonly #onEnd: () => void;
  readonly #timers: Timers;
  readonly #deadline: ReturnType<typeof setTimeout> | undefined;
  #status: OutgoingHttpHeaders = success;
  #isOver = false;

  /** `onEnd` is called once, when the call has its status or the client has cancelled it. */
  constructor(stream: ServerHttp2Stream, headers: IncomingHttpHeaders, timers: Timers, onEnd: () => void) {
    this.#stream = stream;
    this.#encoding = headers['grpc-encoding'] ?? 'identity';
    this.#onEnd = onEnd;
    this.#timers = timers;
    stream.on('close', () => this.#finish());
    const timeoutMs = timeoutMsOf(headers['grpc-timeout']);
    if (timeoutMs <= timerMsMax)
      this.#deadline = timers.setTimeout(() => this.fail(statusCodes.deadlineExceeded, 'Deadline exceeded'), timeoutMs);
  }

  /** Passes on the messages of the client. `onFinished` is called after the last one. */
  read(bytesMax: number, onMessage: (bytes: Uint8Array) => void, onFinished: () => void): void {
    const reader = new MessageReader(bytesMax, (isCompressed, bytes) => {
      const message = isCompressed && !this.#isOver ? this.#decompress(bytes, bytesMax) : bytes;
      if (message !== null && !this.#isOver) onMessage(message);
    });
    this.#stream.on('data', (chunk: Buffer) => {
      const length = this.#isOver ? null : reader.take(chunk);
      if (length !== null)
        this.fail(statusCodes.resourceExhausted, `grpc: received message larger than max (${length} vs. ${bytesMax})`);
    });
    // A stream that the client has reset also ends.
    this.#stream.on('end', () => this.#isOver || this.#stream.closed || onFinished());
  }

  /** Passes on the only message of the client, when it is certain that no other one follows. */
  readOne(bytesMax: number, onMessage: (bytes: Uint8Array) => void): void {
    let only: Uint8Array | null = null;
    const refuse = (actual: string): void =>
      this.fail(statusCodes.unimplemented, `The method takes one request message, but received ${actual}`);
    const take = (bytes: Uint8Array): void => {
      if (only === null) only = bytes;
      else refuse('several');
    };
    this.read(bytesMax, take, () => (only === null ? refuse('none') : onMessage(only)));
  }

  /** Sends a message. `onWritten` is called when the client can take another one. */
  write(bytes: Uint8Array, onWritten: () => void): void {
    if (this.#respond()) this.#stream.write(framed(bytes), (error) => error || onWritten());
  }

  /** Ends the call, after a last message if there is one. */
  succeed(bytes: Uint8Array | undefined): void {
    if (this.#respond()) this.#stream.end(bytes === undefined ? undefined : framed(bytes));
    this.#finish();
  }

  fail(code: number, message: string): void {
    if (this.#isOver) return;
    const stream = this.#stream;
    const status = { 'grpc-status': String(code), 'grpc-message': encodeURI(message.toWellFormed()) };
    this.#status = status;
    if (stream.headersSent) stream.end();
    else if (!stream.closed && !stream.destroyed) {
      stream.respond({ 'grpc-accept-encoding': encodings.join(), ...responseHeaders, ...status }, trailersOnly);
      stream.resume();
    }
    this.#finish();
  }

  /** Sends the headers before the first message. Returns false if nothing can be sent any more. */
  #respond(): boolean {
    const stream = this.#stream;
    if (this.#isOver || stream.closed || stream.destroyed) return false;
    if (stream.headersSent) return true;
    stream.respond(responseHeaders, withTrailers);
    stream.on('wantTrailers', () => stream.sendTrailers(this.#status));
    return true;
  }

  #finish(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#timers.clearTimeout(this.#deadline);
    this.#onEnd();
  }

  /** Fails the call and returns null if that is not possible. */
  #decompress(bytes: Buffer, bytesMax: number): Buffer | null {
    if (!encodings.includes(this.#encoding)) {
      this.fail(statusCodes.unimplemented, `The encoding ${this.#encoding} is not supported; use gzip or deflate`);
      return null;
    }
    try {
      return unzipSync(bytes, { maxOutputLength: bytesMax });
    } catch (error) {
      if (error instanceof RangeError)
        this.fail(statusCodes.resourceExhausted, `Received message that decompresses to more than ${bytesMax} bytes`);
      else this.fail(statusCodes.internal, `The message cannot be decompressed: ${(error as Error).message}`);
      return null;
    }
  }
}

/** Returns Infinity if the client has set no valid timeout. */
function timeoutMsOf(header: unknown): number {
  const [, amount, unit = ''] = typeof header === 'string' ? (/^(\d{1,8})([HMSmun])$/.exec(header) ?? []) : [];
  return amount === undefined ? Infinity : Number(amount) * (unitsMs[unit] ?? 0);
}
