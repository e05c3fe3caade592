/**
 * The auth tokens that the etcd-compatible API issues in reply to `Authenticate`. A token is
 * `USER.EXPIRY_MS.PASSWORD_REVISION.SIGNATURE`, with the user and the HMAC-SHA256 signature (RFC 2104) in base64url.
 * All masters share the signing secret, so each can verify any token. Changing a password invalidates the user's
 * tokens.
 */
import { decodeBase64Url, encodeBase64Url } from '../../../base/base64-url.ts';
import { utf8 } from '../../../base/bytes.ts';
import { equalSecrets, sha256 } from '../../../base/sha256.ts';
import { type AuthStore, userOf } from './auth-store.ts';

/** The lifetime of etcd's tokens. Clients then send their password again. */
const lifetimeMs = 5 * 60 * 1_000;
const blockBytes = 64;

export function tokenOf(book: AuthStore, name: string, nowMs: number, secret: string): string {
  const revision = userOf(book, name)?.passwordRevision ?? 0;
  // Dots separate the claims, so the time has no fraction.
  const claims = [encodeBase64Url(utf8(name)), Math.floor(nowMs) + lifetimeMs, revision].join('.');
  return `${claims}.${encodeBase64Url(signature(claims, secret))}`;
}

/** Returns the user of the token; null if the token is not valid. */
export function userOfToken(book: AuthStore, token: string, nowMs: number, secret: string): string | null {
  const end = token.lastIndexOf('.');
  const claims = token.slice(0, Math.max(0, end));
  const [encodedName = '', expiresMs, revision] = claims.split('.');
  const isSigned = equalSecrets(token.slice(end + 1), encodeBase64Url(signature(claims, secret)));
  const name = decodeBase64Url(encodedName);
  if (!isSigned || name === undefined || nowMs >= Number(expiresMs)) return null;
  return userOf(book, name)?.passwordRevision === Number(revision) ? name : null;
}

function signature(text: string, secret: string): Uint8Array {
  const key = new Uint8Array(blockBytes);
  key.set(sha256(utf8(secret)));
  const inner = sha256(
    key.map((byte) => byte ^ 0x36),
    utf8(text),
  );
  return sha256(
    key.map((byte) => byte ^ 0x5c),
    inner,
  );
}
