import { expect, test } from 'vitest';
import { RunningHash } from '../../src/base/hash.ts';

function digestOf(data: unknown): string {
  const hash = new RunningHash();
  hash.addData(data);
  return hash.digest();
}

test('data that differ in a value or in their nesting have different digests, and copies have the same', () => {
  const bytes = [Uint8Array.of(1), Uint8Array.of(2)];
  const all = [
    0,
    1,
    0.5,
    '1',
    'a',
    true,
    'true',
    null,
    [],
    [[1], 2],
    [[1, 2]],
    [2, 1],
    { a: 'x' },
    { a: 'y' },
    ...bytes,
  ];
  expect(new Set(all.map(digestOf)).size).toBe(all.length);
  expect(structuredClone(all).map(digestOf)).toEqual(all.map(digestOf));
});
