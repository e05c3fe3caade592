/** Base64url (RFC 4648, section 5) without padding. Continue tokens and JSON Web Tokens use it. */

import { encodeBase64 } from './base64.ts';
import { utf8TextStrict } from './bytes.ts';
import { trimRight } from './trim-right.ts';

const alphabet = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_';

export function encodeBase64Url(bytes: Uint8Array): string {
  return encodeBase64(bytes).replaceAll('+', '-').replaceAll('/', '_').replace(/=+$/, '');
}

/** Decodes `text`. Returns undefined if it is invalid. Padding is optional. */
export function decodeBase64UrlBytes(text: string): Uint8Array | undefined {
  const digits = trimRight(text, '=');
  if (digits.length % 4 === 1) return undefined;
  const bytes = new Uint8Array((digits.length * 3) >> 2);
  let buffer = 0;
  let bits = 0;
  let length = 0;
  for (const digit of digits) {
    const value = alphabet.indexOf(digit);
    if (value === -1) return undefined;
    buffer = ((buffer << 6) | value) & 0xffff;
    bits += 6;
    if (bits < 8) continue;
    bits -= 8;
    bytes[length] = (buffer >> bits) & 255;
    length += 1;
  }
  return bytes;
}

/** Decodes `text` to a UTF-8 string. Returns undefined if it is invalid. */
export function decodeBase64Url(text: string): string | undefined {
  const bytes = decodeBase64UrlBytes(text);
  if (bytes === undefined) return undefined;
  try {
    return utf8TextStrict(bytes);
  } catch {
    return undefined;
  }
}
