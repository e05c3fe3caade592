/**
 * Ends connections at once, so that the other side gets an error. While the system sends the end of the data, a reset
 * fails. Then Node.js would never close the socket, and its thread could not end. So such a connection is closed
 * instead.
 */
import { Socket } from 'node:net';
import { replace } from '../patch.ts';

/** Resets a connection. One with TLS cannot send a reset, but its other side misses the end of the data. */
export function reset(socket: Socket): void {
  if (socket.destroyed) return;
  if ('encrypted' in socket || isSendingEnd(socket)) socket.destroy();
  else socket.resetAndDestroy();
}

/** Does this for all connections that programs of this thread reset. */
export function closeFailingResets(): void {
  const { resetAndDestroy } = Socket.prototype;
  replace(Socket.prototype, 'resetAndDestroy', function resetOrClose(this: Socket): Socket {
    return isSendingEnd(this) ? this.destroy() : resetAndDestroy.call(this);
  });
}

function isSendingEnd({ writableEnded, writableFinished, writableLength }: Socket): boolean {
  return writableEnded && !writableFinished && writableLength === 0;
}
