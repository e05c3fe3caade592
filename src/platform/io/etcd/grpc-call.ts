/**
 * The server side of one gRPC call on an HTTP/2 stream: message framing, flow control, deadline and status trailers.
 * The server for etcd's API (grpc-server.ts) creates one for each stream. Follows gRPC's PROTOCOL-HTTP2.md.
 */
import type { IncomingHttpHeaders, OutgoingHttpHeaders, ServerHttp2Stream } from 'node:http2';
import { unzipSync } from 'node:zlib';
import { timerMsMax } from '../../../base/timer-limit.ts';
import { smallReplyBytes } from '../../../runtime/actor/limits.ts';
import type { RequestGate } from '../../../runtime/actor/request-gate.ts';
import { receiveWindow } from '../../../runtime/ports/grpc-port.ts';
import { PieceWriter } from '../sockets/piece-writer.ts';
import { announcedLength, framed, MessageReader } from './grpc-frames.ts';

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

interface CallEvents {
  /** Is called once: when the call has its status and its large messages are sent, or the client has cancelled it. */
  readonly ended: () => void;
  /** Is called when the client has taken a part of a large message. */
  readonly progressed: () => void;
}

export class GrpcCall {
  readonly #stream: ServerHttp2Stream;
  readonly #encoding: unknown;
  readonly #events: CallEvents;
  readonly #timers: Timers;
  readonly #deadline: ReturnType<typeof setTimeout> | undefined;
  #status: OutgoingHttpHeaders = success;
  #isOver = false;
  #hasEnded = false;
  #writer: PieceWriter | undefined;
  /** The large messages that the client has not taken yet. */
  #largeWrites = 0;
  /** The number of further request messages that may be delivered before `allow` is called again. */
  #credit = receiveWindow;
  /** True while the call waits to be admitted by its connection's `RequestGate`. */
  #isHeld = false;
  #deliver = (): void => {};

  constructor(stream: ServerHttp2Stream, headers: IncomingHttpHeaders, timers: Timers, events: CallEvents) {
    this.#stream = stream;
    this.#encoding = headers['grpc-encoding'] ?? 'identity';
    this.#events = events;
    this.#timers = timers;
    stream.on('close', () => {
      this.#writer?.discard();
      this.#largeWrites = 0;
      this.#finish();
    });
    // After a reset without an error code, a stream closes only when all its data has been read.
    stream.on('aborted', () => {
      this.#finish();
      stream.resume();
    });
    const timeoutMs = timeoutMsOf(headers['grpc-timeout']);
    if (timeoutMs <= timerMsMax)
      this.#deadline = timers.setTimeout(() => this.fail(statusCodes.deadlineExceeded, 'Deadline exceeded'), timeoutMs);
  }

  /**
   * Passes on the messages of the client, `receiveWindow` at first and then as `allow` permits. While messages wait,
   * the stream is not read. `onFinished` is called after the last one.
   */
  read(bytesMax: number, onMessage: (bytes: Uint8Array) => void, onFinished: () => void): void {
    const stream = this.#stream;
    const waiting: (() => void)[] = [];
    const pass = (isCompressed: boolean, bytes: Buffer) => (): void => {
      const message = isCompressed ? this.#decompress(bytes, bytesMax) : bytes;
      this.#credit -= 1;
      if (message !== null) onMessage(message);
    };
    const reader = new MessageReader(bytesMax, (isCompressed, bytes) => waiting.push(pass(isCompressed, bytes)));
    let isFinished = false;
    this.#deliver = (): void => {
      while (this.#credit > 0 && waiting.length > 0 && !this.#isHeld && !this.#isOver) waiting.shift()?.();
      if (this.#isOver) return;
      if (waiting.length > 0 || this.#isHeld) stream.pause();
      else if (isFinished) {
        isFinished = false;
        onFinished();
      } else stream.resume();
    };
    stream.on('data', (chunk: Buffer) => {
      const length = this.#isOver ? null : reader.take(chunk);
      this.#deliver();
      if (length !== null)
        this.fail(statusCodes.resourceExhausted, `grpc: received message larger than max (${length} vs. ${bytesMax})`);
    });
    stream.on('end', () => {
      // A stream that the client has reset also ends.
      isFinished = !stream.closed;
      this.#deliver();
    });
  }

  /** Allows one more message of the client. */
  allow(): void {
    this.#credit += 1;
    this.#deliver();
  }

  /**
   * Passes on the only message of the client, when it is certain that no other one follows. With a `gate`, no more than
   * its first chunk is read until the call has its turn.
   */
  readOne(bytesMax: number, gate: RequestGate | null, onMessage: (bytes: Uint8Array) => void): void {
    const stream = this.#stream;
    let only: Uint8Array | null = null;
    const refuse = (actual: string): void =>
      this.fail(statusCodes.unimplemented, `The method takes one request message, but received ${actual}`);
    const take = (bytes: Uint8Array): void => {
      if (only === null) only = bytes;
      else refuse('several');
    };
    if (gate !== null) {
      stream.once('data', (chunk: Buffer) => {
        this.#isHeld = true;
        // A compressed message can have any size.
        const bytes = chunk[0] === 0 ? Math.min(announcedLength(chunk), bytesMax) : bytesMax;
        const leave = gate.enter(bytes, () => {
          this.#isHeld = false;
          this.#deliver();
        });
        stream.on('close', leave);
      });
    }
    this.read(bytesMax, take, () => (only === null ? refuse('none') : onMessage(only)));
  }

  /** Sends a message. `onWritten` is called when the client can take another one. */
  write(bytes: Uint8Array, onWritten?: () => void): void {
    if (!this.#respond()) return;
    const isLarge = bytes.length > smallReplyBytes;
    if (isLarge) this.#largeWrites += 1;
    this.#writer ??= new PieceWriter(this.#stream, this.#events.progressed);
    this.#writer.write(framed(bytes), () => {
      if (isLarge) this.#largeWrites -= 1;
      onWritten?.();
      if (this.#isOver) this.#finish();
    });
  }

  /** Ends the call, after a last message if there is one. */
  succeed(bytes: Uint8Array | undefined): void {
    if (bytes !== undefined && bytes.length > smallReplyBytes) this.write(bytes);
    else if (bytes !== undefined && this.#respond()) this.#stream.end(framed(bytes));
    if (this.#respond()) this.#end();
    this.#finish();
  }

  /** Resets the stream. A status would have to wait behind the data that the client does not read. */
  abort(): void {
    this.#stream.destroy(new Error('the client does not read its reply'));
  }

  fail(code: number, message: string): void {
    if (this.#isOver) return;
    const stream = this.#stream;
    const status = { 'grpc-status': String(code), 'grpc-message': encodeURI(message.toWellFormed()) };
    this.#status = status;
    if (stream.headersSent) this.#end();
    else if (!stream.closed && !stream.destroyed) {
      stream.respond({ 'grpc-accept-encoding': encodings.join(), ...responseHeaders, ...status }, trailersOnly);
    }
    // The rest of the request is dropped.
    stream.resume();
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

  #end(): void {
    if (this.#writer !== undefined) this.#writer.end();
    else if (!this.#stream.writableEnded) this.#stream.end();
  }

  #finish(): void {
    this.#isOver = true;
    this.#timers.clearTimeout(this.#deadline);
    if (this.#hasEnded || this.#largeWrites > 0) return;
    this.#hasEnded = true;
    this.#events.ended();
  }

  /** Decompresses a request message. If that is not possible, fails the call and returns null. */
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
