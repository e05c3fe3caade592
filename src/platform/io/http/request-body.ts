/**
 * Forwards the body of a request to another server with the HTTP client of Node.js, for all methods. It sets the
 * framing and handles data that the server does not read.
 */
import type { ClientRequest, IncomingMessage, ServerResponse } from 'node:http';
import type { Http2ServerRequest, Http2ServerResponse } from 'node:http2';

type Incoming = IncomingMessage | Http2ServerRequest;

/**
 * Returns the headers for a body of unknown length. The client of Node.js adds them only for some methods. RFC 9112,
 * section 6.
 */
export function framingOf(request: Incoming): { readonly 'transfer-encoding'?: 'chunked' } {
  return request.headers['content-length'] === undefined && isFollowedByBody(request)
    ? { 'transfer-encoding': 'chunked' }
    : {};
}

/**
 * Sends the body to the server with back-pressure. If the server responds or closes before it has read everything, the
 * rest is read and ignored, because many clients read the response only after they have sent the whole body. RFC 9112,
 * section 9.6.
 */
export function sendBody(request: Incoming, upstream: ClientRequest): void {
  if (request.headers['content-length'] === undefined && !isFollowedByBody(request)) {
    upstream.end();
    return;
  }
  const discardRest = (): void => {
    request.unpipe(upstream);
    request.resume();
  };
  request.on('error', () => upstream.destroy());
  upstream.on('response', (reply) => {
    reply.on('end', () => {
      discardRest();
      // The server may wait for the rest of the body, which will not arrive.
      if (!upstream.writableFinished) upstream.destroy();
    });
  });
  upstream.on('close', discardRest);
  request.pipe(upstream);
}

/**
 * Keeps the connection open until the client has sent its whole body. If a connection is closed while data arrives, it
 * is reset, and the response is lost. Call this before the headers of the response are written.
 */
export function keepUntilSent(request: Incoming, response: ServerResponse | Http2ServerResponse): void {
  if ('stream' in request || request.complete || (response as ServerResponse).shouldKeepAlive) return;
  (response as ServerResponse).shouldKeepAlive = true;
  const closeAfterBoth = (): void => {
    if (request.complete && response.writableFinished) request.socket.end();
  };
  request.on('end', closeAfterBoth);
  response.on('finish', closeAfterBoth);
}

function isFollowedByBody(request: Incoming): boolean {
  return 'stream' in request ? !request.stream.endAfterHeaders : request.headers['transfer-encoding'] !== undefined;
}
