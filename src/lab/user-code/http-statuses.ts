/**
 * Reports the status of each HTTP request to the test client that sent it, so that the lab can classify the client's
 * operations. It observes `fetch`, undici, `node:http`, `node:http2` and gRPC without any change to the user's code.
 */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { ClientRequest } from 'node:http';
import type { ClientHttp2Stream, IncomingHttpHeaders } from 'node:http2';
import { followHttp2Requests } from '../../platform/nodejs/sockets/http2-requests.ts';
import { currentClient } from './test-scope.ts';

interface Exchange {
  readonly request: { readonly method: string; readonly path: string };
  readonly response: { readonly statusCode: number };
}

/** The HTTP status for each status code of gRPC, as in google/rpc/code.proto, but FAILED_PRECONDITION is a conflict. */
const grpcStatuses = [200, 499, 500, 400, 504, 404, 409, 403, 429, 412, 409, 400, 501, 500, 503, 500, 401];

/**
 * The callback of each open request. It is looked up when the request begins, because a reply arrives in the async
 * scope of its connection, which another client may have opened.
 */
const open = new WeakMap<object, ((status: number | null) => void) | undefined>();

function begin(request: object, method: unknown, path: unknown): void {
  open.set(request, currentClient()?.onHttpRequest?.(`${method} ${String(path).split('?')[0]}`));
}

/** A request ends once, although it can have a reply and then an error. */
function end(request: object, status: number | null): void {
  open.get(request)?.(status);
  open.delete(request);
}

const listeners = Object.entries<(exchange: Exchange) => void>({
  'undici:request:create': ({ request }) => begin(request, request.method, request.path),
  'undici:request:headers': takeReply,
  'undici:request:error': ({ request }) => end(request, null),
  'http.client.request.start': ({ request }) => {
    begin(request, request.method, request.path);
    // The reply to an upgrade has no channel.
    (request as ClientRequest).once('close', function (this: { readonly res?: Exchange['response'] | null }) {
      end(request, this.res?.statusCode ?? null);
    });
  },
  'http.client.response.finish': takeReply,
}) as [string, (message: unknown) => void][];

function takeReply({ request, response }: Exchange): void {
  if (response.statusCode >= 200 || response.statusCode === 101) end(request, response.statusCode);
}

function followStream(stream: ClientHttp2Stream): void {
  const { ':method': method, ':path': path, 'content-type': type } = stream.sentHeaders;
  const take = ({ ':status': status, 'grpc-status': code }: IncomingHttpHeaders): void => {
    if (code !== undefined) end(stream, grpcStatuses[Number(code)] ?? 500);
    else if (Number(status) !== 200 || !String(type).startsWith('application/grpc')) end(stream, Number(status));
  };
  begin(stream, method, path);
  // A client can cancel a stream of gRPC before its trailers.
  stream
    .once('response', take)
    .once('trailers', take)
    .once('close', () => end(stream, stream.readableDidRead ? 200 : null));
}

let followers = 0;
let restore = (): void => {};

/** Starts reporting to clients. Returns the function that stops it. */
export function followHttpStatuses(): () => void {
  if (followers++ === 0) {
    for (const [channel, listener] of listeners) subscribe(channel, listener);
    restore = followHttp2Requests(followStream);
  }
  return () => {
    if (--followers > 0) return;
    for (const [channel, listener] of listeners) unsubscribe(channel, listener);
    restore();
  };
}
