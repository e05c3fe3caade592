/** Base64 with padding (RFC 4648, section 4), because JavaScript itself cannot encode it without a platform API. */
import { utf8Text } from './bytes.ts';

const paddingCode = '='.charCodeAt(0);
const alphabet = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';

export function encodeBase64(bytes: Uint8Array): string {
  const digits = new Uint8Array(4 * Math.ceil(bytes.length / 3)).fill(paddingCode);
  for (let index = 0, at = 0; index < bytes.length; index += 3, at += 4) {
    const count = Math.min(3, bytes.length - index);
    const group = ((bytes[index] ?? 0) << 16) | ((bytes[index + 1] ?? 0) << 8) | (bytes[index + 2] ?? 0);
    for (let digit = 0; digit <= count; digit += 1) {
      digits[at + digit] = alphabet.charCodeAt((group >>> (18 - 6 * digit)) & 63);
    }
  }
  return utf8Text(digits);
}

/** Returns the number of bytes that a valid base64 text encodes. */
export function base64ByteLength(text: string): number {
  const padding = text.endsWith('==') ? 2 : Number(text.endsWith('='));
  return (text.length / 4) * 3 - padding;
}

/** Decodes base64, with or without padding. Characters outside of the alphabet are ignored. */
export function decodeBase64(text: string): Uint8Array {
  const bytes: number[] = [];
  let held = 0;
  let bits = 0;
  for (const character of text) {
    const value = alphabet.indexOf(character);
    if (value < 0) continue;
    held = (held << 6) | value;
    bits += 6;
    if (bits < 8) continue;
    bits -= 8;
    bytes.push((held >> bits) & 255);
    held &= (1 << bits) - 1;
  }
  return new Uint8Array(bytes);
}
