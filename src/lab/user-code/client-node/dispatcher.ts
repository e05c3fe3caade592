/**
 * Connects @kubernetes/client-node 2 to the simulated API servers. Its `fetch` comes from undici and passes each
 * request to a dispatcher. The methods that take the response have different names in undici 7 and 8.
 */

import { Subscription } from 'rxjs';
import type { ApiClient } from '../../../cluster/api/api-client.ts';
import type { HttpHeaders } from '../../../kubernetes/ports/listener-port.ts';
import { exchange, type Query, type ResponseSink } from './exchange.ts';

interface FetchRequest extends Pick<Query, 'method' | 'body'> {
  readonly path: string;
  readonly headers: Query['headers'] | null;
}

interface Undici7Handler {
  onConnect(abort: (reason?: Error) => void): void;
  onHeaders(status: number, rawHeaders: readonly Buffer[], resume: () => void, statusText: string): boolean;
  onData(bytes: Uint8Array): boolean;
  onComplete(trailers: readonly Buffer[]): void;
  onError(reason: unknown): void;
}

interface Undici8Controller {
  readonly rawHeaders: readonly Buffer[];
  abort(reason: Error): void;
  pause(): void;
  resume(): void;
}

interface Undici8Handler {
  onRequestStart(controller: Undici8Controller, context: object): void;
  onResponseStart(controller: Undici8Controller, status: number, headers: HttpHeaders, statusText: string): void;
  onResponseData(controller: Undici8Controller, bytes: Uint8Array): void;
  onResponseEnd(controller: Undici8Controller, trailers: object): void;
  onResponseError(controller: Undici8Controller, reason: unknown): void;
}

export interface ApiDispatcher {
  dispatch(request: FetchRequest, handler: Undici7Handler | Undici8Handler): boolean;
}

export function apiDispatcher(api: ApiClient): ApiDispatcher {
  return {
    dispatch: ({ method, path: target, headers: given, body }, handler) => {
      const headers = Object.fromEntries(
        Object.entries(given ?? {}).map(([name, value]) => [name.toLowerCase(), value]),
      );
      const asking = new Subscription();
      const response = responseTo(handler, () => asking.unsubscribe());
      asking.add(exchange(api, { method, target, headers, body }, response));
      return true;
    },
  };
}

/** `leave` is called when the client cancels the request. */
function responseTo(handler: Undici7Handler | Undici8Handler, leave: () => void): ResponseSink {
  if ('onRequestStart' in handler) return responseTo8(handler, leave);
  handler.onConnect((reason) => {
    leave();
    handler.onError(reason);
  });
  return {
    head: (status, headers) => handler.onHeaders(status, rawHeaders(headers), () => {}, ''),
    write: (bytes) => handler.onData(bytes),
    end: () => handler.onComplete([]),
    fail: (error) => handler.onError(error),
  };
}

function responseTo8(handler: Undici8Handler, leave: () => void): ResponseSink {
  const raw: Buffer[] = [];
  const controller: Undici8Controller = {
    rawHeaders: raw,
    abort: (reason) => {
      leave();
      handler.onResponseError(controller, reason);
    },
    // Flow control is not needed within one process.
    pause: () => {},
    resume: () => {},
  };
  handler.onRequestStart(controller, {});
  return {
    head: (status, headers) => {
      raw.push(...rawHeaders(headers));
      handler.onResponseStart(controller, status, headers, '');
    },
    write: (bytes) => handler.onResponseData(controller, bytes),
    end: () => handler.onResponseEnd(controller, {}),
    fail: (error) => handler.onResponseError(controller, error),
  };
}

/** Returns names and values in turn, in the form of a socket. */
function rawHeaders(headers: HttpHeaders): Buffer[] {
  return Object.entries(headers).flatMap(([name, values]) =>
    [values].flat().flatMap((value) => [Buffer.from(name), Buffer.from(value)]),
  );
}
