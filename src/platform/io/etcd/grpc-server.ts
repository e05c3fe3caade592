/**
 * The Grpc port on node:http2. The port passes only bytes, and the server of @grpc/grpc-js took more CPU time for a put
 * than three replicas.
 */

import { createServer as createHttpServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { IncomingHttpHeaders, ServerHttp2Session, ServerHttp2Stream } from 'node:http2';
import { createServer as createTlsServer, type TLSSocket, type Server as TlsServer } from 'node:tls';
import { unreachable } from '../../../base/assert.ts';
import type { Port } from '../../../runtime/actor/port.ts';
import type { GrpcCommand, GrpcEvent } from '../../../runtime/ports/grpc-port.ts';
import { readByStream } from '../../nodejs/sockets/http1-servers.ts';
import { organizationsOf } from '../crypto/organizations.ts';
import { listenAt, OpenSockets } from '../sockets/listening.ts';
import { GrpcCall, statusCodes } from './grpc-call.ts';
import { createSessionServer } from './session-server.ts';

type ListenCommand = Extract<GrpcCommand, { type: 'listen' }>;

/** What the certificate of a connection says. */
interface Peer {
  readonly isAdmitted: boolean;
  readonly commonName: string | null;
}

export function openGrpcServer(emit: (event: GrpcEvent) => void): Port<GrpcCommand> {
  const server = new GrpcServer(emit);
  return { handle: (command) => server.handle(command), close: () => server.close() };
}

class GrpcServer {
  readonly #emit: (event: GrpcEvent) => void;
  readonly #calls = new Map<number, GrpcCall>();
  readonly #sessions = new Set<ServerHttp2Session>();
  #listener: TlsServer | undefined;
  #sockets: OpenSockets | undefined;
  readonly #responses = new Map<number, ServerResponse>();
  #lastCall = 0;
  #isClosed = false;

  constructor(emit: (event: GrpcEvent) => void) {
    this.#emit = emit;
  }

  handle(command: GrpcCommand): void {
    switch (command.type) {
      case 'listen':
        return this.#listen(command);
      case 'write':
        return this.#calls
          .get(command.call)
          ?.write(command.bytes, () => this.#tell({ type: 'written', call: command.call }));
      case 'end':
        return this.#calls.get(command.call)?.succeed(command.bytes);
      case 'fail':
        return this.#calls.get(command.call)?.fail(command.code, command.message);
      case 'respond':
        this.#responses
          .get(command.request)
          ?.writeHead(command.status, { 'Content-Type': command.contentType, Connection: 'close' })
          .end(command.text);
        return undefined;
      case 'unlisten':
        return this.#unlisten();
      case 'drain':
        // Only the listener knows when the last reply has left its socket.
        this.#listener?.close(() => this.#tell({ type: 'drained' }));
        for (const session of this.#sessions) session.close();
        return undefined;
      default:
        return unreachable(command);
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#unlisten();
  }

  #unlisten(): void {
    for (const session of this.#sessions) session.destroy();
    this.#listener?.close();
    this.#sockets?.destroy();
    for (const call of this.#calls.keys()) this.#close(call);
  }

  #tell(event: GrpcEvent): void {
    if (!this.#isClosed) this.#emit(event);
  }

  /** Terminates TLS. Clients of gRPC offer only HTTP/2, so every client that can speak HTTP/1.1 wants a page. */
  #listen(command: ListenCommand): void {
    const { certificate: cert, key, authority: ca } = command;
    const pages = createHttpServer((request, response) => this.#requested(request, response));
    const options = { cert, key, ca, requestCert: true, rejectUnauthorized: true, ALPNProtocols: ['http/1.1', 'h2'] };
    this.#listener = createTlsServer(options, (socket) => {
      socket.on('error', () => {});
      if (socket.alpnProtocol === 'h2') return this.#connected(socket, command);
      pages.emit('connection', socket);
      return readByStream(socket);
    });
    this.#sockets = new OpenSockets(this.#listener);
    listenAt(
      this.#listener,
      command,
      (listening) => this.#tell(listening),
      (message) => this.#tell({ type: 'failed', message }),
    );
  }

  #requested({ method = 'GET', url: target = '/' }: IncomingMessage, response: ServerResponse): void {
    this.#lastCall += 1;
    const request = this.#lastCall;
    this.#responses.set(request, response);
    response.once('close', () => this.#responses.delete(request));
    this.#tell({ type: 'requested', request, method, target });
  }

  #connected(socket: TLSSocket, command: ListenCommand): void {
    const { subject } = socket.getPeerCertificate();
    const name: unknown = subject?.CN;
    const peer = {
      isAdmitted: organizationsOf(subject).includes(command.group),
      commonName: typeof name === 'string' ? name : null,
    };
    const server = createSessionServer().on('session', (session) => {
      this.#sessions.add(session);
      session.on('close', () => this.#sessions.delete(session));
      session.on('stream', (stream, headers) => this.#serve(stream, headers, peer, command));
      if (this.#listener?.listening !== true) session.close();
    });
    server.emit('connection', socket);
  }

  #serve(stream: ServerHttp2Stream, headers: IncomingHttpHeaders, peer: Peer, command: ListenCommand): void {
    // The event `close` follows.
    stream.on('error', () => {});
    if (headers['content-type']?.startsWith('application/grpc') !== true) {
      if (!stream.closed) stream.respond({ ':status': 415 }, { endStream: true });
      return;
    }
    const method = headers[':path'] ?? '';
    this.#lastCall += 1;
    const call = this.#lastCall;
    const open = new GrpcCall(stream, headers, () => this.#close(call));
    const isUnary = command.calls.includes(method);
    if (!isUnary && !command.streams.includes(method))
      return open.fail(
        statusCodes.unimplemented,
        method.replace(/^\/?(.*)\/(.*)$/, 'unknown method $2 for service $1'),
      );
    if (!peer.isAdmitted) return open.fail(statusCodes.permissionDenied, 'etcdserver: permission denied');
    const token = headers['token'] ?? headers.authorization;
    const credentials = { token: token === undefined ? null : String(token), commonName: peer.commonName };
    const requiresLeader = headers['hasleader'] === 'true';
    if (isUnary) {
      return open.readOne(command.messageBytesMax, (bytes) => {
        this.#calls.set(call, open);
        this.#tell({ type: 'called', call, method, credentials, requiresLeader, bytes });
      });
    }
    this.#calls.set(call, open);
    this.#tell({ type: 'opened', call, method, credentials, requiresLeader });
    open.read(
      command.messageBytesMax,
      (bytes) => this.#tell({ type: 'received', call, bytes }),
      () => this.#tell({ type: 'finished', call }),
    );
  }

  #close(call: number): void {
    if (this.#calls.delete(call)) this.#tell({ type: 'closed', call });
  }
}
