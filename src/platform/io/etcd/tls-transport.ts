/**
 * Opens the gRPC server (grpc-server.ts) for etcd's API on a real socket of the machine, with mutual TLS. Masters on
 * real threads use it, and simulated ones have another transport.
 */
import { createServer, type Server, type TLSSocket } from 'node:tls';
import type { Port } from '../../../runtime/actor/port.ts';
import type { GrpcCommand, GrpcEvent } from '../../../runtime/ports/grpc-port.ts';
import { clearTimeout, setTimeout } from '../../../waiting/real-timers.ts';
import { readByStream } from '../../nodejs/sockets/http1-servers.ts';
import { organizationsOf } from '../crypto/organizations.ts';
import { listenAt } from '../sockets/listening.ts';
import { SilentServer } from '../sockets/silent-server.ts';
import { type ConnectionHandlers, GrpcServer, type ListenCommand, type Peer } from './grpc-server.ts';

export function openGrpcServer(emit: (event: GrpcEvent) => void): Port<GrpcCommand> {
  // The thread goes on during a pause if it has other actors.
  const silence = new SilentServer();
  const server = new GrpcServer({ timers: { setTimeout, clearTimeout }, listen: listen.bind(null, silence) }, emit);
  return {
    handle: (command) => server.handle(command),
    close: () => server.close(),
    noteFaults: ({ isPaused }) => silence.set(isPaused),
  };
}

/** Dispatches by ALPN: gRPC clients offer only HTTP/2, so one that offers HTTP/1.1 wants a page such as /health. */
function listen(silence: SilentServer, command: ListenCommand, { session, page, report }: ConnectionHandlers): Server {
  const { certificate: cert, key, authority: ca } = command;
  const options = { cert, key, ca, requestCert: true, rejectUnauthorized: true, ALPNProtocols: ['http/1.1', 'h2'] };
  const server = createServer(options, (socket) => {
    socket.on('error', () => {});
    if (socket.alpnProtocol === 'h2') return session(socket, peerOf(socket));
    page(socket);
    return readByStream(socket);
  });
  silence.attach(server);
  listenAt(server, command, report, (message) => report({ type: 'failed', message }));
  return server;
}

function peerOf(socket: TLSSocket): Peer {
  const { subject } = socket.getPeerCertificate();
  const name: unknown = subject?.CN;
  return { commonName: typeof name === 'string' ? name : null, groups: organizationsOf(subject) };
}
