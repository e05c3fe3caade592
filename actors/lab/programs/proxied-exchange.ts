/** A request of a program, which a proxy can forward to the cluster, answer itself, or leave without an answer. */
import type { IncomingMessage, OutgoingHttpHeaders, ServerResponse } from 'node:http';
import { type Agent, request as openRequest } from 'node:https';
import { utf8 } from '../../../src/base/bytes.ts';
import type { StatusError } from '../../../src/kubernetes/api/status.ts';
import { endToEndHeaders } from '../../../src/kubernetes/http/forwarding.ts';

export interface Upstream {
  readonly url: string;
  readonly agent: Agent;
  /** The bearer token for the cluster. It replaces the one of the program. */
  readonly token: string;
}

export class ProxiedExchange {
  readonly method: string;
  /** Path and query. */
  readonly target: string;
  readonly body: Uint8Array;
  readonly #request: IncomingMessage;
  readonly #response: ServerResponse;
  readonly #upstream: Upstream;
  /** The answer whose body flows to the program. */
  #passed: IncomingMessage | null = null;
  #isHeld = false;

  constructor(request: IncomingMessage, response: ServerResponse, body: Uint8Array, upstream: Upstream) {
    this.method = request.method ?? 'GET';
    this.target = request.url ?? '/';
    this.body = body;
    this.#request = request;
    this.#response = response;
    this.#upstream = upstream;
  }

  get contentType(): string {
    return this.#request.headers['content-type'] ?? '';
  }

  /** Whether the program has closed its connection. */
  get isAbandoned(): boolean {
    return this.#request.socket.destroyed;
  }

  /** Calls `run` when the program has got the whole answer, or has gone. */
  onEnd(run: () => void): void {
    this.#response.once('close', run);
  }

  /** Sends the request to the cluster, with another target or headers if given. Resolves with the answer's head. */
  send(target = this.target, changed: OutgoingHttpHeaders = {}): Promise<IncomingMessage> {
    return new Promise((resolve, reject) => {
      const { url, agent } = this.#upstream;
      const length = this.body.length === 0 ? {} : { 'content-length': this.body.length };
      const headers = { ...forwardedHeaders(this.#request, this.#upstream.token), ...length, ...changed };
      const upstream = openRequest(new URL(target, url), { agent, method: this.method, headers }, resolve);
      upstream.on('error', reject);
      // A program that has gone no longer needs its watches. A write that is on its way continues.
      if (this.method === 'GET') this.onEnd(() => upstream.destroy());
      upstream.end(this.body);
    });
  }

  /** Gives the program an answer as it arrives. */
  pass(answer: IncomingMessage): void {
    this.#begin(answer);
    this.#passed = answer.on('error', () => this.cut());
    if (!this.#isHeld) answer.pipe(this.#response);
  }

  /** Holds back the body of a passed answer, or lets it flow again. */
  hold(isHeld: boolean): void {
    if (isHeld === this.#isHeld || this.#response.writableEnded) return;
    this.#isHeld = isHeld;
    if (isHeld) this.#passed?.unpipe(this.#response);
    else this.#passed?.pipe(this.#response);
  }

  /** Ends an answer that is held back. The program does not get the rest. */
  end(): void {
    this.#response.end();
  }

  /** Gives the program an answer whose body has been read. */
  answer(head: IncomingMessage, body: Uint8Array): void {
    this.#begin(head);
    this.#response.end(body);
  }

  refuse({ status }: StatusError): void {
    const bytes = utf8(`${JSON.stringify(status)}\n`);
    this.#response.writeHead(status.code ?? 500, {
      'content-type': 'application/json',
      'content-length': bytes.length,
    });
    this.#response.end(bytes);
  }

  /** Breaks the connection. */
  cut(): void {
    this.#request.socket.destroy();
  }

  #begin(answer: IncomingMessage): void {
    this.#response.writeHead(answer.statusCode ?? 502, endToEndHeaders(answer.rawHeaders));
    // The client of a watch waits for the headers, and the first event may come much later.
    this.#response.flushHeaders();
  }
}

/** Headers that the proxy sets itself. Some answers are read here, so they are not compressed on the way. */
const own: ReadonlySet<string> = new Set(['accept-encoding', 'authorization', 'content-length', 'host']);

/** Returns the headers of a request for the cluster. */
export function forwardedHeaders({ rawHeaders }: IncomingMessage, token: string): OutgoingHttpHeaders {
  const passed = Object.entries(endToEndHeaders(rawHeaders)).filter(([name]) => !own.has(name));
  return { ...Object.fromEntries(passed), authorization: `Bearer ${token}` };
}
