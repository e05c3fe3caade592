/** Packed values come back as they were, and similar ones are small. */
import { expect, test } from 'vitest';
import { utf8 } from '../../src/base/bytes.ts';
import { DeltaEncoder, unpack } from '../../src/base/delta-encoding.ts';
import { Random } from '../../src/base/random.ts';

test.each([1, 3, 255])('edited values with bytes up to %i round-trip, also after their source has changed', (most) => {
  const random = new Random(most);
  const bytesOf = (length) => Array.from({ length }, () => random.integer(0, most));
  const encoder = new DeltaEncoder(0);
  const kept = [0, 191, 192, 700, 4_000, 16_370, 16_384].flatMap((length) => {
    const original = bytesOf(length);
    return Array.from({ length: 30 }, (_, edits) => {
      const value = [...original];
      for (let edit = 0; edit < edits; edit += 1) {
        const at = random.pick([0, length - 3, random.integer(0, length)]);
        value.splice(at, random.integer(0, 6), ...bytesOf(random.integer(0, 6)));
      }
      const source = Uint8Array.from(value);
      const packed = encoder.pack('group', source);
      source.fill(7);
      return { packed, value: Uint8Array.from(value) };
    });
  });
  for (const { packed, value } of kept) expect(unpack(packed)).toEqual(value);
  expect(kept.filter(({ packed }) => !ArrayBuffer.isView(packed)).length).toBeGreaterThan(30);
});

test('a value that differs in a name takes a few bytes, although all later bytes have moved', () => {
  const rest = new Random(1).text(2_000, 'abcdefghijklmnopqrstuvwxyz');
  const encoder = new DeltaEncoder(0);
  encoder.pack('pods', utf8(`web-9 ${rest}`));
  expect(encoder.pack('pods', utf8(`web-10 ${rest}`)).instructions.length).toBeLessThan(20);
});
