import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { createSha256 } from '../../src/base/sha256.ts';

test('a digest is that of node:crypto, for each length and in pieces of any size', () => {
  for (let length = 0; length < 300; length += 1) {
    const bytes = Uint8Array.from({ length }, (_, index) => (index * 31 + length) & 0xff);
    const hash = createSha256();
    for (let at = 0; at < length; at += 1 + (length % 90)) hash.update(bytes.subarray(at, at + 1 + (length % 90)));
    expect(Buffer.from(hash.digest()).toString('hex')).toBe(createHash('sha256').update(bytes).digest('hex'));
  }
});
