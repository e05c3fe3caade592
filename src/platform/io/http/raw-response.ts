/**
 * Writes responses to upgrade requests. Node.js gives their socket away, so the HTTP response must be written by hand.
 */
import type { Socket } from 'node:net';
import type { HttpHeaders } from '../../../kubernetes/ports/listener-port.ts';

export function writeRawHead(socket: Socket, status: number, headers: HttpHeaders): void {
  const lines = Object.entries(headers).flatMap(([name, values]) =>
    [values].flat().map((value) => `${name}: ${value}\r\n`),
  );
  const phrase = status === 101 ? 'Switching Protocols' : 'Refused';
  socket.write(`HTTP/1.1 ${status} ${phrase}\r\n${lines.join('')}\r\n`);
}

/** Writes a complete response. The caller has to close the connection. */
export function writeRawResponse(socket: Socket, status: number, headers: HttpHeaders, body: Uint8Array): void {
  writeRawHead(socket, status, { ...headers, 'content-length': String(body.length), connection: 'close' });
  socket.write(body);
}
