/**
 * DNS questions over TCP. Each message begins with its length (RFC 1035, 4.2.2). A client can send several at once, and
 * the responses can have another order (RFC 7766). Slow, silent or faulty clients do not affect others.
 */
import type { Server, Socket } from 'node:net';
import { connectionIdleMs, connectionQuestionsMax, connectionsMax } from './limits.ts';

export type Reply = (bytes: Uint8Array) => void;

const lengthBytes = 2;

export class QuestionConnections {
  readonly #asked: (message: Buffer, reply: Reply) => void;
  /** The connection with the oldest question comes first. */
  readonly #sockets = new Set<Socket>();

  /**
   * `asked` is called with each complete message. It has to call `reply` once, without bytes if there is no response.
   */
  constructor(asked: (message: Buffer, reply: Reply) => void) {
    this.#asked = asked;
  }

  serve(server: Server): void {
    server.on('connection', (socket: Socket) => this.#accept(socket));
  }

  close(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  #accept(socket: Socket): void {
    const [idlest] = this.#sockets;
    if (this.#sockets.size >= connectionsMax) idlest?.destroy();
    this.#sockets.add(socket);
    socket.setTimeout(connectionIdleMs, () => socket.destroy());
    socket.on('error', () => {});
    socket.on('close', () => this.#sockets.delete(socket));
    let received: Buffer = Buffer.alloc(0);
    let answering = 0;
    let hasEnded = false;
    const resumeOrEnd = (): void => {
      if (answering < connectionQuestionsMax && !socket.writableNeedDrain) socket.resume();
      if (hasEnded && answering === 0) socket.end();
    };
    const reply = (bytes: Uint8Array): void => {
      answering -= 1;
      if (bytes.length > 0 && socket.writable) socket.write(framed(bytes));
      resumeOrEnd();
    };
    socket.on('drain', resumeOrEnd);
    socket.on('end', () => {
      hasEnded = true;
      resumeOrEnd();
    });
    socket.on('data', (chunk: Buffer) => {
      received = received.length === 0 ? chunk : Buffer.concat([received, chunk]);
      for (let message = firstMessage(received); message !== null; message = firstMessage(received)) {
        received = received.subarray(lengthBytes + message.length);
        answering += 1;
        this.#sockets.delete(socket);
        this.#sockets.add(socket);
        this.#asked(message, reply);
      }
      if (answering >= connectionQuestionsMax || socket.writableNeedDrain) socket.pause();
    });
  }
}

/** Returns the first message without its length, or null if it is incomplete. */
function firstMessage(received: Buffer): Buffer | null {
  if (received.length < lengthBytes) return null;
  const end = lengthBytes + received.readUInt16BE(0);
  return received.length < end ? null : received.subarray(lengthBytes, end);
}

function framed(bytes: Uint8Array): Uint8Array {
  const length = Buffer.alloc(lengthBytes);
  length.writeUInt16BE(bytes.length);
  return Buffer.concat([length, bytes]);
}
