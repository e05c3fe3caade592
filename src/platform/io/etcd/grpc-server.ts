/** The Grpc port on @grpc/grpc-js. */

import { createServer as createHttpServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createTlsServer, type Server as TlsServer } from 'node:tls';
import {
  logVerbosity,
  Server,
  ServerCredentials,
  type ServerDuplexStream,
  type ServerUnaryCall,
  type sendUnaryData,
  setLogVerbosity,
  status,
} from '@grpc/grpc-js';
import { unreachable } from '../../../base/assert.ts';
import type { Port } from '../../../runtime/actor/port.ts';
import type { GrpcCommand, GrpcCredentials, GrpcEvent } from '../../../runtime/ports/grpc-port.ts';
import { listenAt, OpenSockets } from '../listening.ts';
import { organizationsOf } from '../organizations.ts';

type ListenCommand = Extract<GrpcCommand, { type: 'listen' }>;

type Caller = Pick<ServerUnaryCall<Uint8Array, Uint8Array>, 'getAuthContext' | 'metadata'>;

/** A call whose reply is not complete yet. */
type OpenCall =
  | { readonly type: 'call'; readonly answer: sendUnaryData<Uint8Array> }
  | { readonly type: 'stream'; readonly stream: ServerDuplexStream<Uint8Array, Uint8Array> };

const refusal = { code: status.PERMISSION_DENIED, details: 'etcdserver: permission denied' };

// Otherwise the library would write to the output of the user's program.
setLogVerbosity(logVerbosity.NONE);

export function openGrpcServer(emit: (event: GrpcEvent) => void): Port<GrpcCommand> {
  const server = new GrpcServer(emit);
  return { handle: (command) => server.handle(command), close: () => server.close() };
}

class GrpcServer {
  readonly #emit: (event: GrpcEvent) => void;
  readonly #calls = new Map<number, OpenCall>();
  #server: Server | undefined;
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
        return this.#write(command.call, command.bytes);
      case 'end':
        return this.#end(command.call, command.bytes);
      case 'fail':
        return this.#fail(command.call, { code: command.code, details: command.message });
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
        return this.#server?.tryShutdown(() => {});
      default:
        return unreachable(command);
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#unlisten();
  }

  #unlisten(): void {
    this.#server?.forceShutdown();
    this.#listener?.close();
    this.#sockets?.destroy();
    for (const call of this.#calls.keys()) this.#close(call);
  }

  #tell(event: GrpcEvent): void {
    if (!this.#isClosed) this.#emit(event);
  }

  #listen(command: ListenCommand): void {
    const { group, messageBytesMax } = command;
    const server = new Server({
      'grpc.max_receive_message_length': messageBytesMax,
      'grpc.max_send_message_length': -1,
    });
    this.#server = server;
    const isAdmitted = (call: Caller): boolean =>
      organizationsOf(call.getAuthContext().sslPeerCertificate?.subject).includes(group);
    for (const method of command.calls) {
      const handler = (call: ServerUnaryCall<Uint8Array, Uint8Array>, answer: sendUnaryData<Uint8Array>): void => {
        if (isAdmitted(call)) this.#called(method, call, answer);
        else answer(refusal);
      };
      server.register(method, handler, toBuffer, asItIs, 'unary');
    }
    for (const method of command.streams) {
      const handler = (stream: ServerDuplexStream<Uint8Array, Uint8Array>): void => {
        if (isAdmitted(stream)) this.#opened(method, stream);
        else stream.emit('error', refusal);
      };
      server.register(method, handler, toBuffer, asItIs, 'bidi');
    }
    this.#accept(server, command);
  }

  /** Terminates TLS. Clients of gRPC offer only HTTP/2, so every client that can speak HTTP/1.1 wants a page. */
  #accept(server: Server, command: ListenCommand): void {
    const { certificate: cert, key, authority: ca } = command;
    const calls = server.createConnectionInjector(ServerCredentials.createInsecure());
    const pages = createHttpServer((request, response) => this.#requested(request, response));
    const options = { cert, key, ca, requestCert: true, rejectUnauthorized: true, ALPNProtocols: ['http/1.1', 'h2'] };
    this.#listener = createTlsServer(options, (socket) => {
      socket.on('error', () => {});
      if (socket.alpnProtocol === 'h2') calls.injectConnection(socket);
      else pages.emit('connection', socket);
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

  #called(method: string, call: ServerUnaryCall<Uint8Array, Uint8Array>, answer: sendUnaryData<Uint8Array>): void {
    const number = this.#open({ type: 'call', answer });
    call.on('cancelled', () => this.#close(number));
    this.#tell({ type: 'called', call: number, method, credentials: credentialsOf(call), bytes: call.request });
  }

  #opened(method: string, stream: ServerDuplexStream<Uint8Array, Uint8Array>): void {
    const call = this.#open({ type: 'stream', stream });
    const metadata = Object.fromEntries(
      Object.entries(stream.metadata.getMap()).map(([name, value]) => [name, String(value)]),
    );
    this.#tell({ type: 'opened', call, method, credentials: credentialsOf(stream), metadata });
    stream.on('data', (bytes: Uint8Array) => this.#tell({ type: 'received', call, bytes }));
    stream.on('end', () => this.#tell({ type: 'finished', call }));
    stream.on('cancelled', () => this.#close(call));
    stream.on('close', () => this.#close(call));
  }

  #open(call: OpenCall): number {
    this.#lastCall += 1;
    this.#calls.set(this.#lastCall, call);
    return this.#lastCall;
  }

  #close(call: number): void {
    if (this.#calls.delete(call)) this.#tell({ type: 'closed', call });
  }

  #write(call: number, bytes: Uint8Array): void {
    const open = this.#calls.get(call);
    if (open?.type === 'stream') open.stream.write(bytes, () => this.#tell({ type: 'written', call }));
  }

  #end(call: number, bytes: Uint8Array | undefined): void {
    const open = this.#calls.get(call);
    this.#close(call);
    if (open?.type === 'call') open.answer(null, bytes ?? new Uint8Array(0));
    else open?.stream.end();
  }

  #fail(call: number, failure: { readonly code: number; readonly details: string }): void {
    const open = this.#calls.get(call);
    this.#close(call);
    if (open?.type === 'call') open.answer(failure);
    else open?.stream.emit('error', failure);
  }
}

/** Returns the bytes as a Buffer, which the library needs. They are not copied. */
function toBuffer(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

function asItIs(bytes: Buffer): Uint8Array {
  return bytes;
}

function credentialsOf(call: Caller): GrpcCredentials {
  const [token = null] = [...call.metadata.get('token'), ...call.metadata.get('authorization')].map(String);
  const name: string | readonly string[] | undefined = call.getAuthContext().sslPeerCertificate?.subject.CN;
  return { token, commonName: typeof name === 'string' ? name : null };
}
