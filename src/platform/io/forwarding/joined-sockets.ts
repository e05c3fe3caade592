/**
 * Joins two connections. The data of each is forwarded to the other, with its back-pressure, its end and its reset. All
 * connections share the same listener functions, and each socket has a reference to the other one. This matters for
 * short connections, whose cost is mostly the creation of objects.
 */
import type { Socket } from 'node:net';
import { reset } from '../resets.ts';
import { halfOpenSilenceMs } from './limits.ts';

/** Both sockets must allow half-open connections, because a client can end its side and still wait for the response. */
export function joinSockets(left: Socket, right: Socket): void {
  join(left as JoinedSocket, right as JoinedSocket);
  join(right as JoinedSocket, left as JoinedSocket);
  left.resume();
  right.resume();
}

/** Stops or continues the forwarding between joined sockets. Their data waits, as behind a link that is cut. */
export function holdSockets(sockets: readonly Socket[], isHeld: boolean): void {
  for (const socket of sockets as readonly JoinedSocket[]) {
    socket[held] = isHeld;
    if (isHeld) socket.pause();
    else socket.resume();
  }
}

const other = Symbol('the other socket');
const held = Symbol('the socket is held');

interface JoinedSocket extends Socket {
  [other]: JoinedSocket;
  [held]?: boolean;
}

function join(socket: JoinedSocket, to: JoinedSocket): void {
  socket[other] = to;
  socket.on('data', passOn);
  socket.on('drain', letOtherGoOn);
  socket.on('end', passEndOn);
  socket.on('error', resetBoth);
  socket.on('close', resetOtherUnlessEnded);
}

function passOn(this: JoinedSocket, bytes: Buffer): void {
  if (!this[other].write(bytes)) this.pause();
}

function letOtherGoOn(this: JoinedSocket): void {
  if (this[held] !== true) this[other].resume();
}

function passEndOn(this: JoinedSocket): void {
  const to = this[other];
  // Both sides have ended and all data is sent, so the socket can be closed at once.
  if (to.readableEnded && to.writableLength === 0) {
    to.destroy();
    return;
  }
  to.end();
  // A side that has disappeared looks the same as one that only has no more data to send.
  to.setTimeout(halfOpenSilenceMs, resetBoth);
}

function resetBoth(this: JoinedSocket): void {
  reset(this);
  reset(this[other]);
}

/** Resets the other side if this one was destroyed before its end. */
function resetOtherUnlessEnded(this: JoinedSocket): void {
  if (!this.readableEnded) reset(this[other]);
}
