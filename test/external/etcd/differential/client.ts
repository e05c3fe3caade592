/** A gRPC client on one HTTP/2 connection, which writes down what a server replies. It never reconnects or retries. */
import { EventEmitter, on } from 'node:events';
import { type ClientHttp2Session, connect } from 'node:http2';
import { framed, MessageReader } from '../../../../src/platform/io/etcd/grpc-frames.ts';
import { methods } from './methods.ts';

/** Fields in which two clusters of etcd differ, too. */
const incidental = /^(clusterId|memberId|raft\w+|dbSize\w*|hash\w*|token|peerUrls|clientUrls)$/;

export class Client {
  /** The step and its outcome. */
  readonly transcript: [string, string][] = [];
  /** Is sent with each call. */
  metadata: Record<string, string> = {};
  /** Further fields that the transcript leaves out. */
  ignored: readonly string[] = [];
  readonly #session: ClientHttp2Session;

  constructor(endpoint: string, tls: object) {
    // Each open call reports an error of the connection.
    this.#session = connect(endpoint, { servername: 'localhost', ...tls }).on('error', () => {});
  }

  /** Starts a call. `next` resolves with each response, and then with the status as a string. */
  open(method: string, ...requests: object[]) {
    const { path, request, response } = methods[method];
    const headers = { ':method': 'POST', ':path': path, 'content-type': 'application/grpc', te: 'trailers' };
    const ending = new AbortController();
    const stream = this.#session.request(
      { ...headers, 'grpc-timeout': '300S', ...this.metadata },
      { signal: ending.signal },
    );
    const replies = new EventEmitter();
    const queue = on(replies, 'reply');
    const reader = new MessageReader(Infinity, (_flag, bytes) => replies.emit('reply', response.decode(bytes)));
    let status = 'closed without a status';
    const onHeaders = ({ 'grpc-status': code, 'grpc-message': text = '' }): void => {
      if (code !== undefined) status = `${code} ${decodeURIComponent(text)}`.trim();
    };
    stream
      .on('response', onHeaders)
      .on('trailers', onHeaders)
      .on('data', (chunk) => reader.take(chunk));
    for (const event of ['end', 'error', 'close']) stream.on(event, () => replies.emit('reply', status));
    const send = (one: object) => stream.write(framed(one instanceof Uint8Array ? one : request.encode(one)));
    for (const one of requests) send(one);
    return {
      send,
      next: async () => (await queue.next()).value[0],
      halfClose: () => stream.end(),
      cancel: () => ending.abort(),
    };
  }

  /** Sends one request, and resolves with the first response or with the status. */
  async ask(method: string, request: object = {}) {
    const call = this.open(method, request);
    call.halfClose();
    const reply = await call.next();
    if (['Watch', 'Observe'].includes(method)) call.cancel();
    return reply;
  }

  /** Like `ask`, with an entry in the transcript. */
  async call(method: string, request: object = {}, ignored: readonly string[] = []) {
    return this.note(`${method} ${textOf(request)}`, await this.ask(method, request), ignored);
  }

  note<Outcome>(step: string, outcome: Outcome, ignored: readonly string[] = []): Outcome {
    const isLeftOut = (name: string): boolean => incidental.test(name) || [...this.ignored, ...ignored].includes(name);
    this.transcript.push([step, typeof outcome === 'string' ? outcome : textOf(outcome, isLeftOut)]);
    return outcome;
  }

  close(): void {
    this.#session.destroy();
  }
}

/** Prints a message without the fields that have their default. */
function textOf(value: unknown, isLeftOut = (_name: string) => false): string {
  if (value instanceof Uint8Array)
    return value.length > 99 ? `${value.length} bytes` : textOf(Buffer.from(value).toString('latin1'));
  if (Array.isArray(value)) return `[${value.map((item) => textOf(item, isLeftOut)).join(', ')}]`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  const fields = Object.entries(value).filter(([name, field]) => field && field.length !== 0 && !isLeftOut(name));
  return `{${fields.map(([name, field]) => `${name}: ${textOf(field, isLeftOut)}`).join(', ')}}`;
}
