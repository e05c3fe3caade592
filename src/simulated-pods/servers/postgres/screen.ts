/** Answers the clients that must not reach the server. */
import type { Socket } from 'node:net';
import { noReplication } from './image-options.ts';
import { encode, startCodeOf, startCodes, startParametersOf } from './messages.ts';

const refusal = encode('E', `SFATAL\0VFATAL\0C0A000\0M${noReplication}\0\0`);

/** Returns a function that gets the input of a new connection, and returns what the server may see of it. */
export function screen(socket: Socket): (bytes: Buffer) => Buffer {
  let hasStarted = false;
  return (bytes) => {
    if (hasStarted || startCodeOf(bytes) !== startCodes.session) return bytes;
    hasStarted = true;
    if (/^(?:false|off|no|0)$/.test(startParametersOf(bytes).get('replication') ?? 'no')) return bytes;
    socket.end(refusal);
    return Buffer.alloc(0);
  };
}
