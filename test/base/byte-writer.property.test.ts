/**
 * The reader returns what the writer has written. Only the shortest encoding is valid, and damaged input never causes
 * an exception.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ByteReader } from '../../src/base/byte-reader.ts';
import { ByteWriter } from '../../src/base/byte-writer.ts';

test('every safe integer round-trips as a varint', async () => {
  await fc.assert(
    fc.property(fc.oneof(fc.maxSafeNat(), fc.nat(300)), (value) => {
      const writer = new ByteWriter();
      writer.varint(value);
      const reader = new ByteReader(writer.finish());
      expect(reader.varint()).toBe(value);
      expect(reader.isComplete).toBe(true);
    }),
  );
});

test('strings and bytes round-trip, even beyond the first buffer', async () => {
  const text = fc.string({ unit: fc.nat(255).map((unit) => String.fromCharCode(unit)), maxLength: 300 });
  await fc.assert(
    fc.property(text, fc.uint8Array({ maxLength: 600 }), fc.nat(0xffff_ffff), (string, bytes, word) => {
      const writer = new ByteWriter(1);
      writer.binaryString(string);
      writer.bytes(bytes);
      writer.uint32(word);
      const reader = new ByteReader(writer.finish());
      expect([reader.binaryString(), [...reader.ownedBytes()], reader.uint32()]).toEqual([string, [...bytes], word]);
      expect(reader.isComplete).toBe(true);
    }),
  );
});

test('a longer form of a small varint is refused, so that equal values have equal bytes', () => {
  const reader = new ByteReader(new Uint8Array([0x81, 0x00]));
  reader.varint();
  expect(reader.failed).toBe(true);
});

test('a reader of any bytes fails instead of throwing', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 12 }), (bytes) => {
      const reader = new ByteReader(bytes);
      while (!reader.failed && reader.remaining > 0) reader.bytes();
      expect(reader.failed || reader.offset === bytes.length).toBe(true);
    }),
  );
});
