/** Base64url (RFC 4648, section 5) without padding. Continue tokens and JSON Web Tokens use it. */

import { utf8TextStrict } from './bytes.ts';
import { trimRight } from './trim-right.ts';

export function encodeBase64Url(bytes: Uint8Array): string {
  return bytes.toBase64({ alphabet: 'base64url', omitPadding: true });
}

/** Decodes `text`. Returns undefined if it is invalid. Padding is optional. */
export function decodeBase64UrlBytes(text: string): Uint8Array | undefined {
  const digits = trimRight(text, '=');
  if (digits.length % 4 === 1 || /[^\w-]/.test(digits)) return undefined;
  return Uint8Array.fromBase64(digits, { alphabet: 'base64url' });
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
