/** Lets synchronous calls of `node:fs` use a Unix socket or the pipe of a child process. */
import type { Socket } from 'node:net';
import { type InternalSocket, requireInternals } from '../internals.ts';

interface PipeHandle {
  readonly fd: number;
  readStop(): number;
  setBlocking(isBlocking: boolean): number;
}

/** Returns -1 if the socket is closed, or could not be opened. */
export function descriptorOf(socket: Socket): number {
  return handleOf(socket)?.fd ?? -1;
}

/** Takes a pipe away from the event loop, and returns its descriptor, whose calls block from now on. */
export function blockingDescriptorOf(socket: Socket): number {
  handleOf(socket)?.readStop();
  handleOf(socket)?.setBlocking(true);
  return descriptorOf(socket);
}

function handleOf(socket: Socket): PipeHandle | null {
  requireInternals('pipe handles');
  return (socket as InternalSocket)._handle as PipeHandle | null;
}
