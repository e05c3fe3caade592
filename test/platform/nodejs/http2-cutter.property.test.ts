/**
 * The pieces contain exactly the received bytes, and no piece has headers before data, for any arrival of the bytes.
 */
import { expect, test } from 'vitest';
import { concatBytes, equalBytes } from '../../../src/base/bytes.ts';
import { Random } from '../../../src/base/random.ts';
import { Http2Cutter } from '../../../src/platform/nodejs/sockets/http2-cutter.ts';

const [data, headers, settings, continuation] = [0, 1, 4, 9];
const preface = new TextEncoder().encode('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');

/** A frame whose payload is of its type's number, so that a byte tells where it is from. */
function frame(type: number, length: number): Uint8Array {
  const head = [length >> 16, (length >> 8) & 0xff, length & 0xff, type, 0, 0, 0, 0, 1];
  return Uint8Array.from([...head, ...new Array(length).fill(100 + type)]);
}

function piecesOf(chunks: readonly Uint8Array[]): Uint8Array[] {
  const cutter = new Http2Cutter();
  const pieces: Uint8Array[] = [];
  for (const chunk of chunks) cutter.cut(chunk, (piece) => pieces.push(piece));
  return pieces;
}

test.each(Array.from({ length: 40 }, (_, seed) => seed))('seed %i', (seed) => {
  const random = new Random(seed);
  const frames = Array.from({ length: 30 }, () =>
    frame(random.pick([data, headers, settings, continuation]), random.pick([0, 1, 8, 300, 17_000])),
  );
  const all = concatBytes([preface, ...frames]);
  const chunks: Uint8Array[] = [];
  for (let at = 0; at < all.length;) {
    const length = random.pick([1, 5, 9, 400, 100_000]);
    chunks.push(all.subarray(at, at + length));
    at += length;
  }
  const pieces = piecesOf(chunks);
  expect(equalBytes(concatBytes(pieces), all)).toBe(true);
  expect(pieces.filter((piece) => piece.length === 0)).toEqual([]);
  for (const piece of pieces) {
    for (const type of [headers, continuation]) {
      const opened = piece.indexOf(100 + type);
      if (opened >= 0) expect(piece.indexOf(100 + data, opened)).toBe(-1);
    }
  }
});

test('a chunk with a single request is split at most once', () => {
  const asked = concatBytes([preface, frame(settings, 6), frame(headers, 50)]);
  expect(piecesOf([asked, frame(headers, 50)])).toHaveLength(2);
  expect(piecesOf([asked, concatBytes([frame(headers, 50), frame(data, 10), frame(data, 0)])])).toHaveLength(3);
});
