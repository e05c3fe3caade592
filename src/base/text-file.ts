/**
 * Decodes text files as editors save them: UTF-8 or UTF-16, with or without a byte order mark, and with all types of
 * line ends. Files in other encodings are refused, because characters would be lost without a warning.
 */

export type DecodedText =
  | { readonly type: 'text'; readonly text: string }
  /** `reason` continues a sentence that begins with the name of the file: `is UTF-32; …`. */
  | { readonly type: 'refused'; readonly reason: string };

/** Longer marks come first, because the one of UTF-32 begins with the one of UTF-16. */
const marks = [
  { bytes: [0xff, 0xfe, 0x00, 0x00], encoding: 'UTF-32' },
  { bytes: [0x00, 0x00, 0xfe, 0xff], encoding: 'UTF-32' },
  { bytes: [0xef, 0xbb, 0xbf], encoding: 'UTF-8' },
  { bytes: [0xff, 0xfe], encoding: 'UTF-16LE' },
  { bytes: [0xfe, 0xff], encoding: 'UTF-16BE' },
] as const;

/** How many characters of a line are shown in a message. */
const shownMax = 60;

type Encoding = (typeof marks)[number]['encoding'];

/** Returns the text without byte order marks. Lines end with `\n` or `\r\n`. */
export function decodeText(bytes: Uint8Array): DecodedText {
  const encoding = encodingOf(bytes);
  if (encoding === 'UTF-32') return refused('is UTF-32; save it as UTF-8');
  try {
    return { type: 'text', text: plainText(new TextDecoder(encoding, { fatal: true }).decode(bytes)) };
  } catch {
    return refused(encoding === 'UTF-8' ? foreignBytes(bytes) : `is cut off or damaged: it begins as ${encoding}`);
  }
}

/**
 * Removes characters that editors add: byte order marks at the beginning of each joined file, the DOS end-of-file
 * character, and old Mac line ends.
 */
export function plainText(text: string): string {
  const whole = text.endsWith('\u001A') ? text.slice(0, -1) : text;
  const unmarked = whole.replaceAll(/^\uFEFF/gm, '');
  return unmarked.includes('\n') ? unmarked : unmarked.replaceAll('\r', '\n');
}

/** Returns the encoding. Without a byte order mark, the zeros around the first ASCII letter reveal it. */
function encodingOf(bytes: Uint8Array): Encoding {
  const marked = marks.find((mark) => mark.bytes.every((byte, index) => bytes[index] === byte));
  if (marked !== undefined) return marked.encoding;
  const zeros = [...bytes.subarray(0, 4)].map((byte) => (byte === 0 ? '0' : 'x')).join('');
  if (zeros === 'x000' || zeros === '000x') return 'UTF-32';
  if (zeros.startsWith('x0')) return 'UTF-16LE';
  return zeros.startsWith('0x') ? 'UTF-16BE' : 'UTF-8';
}

/** Describes the first line that is not valid UTF-8. */
function foreignBytes(bytes: Uint8Array): string {
  if (bytes.includes(0)) return 'is not a text file';
  const lines = new TextDecoder().decode(bytes).split('\n');
  const at = lines.findIndex((line) => line.includes('\uFFFD'));
  const shown = JSON.stringify(lines[at]?.trim().slice(0, shownMax));
  return `is not UTF-8 but Windows-1252 or another code page: line ${at + 1} would be read as ${shown}; save it as UTF-8`;
}

function refused(reason: string): DecodedText {
  return { type: 'refused', reason };
}
