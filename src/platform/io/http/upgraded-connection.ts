/**
 * A connection to the API server that a client wants to upgrade, as `kubectl exec` and `kubectl port-forward` do. The
 * gateway actor decides whether it becomes a WebSocket, a raw byte stream, or a proxy to another server. The socket is
 * only read while that actor has granted credit for more messages, so that a slow cluster slows the client down.
 */
import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { type WebSocket, WebSocketServer } from 'ws';
import type { HttpHeaders, ListenerCommand, ListenerEvent } from '../../../kubernetes/ports/listener-port.ts';
import { writeRawHead, writeRawResponse } from './raw-response.ts';
import { ServerUpgrade } from './server-upgrade.ts';

/**
 * The limit of Kubernetes (golang.org/x/net/websocket DefaultMaxPayloadBytes). Some clients send the whole input of a
 * command in one message.
 */
const messageBytesMax = 32 * 1024 * 1024;
/** How long a client can take to close its side. */
const closeMs = 5_000;
const protocolHeader = 'sec-websocket-protocol';

type SwitchCommand = Exclude<Extract<ListenerCommand, { readonly type: 'switch' }>, { readonly to: 'port' }>;

export class UpgradedConnection {
  readonly #exchange: number;
  readonly #request: IncomingMessage;
  readonly #socket: Socket;
  readonly #head: Buffer;
  readonly #emit: (event: ListenerEvent) => void;
  #webSocket: WebSocket | null = null;
  #elsewhere: ServerUpgrade | null = null;
  #isSwitched = false;
  #isText = false;
  #credit = 0;

  constructor(
    exchange: number,
    request: IncomingMessage,
    socket: Socket,
    head: Buffer,
    emit: (event: ListenerEvent) => void,
  ) {
    this.#exchange = exchange;
    this.#request = request;
    this.#socket = socket;
    this.#head = head;
    this.#emit = emit;
  }

  /** Refuses the upgrade. */
  respond(status: number, headers: HttpHeaders, body: Uint8Array): void {
    if (this.#elsewhere !== null) return this.#elsewhere.respond(status, headers, body);
    if (this.#isSwitched) return undefined;
    this.#isSwitched = true;
    writeRawResponse(this.#socket, status, headers, body);
    return this.#endSocket();
  }

  switch(command: SwitchCommand): void {
    if (this.#isSwitched) return;
    this.#isSwitched = true;
    if (command.to === 'server') {
      const failed = (message: string): void => this.#emit({ type: 'unreached', exchange: this.#exchange, message });
      this.#elsewhere = new ServerUpgrade(this.#request, this.#socket, this.#head, command.order, failed);
      return undefined;
    }
    if (command.to === 'websocket') {
      this.#isText = command.isText;
      return this.#openWebSocket(command.subprotocol);
    }
    writeRawHead(this.#socket, 101, command.headers);
    const socket = this.#socket;
    socket.pause();
    if (this.#head.length > 0) socket.unshift(this.#head);
    socket.on('data', (bytes: Buffer) => this.#received(bytes));
    // The client sends no more data. `end` closes the other direction.
    socket.on('end', () => this.#endSocket());
    this.#regulate();
    return undefined;
  }

  receive(messages: number): void {
    this.#credit += messages;
    this.#regulate();
  }

  write(bytes: Uint8Array): void {
    const written = (): void => this.#emit({ type: 'written', exchange: this.#exchange });
    if (this.#webSocket === null) this.#socket.write(bytes, written);
    else this.#webSocket.send(bytes, { binary: !this.#isText }, written);
  }

  end(hasFailed = false): void {
    if (this.#webSocket === null) this.#endSocket();
    else {
      this.#webSocket.close(hasFailed ? 1011 : 1000);
      this.#destroyLater();
    }
  }

  abort(): void {
    this.#socket.destroy();
  }

  #openWebSocket(subprotocol: string): void {
    const server = new WebSocketServer({ noServer: true, maxPayload: messageBytesMax });
    // The name of a protocol can contain a slash, as in the SPDY tunnel. ws would refuse it as an invalid token. So
    // this header is removed and written by hand.
    delete this.#request.headers[protocolHeader];
    server.on('headers', (headers) => {
      if (subprotocol !== '') headers.push(`${protocolHeader}: ${subprotocol}`);
    });
    server.handleUpgrade(this.#request, this.#socket, this.#head, (webSocket) => {
      this.#webSocket = webSocket;
      webSocket.binaryType = 'nodebuffer';
      webSocket.on('error', () => {});
      webSocket.on('message', (message: Buffer) => this.#received(message));
      this.#regulate();
    });
  }

  #received(bytes: Uint8Array): void {
    this.#credit -= 1;
    this.#regulate();
    this.#emit({ type: 'received', exchange: this.#exchange, bytes });
  }

  /** Pauses or resumes reading. The messages of the current packet can still arrive without credit. */
  #regulate(): void {
    const source = this.#webSocket ?? this.#socket;
    if (this.#credit > 0) source.resume();
    else source.pause();
  }

  #endSocket(): void {
    this.#socket.end();
    this.#destroyLater();
  }

  #destroyLater(): void {
    const timer = setTimeout(() => this.#socket.destroy(), closeMs);
    timer.unref();
    this.#socket.once('close', () => clearTimeout(timer));
    // The remaining data is ignored, but it must be read in order to notice the end.
    this.#socket.resume();
  }
}
