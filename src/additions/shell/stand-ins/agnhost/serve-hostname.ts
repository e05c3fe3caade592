/**
 * `agnhost serve-hostname` and `tcp-reset`: servers that send the same response to every client. Models
 * test/images/agnhost/serve-hostname, tcp-reset.
 */
import { createServer, type Server, type Socket } from 'node:net';
import type { AsyncCall } from '../async-tool.ts';
import { bindDatagrams } from '../datagrams.ts';
import { respond, serve, serveUntilEnd } from '../http-serving.ts';
import type { Log } from '../log.ts';
import { addressOf, command } from './command.ts';
import { bool, int } from './flags.ts';

export const serveHostname = command({
  summary: 'Says its host name over HTTP, TCP or UDP',
  flags: {
    tcp: bool(false, 'Over TCP, without HTTP'),
    udp: bool(false, 'Over UDP'),
    http: bool(true, 'Over HTTP'),
    close: bool(false, 'Close each connection of HTTP after one answer'),
    port: int(9_376, 'Port'),
  },
  async run(call, { tcp, udp, http, close, port }, log) {
    if (http && (tcp || udp)) throw new Error("Can't server TCP/UDP mode and HTTP mode at the same time");
    const { hostname } = call.container;
    const servers = [];
    if (tcp) servers.push(await serveOver(call, port, log, (socket) => socket.end(hostname)));
    if (udp) {
      const socket = await bindDatagrams(call.container, port);
      socket.on('message', (_message, from) => {
        log.print(`UDP request from ${addressOf({ remoteAddress: from.address, remotePort: from.port })}`);
        socket.send(hostname, from.port, from.address);
      });
      servers.push(socket);
    }
    if (http) {
      const server = await serve(call.container, port, ({ socket }, _url, response) => {
        log.print(`HTTP request from ${addressOf(socket)}`);
        if (close) response.setHeader('Connection', 'close');
        respond(response, 200, hostname);
      });
      servers.push(server);
    }
    log.print(`Serving on port ${port}.`);
    return serveUntilEnd(call, servers);
  },
});

/** Resets the connection if a client sends more than one byte. */
export const tcpReset = command({
  summary: 'Resets each connection over TCP',
  flags: { port: int(8_080, 'Port') },
  async run(call, { port }, log) {
    const server = await serveOver(call, port, log, (socket) => {
      socket.once('data', (bytes) => (bytes.length > 1 ? socket.resetAndDestroy() : socket.end()));
    });
    log.print(`Serving on port ${port}.`);
    return serveUntilEnd(call, [server]);
  },
});

async function serveOver(
  { container }: AsyncCall,
  port: number,
  log: Log,
  use: (socket: Socket) => void,
): Promise<Server> {
  const server = createServer((socket) => {
    // A client that disconnects is not an error of the server.
    socket.on('error', () => {});
    log.print(`TCP request from ${addressOf(socket)}`);
    use(socket);
  });
  await container.listen(server, port);
  return server;
}
