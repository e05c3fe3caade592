import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Http2ServerRequest, Http2ServerResponse } from 'node:http2';

/** The error code INTERNAL_ERROR of HTTP/2. */
const internalError = 2;

/** Aborts a response that has begun, so that the client does not take the incomplete body for a complete one. */
export function breakOff(
  request: IncomingMessage | Http2ServerRequest,
  response: ServerResponse | Http2ServerResponse,
): void {
  const { stream } = response as { stream?: { readonly close?: (code: number) => void } };
  // HTTP/2 can reset a single stream. In HTTP/1.1, closing the connection means that the response is incomplete.
  if (stream?.close === undefined) request.socket.destroy();
  else stream.close(internalError);
}
