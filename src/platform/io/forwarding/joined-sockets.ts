/**
 * Pipes two TCP sockets into each other, for the proxies and relays that forward connections. Data, back-pressure, FIN
 * and reset are passed on in both directions, and injected network faults can delay them. All connections share the
 * same listener functions and find their peer on the socket, because allocating closures dominates the cost of a short
 * one.
 */
import type { Socket } from 'node:net';
import { isHealthy, type Link, type PacketFault } from '../../../kubernetes/ports/pod-faults.ts';
import { reset } from '../../nodejs/sockets/resets.ts';
import { FaultyDirection } from './faulty-direction.ts';
import { halfOpenSilenceMs } from './limits.ts';

/** Both sockets must allow half-open connections, because a client can end its side and still wait for the response. */
export function joinSockets(left: Socket, right: Socket): void {
  join(left as JoinedSocket, right as JoinedSocket);
  join(right as JoinedSocket, left as JoinedSocket);
  left.resume();
  right.resume();
}

/** Replaces the faults of a joined connection. `link.out` is the direction from `client` to the other socket. */
export function disturbSockets(client: Socket, link: Link): void {
  const socket = client as JoinedSocket;
  if (socket[direction] === undefined && isHealthy(link)) return;
  disturb(socket, link.out);
  disturb(socket[other], link.back);
}

/**
 * Closes a socket as if its machine had died during a network partition. Data held back by the partition is lost, and
 * the peer learns nothing until it sends something, which is answered with a reset.
 */
export function abandonSocket(gone: Socket): void {
  const socket = gone as JoinedSocket;
  socket.off('data', passOn).off('end', passEndOn).off('close', resetOtherUnlessEnded).destroy();
  socket[direction]?.clear();
  socket[other][direction]?.refuseWith(() => afterData(socket, reset));
  resumeIfRoom(socket[other]);
}

const other = Symbol('the other socket');
const direction = Symbol('the way to the other socket');

interface JoinedSocket extends Socket {
  [other]: JoinedSocket;
  /** Absent until the connection has its first fault. */
  [direction]?: FaultyDirection;
}

function join(socket: JoinedSocket, to: JoinedSocket): void {
  socket[other] = to;
  socket.on('data', passOn);
  socket.on('drain', resumeOther);
  socket.on('end', passEndOn);
  socket.on('error', resetBoth);
  socket.on('close', resetOtherUnlessEnded);
}

function disturb(socket: JoinedSocket, fault: PacketFault): void {
  socket[direction] ??= new FaultyDirection(fault, () => resumeIfRoom(socket));
  socket[direction].set(fault);
}

function passOn(this: JoinedSocket, bytes: Buffer): void {
  const to = this[other];
  const way = this[direction];
  if (way === undefined) to.write(bytes);
  else way.send(bytes.length, () => to.write(bytes));
  if (!hasRoom(this)) this.pause();
}

function hasRoom(from: JoinedSocket): boolean {
  return !from[other].writableNeedDrain && from[direction]?.isFull !== true;
}

function resumeIfRoom(from: JoinedSocket): void {
  if (hasRoom(from)) from.resume();
}

function resumeOther(this: JoinedSocket): void {
  resumeIfRoom(this[other]);
}

/** Does something to the other socket once all earlier data of `from` has been passed on. */
function afterData(from: JoinedSocket, act: (to: JoinedSocket) => void): void {
  const way = from[direction];
  if (way === undefined) act(from[other]);
  else way.send(0, () => act(from[other]));
}

function passEndOn(this: JoinedSocket): void {
  afterData(this, end);
}

function end(to: JoinedSocket): void {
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
  afterData(this, reset);
}

/** Resets the other side if this one was destroyed before its end. */
function resetOtherUnlessEnded(this: JoinedSocket): void {
  if (!this.readableEnded) afterData(this, reset);
}
