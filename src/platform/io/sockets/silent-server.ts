/**
 * Makes a TLS server as silent as a paused process, for injected pauses and partitions. The system still accepts
 * connections, but their handshakes wait, and so does everything that Node.js would send by itself, such as the
 * acknowledgement of an HTTP/2 ping.
 */
import type { Socket } from 'node:net';
import type { Server, TLSSocket } from 'node:tls';
import { must } from '../../../base/assert.ts';

export class SilentServer {
  readonly #sockets = new Set<TLSSocket>();
  /** Each function starts a TLS handshake that was held back while the server was silent. */
  #waiting: (() => void)[] = [];
  #isSilent = false;
  /** The sockets that `holdInput` has paused. Null while input flows. */
  #held: TLSSocket[] | null = null;

  /** Must be called before anything else listens for the connections of `server`. */
  attach(server: Server): void {
    const shakeHands = must(server.listeners('connection')[0], 'a TLS server takes connections') as (
      socket: Socket,
    ) => void;
    server.removeListener('connection', shakeHands);
    server.on('connection', (socket: Socket) => {
      if (!this.#isSilent) shakeHands.call(server, socket);
      else this.#waiting.push(() => socket.writable && shakeHands.call(server, socket));
    });
    server.prependListener('secureConnection', (socket) => {
      this.#sockets.add(socket);
      socket.on('close', () => this.#sockets.delete(socket));
      if (this.#isSilent) socket.cork();
      this.#held?.push(socket.pause());
    });
  }

  /** Leaves requests unread, as if they were still on their way. */
  holdInput(holds: boolean): void {
    if (holds === (this.#held !== null)) return;
    for (const socket of this.#held ?? []) socket.resume();
    this.#held = holds ? [...this.#sockets].flatMap((socket) => (socket.isPaused() ? [] : [socket.pause()])) : null;
  }

  set(isSilent: boolean): void {
    if (isSilent === this.#isSilent) return;
    this.#isSilent = isSilent;
    for (const socket of this.#sockets) socket[isSilent ? 'cork' : 'uncork']();
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const begin of waiting) begin();
  }
}
