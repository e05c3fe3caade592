/**
 * One HTTP request that an API server proxies to a pod's port, as for the `proxy` subresource of pods and Services.
 * Bodies are piped in both directions with back-pressure. If the pod's response is interrupted, the response to the
 * client is aborted too, so that the client does not take an incomplete body for a complete one.
 */
import type { IncomingMessage, OutgoingHttpHeaders } from 'node:http';
import type { Http2ServerRequest, Http2ServerResponse } from 'node:http2';
import { type Duplex, pipeline } from 'node:stream';
import { endToEndHeaders, locationOf, returnedHeaders } from '../../../kubernetes/http/forwarding.ts';
import type { ProxyRequest } from '../../../kubernetes/ports/extensions-port.ts';
import type { HttpHeaders, ListenerEvent } from '../../../kubernetes/ports/listener-port.ts';
import { breakOff } from './break-off.ts';
import { orderOf } from './extension-client.ts';
import { linksThroughProxy } from './html-through-proxy.ts';
import { type ForwardCommand, PortRequest } from './port-request.ts';
import type { PortSocket } from './port-socket.ts';
import { framingOf, keepUntilSent, sendBody } from './request-body.ts';
import { keepingAgent, ServerRequest } from './server-request.ts';

export class ForwardedExchange {
  readonly #request: Http2ServerRequest;
  readonly #response: Http2ServerResponse;
  readonly #upstream: PortRequest;

  constructor(
    exchange: number,
    request: Http2ServerRequest,
    response: Http2ServerResponse,
    emit: (event: ListenerEvent) => void,
  ) {
    this.#request = request;
    this.#response = response;
    this.#upstream = new PortRequest(exchange, emit, () => response.headersSent);
    response.on('close', () => this.#upstream.close());
  }

  get port(): PortSocket {
    return this.#upstream.socket;
  }

  /** Sends the request. Called when the connection is established. */
  forward(command: ForwardCommand): void {
    const { headers, prefix } = command;
    this.#upstream.open(command, this.#request.method, { ...headers, ...framingOf(this.#request) }, (upstream) => {
      upstream.on('response', (reply) => this.#replied(reply, prefix, headers['host'] ?? ''));
      upstream.on('information', () => {});
      sendBody(this.#request, upstream);
    });
  }

  /** Sends the request to an API server of another machine, which forwards it to the port. */
  pass(order: ProxyRequest): void {
    const { options, ...rest } = orderOf(order);
    const { 'content-length': length } = this.#request.headers;
    const framing = length === undefined ? framingOf(this.#request) : { 'content-length': length };
    const headers = { ...order.headers, ...framing } as OutgoingHttpHeaders;
    const agent = keepingAgent();
    const asked = new ServerRequest(
      agent,
      { ...rest, options: { ...options, headers }, isRepeatable: false },
      () => {},
      (message) => queueMicrotask(() => this.#upstream.fail(new Error(message))),
      (upstream) => {
        upstream.on('response', (reply) => this.#return(reply, endToEndHeaders(reply.rawHeaders), []));
        sendBody(this.#request, upstream);
      },
    );
    this.#response.on('close', () => {
      asked.destroy();
      agent.destroy();
    });
  }

  /** Responds to the client without the pod. */
  respond(status: number, headers: HttpHeaders, body: Uint8Array): void {
    if (this.#response.headersSent) return;
    keepUntilSent(this.#request, this.#response);
    this.#response.writeHead(status, { ...headers, 'content-length': body.length } as never);
    this.#response.end(body);
    // The rest of the request is read and ignored.
    this.#request.resume();
  }

  #replied(reply: IncomingMessage, prefix: string, host: string): void {
    const { statusCode = 502, rawHeaders } = reply;
    const headers = returnedHeaders(rawHeaders, prefix, host);
    const steps =
      this.#request.method === 'HEAD'
        ? []
        : linksThroughProxy(statusCode, headers, (address) => locationOf(address, prefix, host));
    if (steps.length > 0) delete headers['content-length'];
    this.#return(reply, headers, steps);
  }

  /** Returns a response to the client, through `steps` that change its body. */
  #return(reply: IncomingMessage, headers: HttpHeaders, steps: readonly Duplex[]): void {
    keepUntilSent(this.#request, this.#response);
    try {
      this.#response.writeHead(reply.statusCode ?? 502, headers as never);
    } catch (error) {
      // HTTP/1.1 allows statuses and headers that HTTP/2 does not support.
      reply.destroy(error as Error);
      this.#upstream.fail(error as Error);
      return;
    }
    pipeline([reply, ...steps, this.#response], (error) => {
      if (error !== null && error !== undefined) breakOff(this.#request, this.#response);
    });
  }
}
