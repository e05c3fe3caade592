/**
 * Implements the Grpc port (src/runtime/ports/grpc-port.ts), through which an actor serves etcd's API, directly on
 * node:http2. It does not use the server of @grpc/grpc-js, because the port passes only bytes, and that server took
 * more CPU time for a put than three replicas did.
 */

import { createServer as createHttpServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { IncomingHttpHeaders, ServerHttp2Session, ServerHttp2Stream } from 'node:http2';
import type { Server, Socket } from 'node:net';
import { unreachable } from '../../../base/assert.ts';
import { RequestGate } from '../../../runtime/actor/request-gate.ts';
import type { GrpcCommand, GrpcCredentials, GrpcEvent } from '../../../runtime/ports/grpc-port.ts';
import { activeRequestsMax } from '../sockets/limits.ts';
import { OpenSockets } from '../sockets/listening.ts';
import { GrpcCall, statusCodes, type Timers } from './grpc-call.ts';
import { createSessionServer } from './session-server.ts';

export type ListenCommand = Extract<GrpcCommand, { type: 'listen' }>;

/** What the certificate of a connection says. */
export type Peer = Omit<GrpcCredentials, 'token'>;

export interface ConnectionHandlers {
  /** Takes a connection that speaks HTTP/2. */
  session(socket: Socket, peer: Peer): void;
  /** Takes a connection that speaks HTTP/1.1. */
  page(socket: Socket): void;
  report(event: Extract<GrpcEvent, { type: 'listening' | 'failed' }>): void;
}

/** Where connections come from: TLS on the machine, or a simulated network. */
export interface GrpcTransport {
  readonly timers: Timers;
  listen(command: ListenCommand, handlers: ConnectionHandlers): Server;
}

interface Connection {
  readonly id: number;
  readonly peer: Peer;
  readonly gate: RequestGate;
}

export class GrpcServer {
  readonly #transport: GrpcTransport;
  readonly #emit: (event: GrpcEvent) => void;
  readonly #calls = new Map<number, GrpcCall>();
  readonly #sessions = new Set<ServerHttp2Session>();
  #listener: Server | undefined;
  #sockets: OpenSockets | undefined;
  readonly #responses = new Map<number, ServerResponse>();
  #lastCall = 0;
  #lastConnection = 0;
  #isClosed = false;

  constructor(transport: GrpcTransport, emit: (event: GrpcEvent) => void) {
    this.#transport = transport;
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
      case 'receive':
        return this.#calls.get(command.call)?.allow();
      case 'abort':
        return this.#calls.get(command.call)?.abort();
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

  #listen(command: ListenCommand): void {
    const pages = createHttpServer((request, response) => this.#requested(request, response));
    this.#listener = this.#transport.listen(command, {
      session: (socket, peer) => this.#connected(socket, peer, command),
      page: (socket) => pages.emit('connection', socket),
      report: (event) => this.#tell(event),
    });
    this.#sockets = new OpenSockets(this.#listener);
  }

  #requested({ method = 'GET', url: target = '/' }: IncomingMessage, response: ServerResponse): void {
    this.#lastCall += 1;
    const request = this.#lastCall;
    this.#responses.set(request, response);
    response.once('close', () => this.#responses.delete(request));
    this.#tell({ type: 'requested', request, method, target });
  }

  #connected(socket: Socket, peer: Peer, command: ListenCommand): void {
    this.#lastConnection += 1;
    const connection = { id: this.#lastConnection, peer, gate: new RequestGate(activeRequestsMax) };
    const server = createSessionServer().on('session', (session) => {
      this.#sessions.add(session);
      session.on('close', () => this.#sessions.delete(session));
      session.on('stream', (stream, headers) => this.#serve(stream, headers, connection, command));
      if (this.#listener?.listening !== true) session.close();
    });
    server.emit('connection', socket);
  }

  #serve(
    stream: ServerHttp2Stream,
    headers: IncomingHttpHeaders,
    { id: connection, peer, gate }: Connection,
    command: ListenCommand,
  ): void {
    // The event `close` follows.
    stream.on('error', () => {});
    if (headers['content-type']?.startsWith('application/grpc') !== true) {
      if (!stream.closed) stream.respond({ ':status': 415 }, { endStream: true });
      return;
    }
    const method = headers[':path'] ?? '';
    this.#lastCall += 1;
    const call = this.#lastCall;
    const open = new GrpcCall(stream, headers, this.#transport.timers, {
      ended: () => this.#close(call),
      progressed: () => this.#tell({ type: 'progressed', call }),
    });
    const isUnary = command.calls.includes(method);
    if (!isUnary && !command.streams.includes(method))
      return open.fail(
        statusCodes.unimplemented,
        method.replace(/^\/?(.*)\/(.*)$/, 'unknown method $2 for service $1'),
      );
    if (!peer.groups.some((group) => command.groups.includes(group)))
      return open.fail(statusCodes.permissionDenied, 'etcdserver: permission denied');
    const token = headers['token'] ?? headers.authorization;
    const credentials = { token: token === undefined ? null : String(token), ...peer };
    const requiresLeader = headers['hasleader'] === 'true';
    if (isUnary) {
      return open.readOne(command.messageBytesMax, command.waits.includes(method) ? null : gate, (bytes) => {
        this.#calls.set(call, open);
        this.#tell({ type: 'called', call, connection, method, credentials, requiresLeader, bytes });
      });
    }
    this.#calls.set(call, open);
    this.#tell({ type: 'opened', call, connection, method, credentials, requiresLeader });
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
