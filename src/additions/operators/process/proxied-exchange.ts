/**
 * One HTTP request that the proxy of an operator test (proxy.ts) has received, with its response. The gate (gate.ts)
 * can forward it to the cluster, answer it itself, or break its connection.
 */

import type { ClientRequest, IncomingMessage, OutgoingHttpHeaders, ServerResponse } from 'node:http';
import { errorResponse } from '../../../control-plane/apiserver/objects/calls/handler-result.ts';
import { translateRequest } from '../../../control-plane/apiserver/requests/gateway/translate.ts';
import type { StatusError } from '../../../kubernetes/api/status.ts';
import { endToEndHeaders } from '../../../kubernetes/http/forwarding.ts';
import type { ResourceRequest } from '../../../kubernetes/protocol/apiserver.ts';
import { headersOf } from '../../../platform/io/http/incoming-request.ts';

/** Opens the same request to the cluster, with this path and query, and with some other headers. */
export type Forward = (request: IncomingMessage, target: string, changed: OutgoingHttpHeaders) => ClientRequest;

export class ProxiedExchange {
  /** The request as an API server reads it. Null if it is not for a resource, or if the server will refuse it. */
  readonly asked: ResourceRequest | null;
  readonly response: ServerResponse;
  readonly #request: IncomingMessage;
  readonly #body: Uint8Array;
  readonly #forward: Forward;
  /** The response whose body flows to the operator. */
  #passed: IncomingMessage | null = null;

  constructor(request: IncomingMessage, response: ServerResponse, body: Uint8Array, forward: Forward) {
    const { method = 'GET', url: target = '/' } = request;
    const read = translateRequest({ method, target, headers: headersOf(request), body, certificate: null });
    this.asked = read.type !== 'refuse' && read.request.type === 'resource' ? read.request : null;
    this.response = response;
    this.#request = request;
    this.#body = body;
    this.#forward = forward;
  }

  /** Whether the operator has closed its connection. */
  get isAbandoned(): boolean {
    return this.#request.socket.destroyed;
  }

  /** Sends the request to the cluster, with other parameters or headers if given. Resolves with the response's head. */
  send(parameters?: Readonly<Record<string, string>>, headers: OutgoingHttpHeaders = {}): Promise<IncomingMessage> {
    const { method, url = '/' } = this.#request;
    const target = parameters === undefined ? url : `${url.split('?')[0]}?${new URLSearchParams(parameters)}`;
    const length = this.#body.length === 0 ? {} : { 'content-length': this.#body.length };
    const upstream = this.#forward(this.#request, target, { ...length, ...headers });
    // An operator that has gone no longer needs its watches. A write that is on its way continues.
    if (method === 'GET') this.response.once('close', () => upstream.destroy());
    return new Promise((resolve, reject) => upstream.on('response', resolve).on('error', reject).end(this.#body));
  }

  /** Sends the request so that the response is JSON, which clients that prefer protobuf accept, too. */
  sendForJson(): Promise<IncomingMessage> {
    const types = (this.#request.headers.accept ?? '').split(',').filter((type) => !/protobuf|cbor/.test(type));
    return this.send(undefined, { accept: types.join() || 'application/json' });
  }

  /** Gives the operator a response as it arrives, or with a body that has been read. */
  pass(reply: IncomingMessage, body?: Uint8Array): void {
    this.response.writeHead(reply.statusCode ?? 502, endToEndHeaders(reply.rawHeaders));
    if (body !== undefined) return void this.response.end(body);
    // The client of a watch waits for the headers, and the first event may come much later.
    this.response.flushHeaders();
    this.#passed = reply.on('error', () => this.cut());
    reply.pipe(this.response);
  }

  /** Holds back the body of a passed reply, or lets it flow again. */
  hold(isHeld: boolean): void {
    this.#passed?.unpipe(this.response);
    if (!isHeld && !this.response.writableEnded) this.#passed?.pipe(this.response);
  }

  /** Breaks the connection. */
  cut(): void {
    this.#request.socket.destroy();
  }
}

export function refuse(response: ServerResponse, error: StatusError): void {
  const { status, contentType, bytes } = errorResponse(error);
  response.writeHead(status, { 'content-type': contentType, 'content-length': bytes.length }).end(bytes);
}

/** Responds as kube-apiserver does if its queues are full: with plain text, and the time to wait. */
export function throttle(response: ServerResponse): void {
  const headers = { 'content-type': 'text/plain; charset=utf-8', 'retry-after': '1' };
  response.writeHead(429, headers).end('Too many requests, please try again later.\n');
}

/** Responds to a watch as kube-apiserver does if it cannot serve it: with 200, and the error as the only event. */
export function failWatch(response: ServerResponse, { status }: StatusError): void {
  response
    .writeHead(200, { 'content-type': 'application/json' })
    .end(`${JSON.stringify({ type: 'ERROR', object: status })}\n`);
}
