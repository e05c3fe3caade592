/** Datagrams as capsules in a stream that is cut at any place. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { CapsuleReader, datagramCapsule } from '../../../src/node/network/datagram-capsules.ts';

test('a datagram has the bytes of RFC 9297 and RFC 9298', () => {
  expect([...datagramCapsule(Uint8Array.of(7))]).toEqual([0, 2, 0, 7]);
  expect([...datagramCapsule(new Uint8Array(63)).subarray(0, 4)]).toEqual([0, 0x40, 64, 0]);
  expect([...datagramCapsule(new Uint8Array(16_383)).subarray(0, 6)]).toEqual([0, 0x80, 0, 0x40, 0, 0]);
});

test('datagrams are the same after they were sent in pieces', async () => {
  const datagrams = fc.array(fc.uint8Array({ maxLength: 300 }), { maxLength: 5 });
  await fc.assert(
    fc.property(datagrams, fc.integer({ min: 1, max: 100 }), (sent, size) => {
      const stream = Buffer.concat(sent.map(datagramCapsule));
      const reader = new CapsuleReader();
      const read: Uint8Array[] = [];
      for (let at = 0; at < stream.length; at += size)
        read.push(...(reader.read(stream.subarray(at, at + size)) ?? []));
      expect(read.map((each) => [...each])).toEqual(sent.map((each) => [...each]));
    }),
  );
});

test('other capsules are ignored, and an oversized one ends the stream', () => {
  const reader = new CapsuleReader();
  expect(reader.read(Uint8Array.of(5, 2, 0, 0, 0, 2, 1, 9, 0, 2, 0, 7))).toEqual([Uint8Array.of(7)]);
  expect(new CapsuleReader().read(Uint8Array.of(0, 0x80, 1, 0, 0))).toBeNull();
});
