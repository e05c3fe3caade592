/** The parts of a slab do not overlap. */
import { expect, test } from 'vitest';
import { ByteSlab } from '../../src/base/byte-slab.ts';

test('writing to one slice does not change another', () => {
  const slab = new ByteSlab();
  const lengths = [1, 7, 8, 9, 0, 5_000, 30_000, 15_000, 15_000, 15_000, 70_000, 3];
  const parts = lengths.map((length, index) => slab.take(length).fill(index + 1));
  expect(parts.map(({ length }) => length)).toEqual(lengths);
  for (const [index, part] of parts.entries()) expect(part.every((byte) => byte === index + 1)).toBe(true);
});
