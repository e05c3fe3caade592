/** Base64 with padding (RFC 4648, section 4). */

export function encodeBase64(bytes: Uint8Array): string {
  return bytes.toBase64();
}

/** Returns the number of bytes that a valid base64 text encodes. */
export function base64ByteLength(text: string): number {
  const padding = text.endsWith('==') ? 2 : Number(text.endsWith('='));
  return (text.length / 4) * 3 - padding;
}

/**
 * Decodes base64, with or without padding. Characters outside of the alphabet are ignored. Like Go, it
 * accepts line breaks and unused bits that are set, as in `QR==`, because a Secret can have both.
 */
export function decodeBase64(text: string): Uint8Array {
  const digits = text.replace(/[^A-Za-z0-9+/]+/g, '');
  // A single digit at the end is less than a byte.
  return Uint8Array.fromBase64(digits.length % 4 === 1 ? digits.slice(0, -1) : digits);
}
