/**
 * Inspects the first message of each connection to a pod's PostgreSQL server, and refuses replication clients, which
 * are not supported, before they reach the server.
 */
import type { Socket } from 'node:net';
import { noReplication } from './image-options.ts';
import { encode, startCodeOf, startCodes, startParametersOf } from './messages.ts';

const refusal = encode('E', `SFATAL\0VFATAL\0C0A000\0M${noReplication}\0\0`);
/** As in the server. */
const startBytesMax = 10_004;
const nothing = Buffer.alloc(0);

/** Returns a function that gets the input of a new connection, and returns what the server may see of it. */
export function screen(socket: Pick<Socket, 'end'>): (bytes: Buffer) => Buffer {
  let state: 'starting' | 'passed' | 'refused' = 'starting';
  /** The beginning of a message that is not complete. */
  let held = nothing;
  return (bytes) => {
    if (state !== 'starting') return state === 'passed' ? bytes : nothing;
    const all = Buffer.concat([held, bytes]);
    held = nothing;
    for (let rest = all; ; rest = rest.subarray(rest.readUInt32BE(0))) {
      const length = rest.length < 4 ? 4 : rest.readUInt32BE(0);
      if (length > rest.length && length <= startBytesMax) {
        held = rest;
        return all.subarray(0, all.length - rest.length);
      }
      const code = startCodeOf(rest);
      if (code === startCodes.tls || code === startCodes.gss) continue;
      const replication = code === startCodes.session ? startParametersOf(rest).get('replication') : undefined;
      // The server takes any prefix of false, no and off, and rejects other words by itself.
      state = /^(?:[fn0]|of)/i.test(replication ?? 'no') ? 'passed' : 'refused';
      if (state === 'passed') return all;
      socket.end(refusal);
      return nothing;
    }
  };
}
