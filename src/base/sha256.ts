/**
 * SHA-256 for the pure modules, which cannot import node:crypto because they also run in simulation and in browsers.
 */
import { sha256 as algorithm } from '@noble/hashes/sha2.js';
import { equalBytes, utf8 } from './bytes.ts';

export interface Sha256 {
  update(bytes: Uint8Array): void;
  /** Returns the 32 bytes of the digest. Nothing may be added afterwards. */
  digest(): Uint8Array;
}

/** Begins the hash of bytes that come in pieces. */
export function createSha256(): Sha256 {
  return algorithm.create();
}

/** Returns the hash of the parts together. */
export function sha256(...parts: readonly Uint8Array[]): Uint8Array {
  const hash = createSha256();
  for (const part of parts) hash.update(part);
  return hash.digest();
}

/** Compares the hashes of two strings, so that the duration does not tell how much of a secret was right. */
export function equalSecrets(left: string, right: string): boolean {
  return equalBytes(sha256(utf8(left)), sha256(utf8(right)));
}
