/**
 * Decodes the text files of users as the Encoding Standard does: UTF-8, or UTF-16 with a byte order mark. Other bytes
 * are refused, because characters would be lost without a warning.
 */
// This entry point leaves out the tables of multi-byte encodings, which have 170 KB.
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';

export type DecodedText =
  | { readonly type: 'text'; readonly text: string }
  /** `reason` continues a sentence that begins with the name of the file. */
  | { readonly type: 'refused'; readonly reason: string };

const refused: DecodedText = {
  type: 'refused',
  reason: 'is not UTF-8 text, nor UTF-16 text with a byte order mark; save it as UTF-8',
};

/** Returns the text without its byte order mark. */
export function decodeText(bytes: Uint8Array): DecodedText {
  try {
    const text = new TextDecoder(getBOMEncoding(bytes) ?? 'utf-8', { fatal: true }).decode(bytes);
    // UTF-32 and unmarked UTF-16 can decode without an error, but to U+0000, which no text has.
    return text.includes('\0') ? refused : { type: 'text', text };
  } catch {
    return refused;
  }
}
