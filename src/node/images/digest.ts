/**
 * Digests, which identify content by its hash. Only SHA-256 is supported, because all registries use it.
 * Models opencontainers/image-spec descriptor.md.
 */

const sha256 = /^sha256:([0-9a-f]{64})$/;

/** Returns whether this is a digest that can be verified. */
export function isDigest(text: string): boolean {
  return sha256.test(text);
}

/** Returns the hexadecimal part. Throws for a string that `isDigest` refuses. */
export function hexOf(digest: string): string {
  const hex = sha256.exec(digest)?.[1];
  if (hex === undefined) throw new Error(`not a digest: ${digest}`);
  return hex;
}
