/** Clients of both APIs that read a reply only when they are told to. */
import { type ClientHttp2Session, type ClientHttp2Stream, connect } from 'node:http2';
import { request } from 'node:https';
import type { Readable } from 'node:stream';
import { connect as connectTls } from 'node:tls';
import { framed } from '../../../../src/platform/io/etcd/grpc-frames.ts';
import { putRequest } from '../../../../src/store/etcd/messages.ts';
import type { Target } from './loaded-cluster.ts';

/** Reads a reply until it ends or has `bytesMin`, and resolves with whether it has. */
export type Reply = (bytesMin: number) => Promise<boolean>;

export const configMaps = '/api/v1/namespaces/default/configmaps';

export class Clients implements Disposable {
  readonly target: Target;
  readonly #open: { destroy(): unknown }[] = [];

  constructor(target: Target) {
    this.target = target;
  }

  /** Opens a connection with HTTP/2. */
  connect(api: 'etcd' | 'kubernetes'): ClientHttp2Session {
    const { endpoint, credentials, url, authority } = this.target;
    const options = { servername: 'localhost', maxSessionMemory: 4_096 };
    const session =
      api === 'etcd' ? connect(endpoint, { ...options, ...credentials }) : connect(url, { ...options, ca: authority });
    this.#open.push(session);
    return session.on('error', () => {});
  }

  /** Begins a gRPC call with these messages, and leaves it open. */
  call(session: ClientHttp2Session, method: string, messages: readonly Uint8Array[]): ClientHttp2Stream {
    const headers = { ':method': 'POST', ':path': `/etcdserverpb.${method}`, 'content-type': 'application/grpc' };
    const stream = session.request(headers).on('error', () => {});
    const frames = new Map([...new Set(messages)].map((message) => [message, framed(message)]));
    stream.write(Buffer.concat(messages.map((message) => frames.get(message) as Buffer)));
    return stream;
  }

  /** Sends a request to the Kubernetes API with HTTP/2. A body is a merge patch. */
  http2(session: ClientHttp2Session, path: string, body?: string): ClientHttp2Stream {
    const patch = {
      ':method': 'PATCH',
      'content-type': 'application/merge-patch+json',
      'content-length': body?.length,
    };
    const headers = { ':path': path, authorization: `Bearer ${this.target.token}`, ...(body && patch) };
    return session
      .request(headers)
      .on('error', () => {})
      .end(body);
  }

  /** Sends a GET with HTTP/1.1 on a connection of its own. */
  http1(path: string): Reply {
    const { url, authority: ca, token } = this.target;
    const sent = request(url + path, { ca, agent: false, headers: { authorization: `Bearer ${token}` } }).end();
    this.#open.push(sent);
    const response = new Promise<Readable | null>((resolve) => {
      sent.on('response', (body) => resolve(body.on('error', () => {}))).on('error', () => resolve(null));
    });
    return async (bytesMin) => {
      const body = await response;
      return body !== null && replyOf(body)(bytesMin);
    };
  }

  /** Sends the same GET many times on one connection with HTTP/1.1, without waiting for the responses. */
  pipeline(path: string, count: number): Readable {
    const { url, authority: ca, token } = this.target;
    const { hostname: host, port } = new URL(url);
    const socket = connectTls({ host, port: Number(port), ca }).on('error', () => {});
    this.#open.push(socket);
    socket.write(`GET ${path} HTTP/1.1\r\nHost: ${host}\r\nAuthorization: Bearer ${token}\r\n\r\n`.repeat(count));
    return socket;
  }

  /** Returns a function for each API that makes a small write, and rejects if that fails. */
  writers(): readonly (() => Promise<void>)[] {
    const etcd = this.connect('etcd');
    const kubernetes = this.connect('kubernetes');
    const put = putRequest.encode({ key: 'other', value: Buffer.from('a') });
    let count = 0;
    const patch = (): string => JSON.stringify({ metadata: { labels: { count: String((count += 1)) } } });
    return [
      () => succeeded(this.call(etcd, 'KV/Put', [put]).end()),
      () => succeeded(this.http2(kubernetes, '/api/v1/namespaces/default', patch())),
    ];
  }

  [Symbol.dispose](): void {
    for (const each of this.#open) each.destroy();
  }
}

export function replyOf(stream: Readable): Reply {
  return (bytesMin) =>
    new Promise((resolve) => {
      if (stream.destroyed) return resolve(false);
      let bytes = 0;
      stream.on('close', () => resolve(false));
      stream.on('data', ({ length }: Buffer) => {
        bytes += length;
        if (bytes >= bytesMin) resolve(true);
      });
      return undefined;
    });
}

function succeeded(stream: ClientHttp2Stream): Promise<void> {
  return new Promise((resolve, reject) => {
    stream.on('response', (headers) => {
      const failure = headers['grpc-message'] ?? (headers[':status'] === 200 ? undefined : headers[':status']);
      if (failure !== undefined) reject(new Error(`a write has failed: ${failure}`));
    });
    stream.on('end', resolve).on('error', reject).resume();
  });
}
