/**
 * Limits the concurrent requests of each connection to an API server. Further requests wait in the connection's
 * `RequestGate` (src/runtime/actor/request-gate.ts).
 */
import type { IncomingMessage } from 'node:http';
import type { Http2ServerRequest } from 'node:http2';
import type { EventEmitter } from 'node:stream';
import { RequestGate } from '../../../runtime/actor/request-gate.ts';
import { activeRequestsMax, streamsPerConnectionMax } from '../sockets/limits.ts';

type Request = IncomingMessage | Http2ServerRequest;

export class ConnectionGates {
  readonly #connections = new WeakMap<object, { readonly id: number; readonly gate: RequestGate }>();
  readonly #leaves = new WeakMap<object, () => void>();
  #lastId = 0;

  /** Returns a number that all requests of a connection share. */
  idOf(request: Request): number {
    return this.#of(request).id;
  }

  /** Calls `start` when the request is admitted. It counts as active until the response closes or `leave` is called. */
  enter(request: Request, response: EventEmitter, bodyBytesMax: number, start: () => void): void {
    const { gate } = this.#of(request);
    // HTTP/1.1 cannot tell a client how many requests it may pipeline.
    if (gate.waiting >= streamsPerConnectionMax) return void request.socket.destroy();
    const hasNoBody = request.method === 'GET' || request.method === 'DELETE';
    // A body of unknown length counts as a large one.
    const bodyBytes = Number(request.headers['content-length'] ?? (hasNoBody ? 0 : bodyBytesMax / 8));
    const leave = gate.enter(Math.min(bodyBytes, bodyBytesMax), () => {
      if (!('stream' in request ? request.stream : request.socket).destroyed) start();
    });
    response.on('close', leave);
    if ('stream' in request) this.#leaves.set(response, leave);
  }

  /**
   * Stops counting a response that has no foreseeable end, such as a watch. With HTTP/1.1, the next request has to wait
   * for it anyway.
   */
  leave(response: object): void {
    this.#leaves.get(response)?.();
  }

  #of(request: Request): { readonly id: number; readonly gate: RequestGate } {
    const connection = connectionOf(request);
    const known = this.#connections.get(connection);
    if (known !== undefined) return known;
    this.#lastId += 1;
    const created = { id: this.#lastId, gate: new RequestGate('stream' in request ? activeRequestsMax : 1) };
    this.#connections.set(connection, created);
    return created;
  }
}

/** In HTTP/2, each request has its own socket object, so the session identifies the connection. */
export function connectionOf(request: Request): object {
  return ('stream' in request ? request.stream.session : undefined) ?? request.socket;
}
