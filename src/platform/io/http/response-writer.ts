/** Writes the bodies of an API server's responses, for HTTP/1.1 and HTTP/2. */
import type { Writable } from 'node:stream';
import type { ListenerEvent } from '../../../kubernetes/ports/listener-port.ts';
import { PieceWriter } from '../sockets/piece-writer.ts';

const writers = new WeakMap<Writable, PieceWriter>();

/** Returns the only writer of a response. */
export function writerOf(response: Writable, exchange: number, emit: (event: ListenerEvent) => void): PieceWriter {
  const known = writers.get(response);
  if (known !== undefined) return known;
  const writer = new PieceWriter(response, () => emit({ type: 'progressed', exchange }));
  writers.set(response, writer);
  response.on('close', () => writer.discard());
  return writer;
}
