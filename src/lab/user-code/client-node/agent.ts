/**
 * Connects @kubernetes/client-node 1 to the simulated API servers. Its `fetch` comes from node-fetch and asks an agent
 * of `node:http` for a connection. The agent returns one end of a pair of streams, and an HTTP server without a port is
 * at the other end.
 */

import { Agent, createServer, type IncomingMessage, type OutgoingHttpHeaders, type ServerResponse } from 'node:http';
import { type Duplex, duplexPair } from 'node:stream';
import type { ApiClient } from '../../../cluster/api/api-client.ts';
import { headersOf } from '../../../platform/io/http/incoming-request.ts';
import { exchange, type ResponseSink } from './exchange.ts';

export function apiAgent(api: ApiClient): Agent {
  const server = createServer((request, response) => serve(api, request, response));
  const createConnection = (): Duplex => {
    const [client, served] = duplexPair();
    server.emit('connection', served);
    // client-node calls setKeepAlive on every connection. There is nothing to keep alive here.
    return Object.assign(client, { setKeepAlive: () => client });
  };
  return Object.assign(new Agent(), { createConnection });
}

function serve(api: ApiClient, request: IncomingMessage, response: ServerResponse): void {
  const query = { method: request.method ?? 'GET', target: request.url ?? '/', headers: headersOf(request) };
  const reply: ResponseSink = {
    // The client of a watch waits for the headers, and the first event may come much later.
    head: (status, headers) => response.writeHead(status, headers as OutgoingHttpHeaders).flushHeaders(),
    write: (bytes) => response.write(bytes),
    end: () => response.end(),
    // The other end of the pair would not notice `destroy`.
    fail: () => request.socket.end(),
  };
  const subscription = exchange(api, { ...query, body: request }, reply);
  response.on('close', () => subscription.unsubscribe());
}
