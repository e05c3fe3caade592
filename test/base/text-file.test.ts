/**
 * Text files in the formats of different editors. The result is the same text, or the reason why the file is refused.
 */
import { describe, expect, test } from 'vitest';
import { decodeText } from '../../src/base/text-file.ts';

const text = 'metadata:\n  name: café\n';
const utf16 = (value: string): Buffer => Buffer.from(value, 'utf16le');

describe('encodings of the same text', () => {
  const cases: readonly [name: string, bytes: Uint8Array, want?: string][] = [
    ['UTF-8', Buffer.from(text)],
    ['UTF-8 with a mark', Buffer.from(`\uFEFF${text}`)],
    ['UTF-16 with a mark', utf16(`\uFEFF${text}`)],
    ['UTF-16, big end first, with a mark', utf16(`\uFEFF${text}`).swap16()],
    ['nothing', new Uint8Array(0), ''],
  ];
  test.each(cases)('%s', (_, bytes, want = text) => {
    expect(decodeText(bytes)).toEqual({ type: 'text', text: want });
  });
});

describe('undecodable input', () => {
  const cases: readonly (readonly [name: string, bytes: Uint8Array])[] = [
    ['a code page', Buffer.from(text, 'latin1')],
    ['UTF-16 without a mark', utf16('a: 1')],
    ['UTF-16, big end first, without a mark', utf16('a: 1').swap16()],
    ['UTF-32', Buffer.from([0xff, 0xfe, 0, 0, 0x61, 0, 0, 0])],
    ['UTF-32 without a mark', Buffer.from([0x61, 0, 0, 0, 0x62, 0, 0, 0])],
    ['half a character of UTF-16', utf16('\uFEFFab').subarray(0, 5)],
    ['a program', Buffer.from([0x7f, 0x45, 0x4c, 0x46, 0x02, 0x00, 0xff])],
  ];
  test.each(cases)('%s', (_, bytes) => {
    expect(decodeText(bytes)).toEqual({ type: 'refused', reason: expect.stringContaining('save it as UTF-8') });
  });
});
