/** JSON requests to the servers of a cluster. They never use a proxy, which would get the cluster's tokens. */
import { request as httpRequest, type IncomingMessage } from 'node:http';
import type { RequestOptions } from 'node:https';
import { json } from 'node:stream/consumers';

export interface JsonResponse {
  readonly status: number;
  /** The address from which this machine reached the server. */
  readonly localAddress: string;
  /** The body as it arrives, for responses that stream. Use either this or `json`. */
  readonly body: AsyncIterable<Buffer>;
  json(): Promise<unknown>;
}

/**
 * Sends `body` with POST, or a GET if there is none, on a connection of its own. Resolves when the headers have
 * arrived. Rejects with the error of the connection, or with the reason of `options.signal`.
 */
export async function requestJson(target: string | URL, options: RequestOptions, body?: object): Promise<JsonResponse> {
  const url = new URL(target);
  // Loading TLS would slow down each short command of the CLI.
  const request = url.protocol === 'https:' ? (await import('node:https')).request : httpRequest;
  const method = body === undefined ? 'GET' : 'POST';
  const headers = { ...options.headers, 'content-type': 'application/json' };
  const { signal } = options;
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request(url, { ...options, method, headers, agent: false }, resolve)
      .on('error', (error) => reject(signal?.aborted === true ? signal.reason : error))
      .end(body === undefined ? undefined : JSON.stringify(body));
  });
  return {
    status: response.statusCode ?? 0,
    localAddress: response.socket.localAddress ?? '',
    body: response,
    json: () => json(response),
  };
}
