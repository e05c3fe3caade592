/**
 * Aborts TCP connections with a reset (RST), so that the peer gets an error. `resetAndDestroy` fails while a socket is
 * sending its FIN, and Node.js then never closes that socket, which keeps its thread from ending. Such a socket is
 * destroyed instead.
 */
import { Socket } from 'node:net';
import { replace } from '../patch.ts';

/** Resets a connection. One with TLS cannot send a reset, but its other side misses the end of the data. */
export function reset(socket: Socket): void {
  if (socket.destroyed) return;
  if ('encrypted' in socket || isSendingEnd(socket)) socket.destroy();
  else socket.resetAndDestroy();
}

/** Patches `resetAndDestroy` with the same fallback, for all code on this thread. */
export function closeFailingResets(): void {
  const { resetAndDestroy } = Socket.prototype;
  replace(Socket.prototype, 'resetAndDestroy', function resetOrClose(this: Socket): Socket {
    return isSendingEnd(this) ? this.destroy() : resetAndDestroy.call(this);
  });
}

function isSendingEnd({ writableEnded, writableFinished, writableLength }: Socket): boolean {
  return writableEnded && !writableFinished && writableLength === 0;
}
