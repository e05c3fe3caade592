/** Reads an uncompressed tar archive piece by piece, for the layers of images and for archives of images. */
import { type EntryData, Parser } from 'tar';

export type TarPiece =
  | { readonly type: 'entry'; readonly entry: EntryData }
  /** The next bytes of the last entry. */
  | { readonly type: 'body'; readonly data: Uint8Array }
  | { readonly type: 'entryEnd' };

/** `warn` gets each damage that the parser would skip. The parser throws if it cannot go on. */
export async function* tarPieces(
  parts: AsyncIterable<Uint8Array>,
  warn: (code: string, message: string) => void,
): AsyncGenerator<TarPiece, void> {
  const parser = new Parser({
    onwarn: (code, message) => {
      if (code !== 'TAR_ENTRY_INFO' && code !== 'TAR_ENTRY_UNSUPPORTED') warn(code, String(message));
    },
  });
  function* parsed(): Generator<TarPiece> {
    for (let event = parser.next(); event !== undefined; event = parser.next()) {
      if (event.type !== 'end' && !(event.type === 'entry' && event.entry.ignore)) yield event;
    }
  }
  for await (const part of parts) {
    parser.push(part);
    yield* parsed();
  }
  parser.end();
  yield* parsed();
}
