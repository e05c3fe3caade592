/** Base64 with padding (RFC 4648, section 4). */
import { toBase64 } from '@exodus/bytes/base64.js';

export function encodeBase64(bytes: Uint8Array): string {
  return toBase64(bytes);
}

/** Returns the number of bytes that a valid base64 text encodes. */
export function base64ByteLength(text: string): number {
  const padding = text.endsWith('==') ? 2 : Number(text.endsWith('='));
  return (text.length / 4) * 3 - padding;
}

/**
 * Decodes base64, with or without padding. Characters outside of the alphabet are ignored. This uses `atob`, because
 * the library refuses line breaks and unused bits that are set, as in `QR==`. Go accepts both in a Secret.
 */
export function decodeBase64(text: string): Uint8Array {
  const digits = text.replace(/[^A-Za-z0-9+/]+/g, '');
  // A single digit at the end is less than a byte.
  const binary = atob(digits.length % 4 === 1 ? digits.slice(0, -1) : digits);
  const bytes = new Uint8Array(binary.length);
  for (let index = 0; index < bytes.length; index += 1) bytes[index] = binary.charCodeAt(index);
  return bytes;
}
