/**
 * Serves a FlunderStore over HTTPS for clusters on real threads. It is installed in the same way as a user's server.
 */
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, type Server } from 'node:https';
import { join } from 'node:path';
import type { Cluster } from '../../src/index.ts';
import { type FlunderStore, flunderManifest, flunderRegistration } from './flunders.ts';

/** Starts the server and waits until the cluster reaches it. Whoever starts it closes it. */
export async function startFlunderServer(cluster: Cluster, store: FlunderStore): Promise<Server> {
  const { certificateDirectory, host, port } = await cluster.extensions.install(flunderManifest);
  const [cert, key] = await Promise.all(
    ['tls.crt', 'tls.key'].map((name) => readFile(join(certificateDirectory, name), 'utf8')),
  );
  const server = createServer({ cert, key, requestCert: true, rejectUnauthorized: false }, (request, response) => {
    void reply(store, request, response);
  });
  server.listen({ host, port });
  await once(server, 'listening');
  await cluster.waitFor(`apiservice/${flunderRegistration}`, 'Available');
  return server;
}

export function closeServer(server: Server | undefined): void {
  server?.closeAllConnections();
  server?.close();
}

async function reply(store: FlunderStore, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const text = Buffer.concat(await request.toArray()).toString('utf8');
  const { method = 'GET', url: target = '/', headers } = request;
  const body = text === '' ? null : JSON.parse(text);
  const answered = store.answer({ method, target, headers: headers as Record<string, string>, body });
  if (answered === null) return;
  if ('watch' in answered) {
    response.writeHead(200, { 'content-type': 'application/json' });
    response.flushHeaders();
    const end = answered.watch((event) => response.write(`${JSON.stringify(event)}\n`));
    response.on('close', end);
    return;
  }
  response.writeHead(answered.status ?? 200, { 'content-type': 'application/json' });
  response.end(JSON.stringify(answered.body));
}
