/**
 * CRC-32C agrees with its published check values and with its definition, bit by bit. The trace hash depends on the
 * bytes, not on their position in memory.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { utf8 } from '../../src/base/bytes.ts';
import { crc32c, RunningHash } from '../../src/base/hash.ts';

/** The remainder as the definition has it, one bit at a time. */
function slowCrc32c(bytes: Uint8Array): number {
  let crc = 0xffffffff;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit += 1) crc = crc & 1 ? (crc >>> 1) ^ 0x82f63b78 : crc >>> 1;
  }
  return ~crc >>> 0;
}

test('matches the check value and the examples of RFC 3720', () => {
  expect(crc32c(utf8('123456789'))).toBe(0xe3069283);
  expect(crc32c(new Uint8Array(32))).toBe(0x8a9136aa);
  expect(crc32c(new Uint8Array(32).fill(0xff))).toBe(0x62a8ab43);
});

test('matches the definition, computed at once or incrementally', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 70 }), fc.nat(70), (bytes, cut) => {
      const expected = slowCrc32c(bytes);
      expect(crc32c(bytes)).toBe(expected);
      expect(crc32c(bytes.subarray(cut), crc32c(bytes.subarray(0, cut)))).toBe(expected);
    }),
  );
});

test('the trace hash does not depend on byte alignment', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 70 }), fc.integer({ min: 1, max: 9 }), (bytes, start) => {
      const moved = new Uint8Array(start + bytes.length).subarray(start);
      moved.set(bytes);
      expect(digestOf(moved)).toBe(digestOf(bytes));
    }),
  );
});

function digestOf(bytes: Uint8Array): string {
  const hash = new RunningHash();
  hash.addBytes(bytes);
  return hash.digest();
}
