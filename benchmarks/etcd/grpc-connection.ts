/** A gRPC client on `node:http2`. A full client takes as much CPU time as the servers, and hides their difference. */
import { type ClientHttp2Session, type ClientHttp2Stream, connect, type IncomingHttpHeaders } from 'node:http2';
import { framed, MessageReader } from '../../src/platform/io/etcd/grpc-frames.ts';

export interface Credentials {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

export class GrpcConnection {
  readonly #session: ClientHttp2Session;

  constructor(endpoint: string, credentials: Credentials) {
    this.#session = connect(endpoint, { servername: 'localhost', ...credentials });
    // Each open call reports the error, too.
    this.#session.on('error', () => {});
  }

  /** Resolves with the reply, and rejects if the call fails. */
  call(method: string, message: Uint8Array): Promise<Uint8Array> {
    return new Promise((resolve, reject) => {
      let reply: Uint8Array = new Uint8Array(0);
      const stream = this.#open(method, (bytes) => {
        reply = bytes;
      });
      const end = ({ 'grpc-status': status, 'grpc-message': text }: IncomingHttpHeaders): void => {
        if (status === '0') stream.once('end', () => resolve(reply));
        else if (status !== undefined) reject(new Error(`${method} has failed with status ${status}: ${text}`));
      };
      stream.on('response', end).on('trailers', end).on('error', reject);
      stream.end(framed(message));
    });
  }

  /** Starts a stream with one message. It lasts until `close`. */
  stream(method: string, message: Uint8Array, onMessage: (bytes: Uint8Array) => void): void {
    this.#open(method, onMessage)
      .on('error', () => {})
      .write(framed(message));
  }

  close(): void {
    this.#session.destroy();
  }

  #open(method: string, onMessage: (bytes: Uint8Array) => void): ClientHttp2Stream {
    const headers = { ':method': 'POST', ':path': method, 'content-type': 'application/grpc', te: 'trailers' };
    const reader = new MessageReader(Infinity, (_flag, bytes) => onMessage(bytes));
    return this.#session.request(headers).on('data', (chunk: Buffer) => reader.take(chunk));
  }
}
