/**
 * Keeps one `PieceWriter` for each API server response. It writes a large body in pieces and emits `progressed` as the
 * client reads them, so that the server can tell a slow client from one that has stopped reading.
 */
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
