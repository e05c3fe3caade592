/**
 * Tells an observer what a piece of the user's code does, without any change to that code: the reply to each of its
 * HTTP requests, the errors of the sockets that it opens, and each assertion that fails. It sees the requests of
 * `fetch`, undici, `node:http`, `node:http2` and gRPC.
 */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { type EventEmitter, errorMonitor } from 'node:events';
import type { ClientRequest, IncomingMessage } from 'node:http';
import { type ClientHttp2Stream, constants, type IncomingHttpHeaders } from 'node:http2';
import type { Socket } from 'node:net';
import { followAssertions } from '../../platform/nodejs/assertions.ts';
import { type Scope, scopes } from '../../platform/nodejs/scopes/scope.ts';
import { isAbort, networkOutcome } from '../common/network-errors.ts';

/** A status, or null without a reply. `broken` follows a status if the server has not sent the whole body. */
export type HttpReply = number | null | 'broken';

export interface Observer {
  /** If true, each HTTP/1.1 connection ends with its reply, so that a Service chooses a pod for each request. */
  readonly closesConnections: boolean;
  /** Takes the method and path of a request. The result takes its reply. */
  onHttpRequest(request: string): (reply: HttpReply) => void;
  onSocketError(error: Error): void;
  onAssertion(error: Error): void;
}

interface ObservedScope extends Scope {
  readonly observer?: Observer;
}

interface Exchange {
  readonly request: { readonly method: string; readonly path: string; addHeader?(name: string, value: string): void };
  readonly response: { readonly statusCode: number };
  readonly error: Error;
  readonly socket: Socket;
  readonly stream: ClientHttp2Stream;
}

interface Followed {
  readonly observer: Observer;
  readonly take: (reply: HttpReply) => void;
  hasStatus: boolean;
}

/** The HTTP status for each status code of gRPC, as in google/rpc/code.proto, but FAILED_PRECONDITION is a conflict. */
const grpcStatuses = [200, 499, 500, 400, 504, 404, 409, 403, 429, 412, 409, 400, 501, 500, 503, 500, 401];

/**
 * The open requests. Their observer is looked up when they begin, because a reply arrives in the async scope of its
 * connection, which another client may have opened.
 */
const open = new WeakMap<object, Followed>();

/** Runs code with an observer, which gets its reports while `startObserving` is in effect. */
export function observed<T>(observer: Observer, run: () => T): T {
  const scope: ObservedScope = { ...scopes.getStore(), observer };
  return scopes.run(scope, run);
}

function currentObserver(): Observer | undefined {
  return (scopes.getStore() as ObservedScope | undefined)?.observer;
}

function begin(request: object, method: unknown, path: unknown): Observer | undefined {
  const observer = currentObserver();
  const take = observer?.onHttpRequest(`${method} ${String(path).split('?')[0]}`);
  if (observer && take) open.set(request, { observer, take, hasStatus: false });
  return observer;
}

function takeStatus(request: object, status: number): void {
  const followed = open.get(request);
  if (followed === undefined || followed.hasStatus) return;
  followed.hasStatus = true;
  followed.take(status);
}

/** `isBroken` is false if the client has ended the request itself, or has read all of the reply. */
function end(request: object, isBroken: boolean): void {
  const followed = open.get(request);
  open.delete(request);
  if (followed?.hasStatus === false) followed.take(null);
  else if (isBroken) followed?.take('broken');
}

const listeners = Object.entries<(exchange: Exchange) => void>({
  'net.client.socket': ({ socket }) => {
    const observer = currentObserver();
    if (observer !== undefined)
      (socket as EventEmitter).once(errorMonitor, (error: Error) => isBreak(error) && observer.onSocketError(error));
  },
  'undici:request:create': ({ request }) => {
    if (begin(request, request.method, request.path)?.closesConnections) request.addHeader?.('connection', 'close');
  },
  'undici:request:headers': takeReply,
  'undici:request:error': ({ request, error }) => end(request, isBreak(error)),
  'http2.client.stream.created': ({ stream }) => followStream(stream),
  'http.client.request.start': ({ request }) => {
    if (begin(request, request.method, request.path) === undefined) return;
    (request as ClientRequest).once(
      'close',
      function (this: ClientRequest & { readonly res?: IncomingMessage | null }) {
        // The reply to an upgrade has no channel.
        if (this.res?.statusCode !== undefined) takeStatus(request, this.res.statusCode);
        const isCut = this.socket?.readableEnded === true || isBreak(this.socket?.errored);
        end(request, isCut && this.res?.complete === false);
      },
    );
  },
  'http.client.response.finish': (exchange) => {
    if (open.get(exchange.request)?.observer.closesConnections)
      (exchange.request as ClientRequest).shouldKeepAlive = false;
    takeReply(exchange);
  },
}) as [string, (message: unknown) => void][];

function takeReply({ request, response }: Exchange): void {
  if (response.statusCode >= 200 || response.statusCode === 101) takeStatus(request, response.statusCode);
}

function isBreak(error: Error | null | undefined): boolean {
  return !!error && !isAbort(error) && error.name !== 'TimeoutError' && networkOutcome(error) !== undefined;
}

function followStream(stream: ClientHttp2Stream): void {
  const { ':method': method, ':path': path, 'content-type': type } = stream.sentHeaders;
  const take = ({ ':status': status, 'grpc-status': code }: IncomingHttpHeaders): void => {
    if (code !== undefined) takeStatus(stream, grpcStatuses[Number(code)] ?? 500);
    else if (Number(status) !== 200 || !String(type).startsWith('application/grpc')) takeStatus(stream, Number(status));
  };
  if (begin(stream, method, path) === undefined) return;
  stream
    .once('response', take)
    .once('trailers', take)
    .once('close', () => {
      // A client can cancel a stream of gRPC before its trailers.
      if (stream.readableDidRead) takeStatus(stream, 200);
      end(stream, stream.rstCode === constants.NGHTTP2_INTERNAL_ERROR);
    });
}

let users = 0;
let stopFollowingAssertions = (): void => {};

/** Starts reporting to observers. Returns the function that stops it. */
export function startObserving(): () => void {
  if (users++ === 0) {
    for (const [channel, listener] of listeners) subscribe(channel, listener);
    stopFollowingAssertions = followAssertions((error) => currentObserver()?.onAssertion(error));
  }
  return () => {
    if (--users > 0) return;
    for (const [channel, listener] of listeners) unsubscribe(channel, listener);
    stopFollowingAssertions();
  };
}
