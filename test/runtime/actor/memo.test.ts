/** The data that a thread keeps for its actors. */
import { expect, test } from 'vitest';
import { InvariantError } from '../../../src/base/assert.ts';
import { Memo } from '../../../src/runtime/actor/memo.ts';

test('equal keys have one result as long as it is held, however many others follow', () => {
  const memo = new Memo();
  const make = (key: string): object => Object.freeze({ key });
  const first = memo.get('first', make);
  for (let index = 0; index < 5_000; index += 1) expect(memo.get(`${index}`, make)).not.toBe(first);
  expect(memo.get('first', make)).toBe(first);
});

test('views of the same bytes have one result', () => {
  const memo = new Memo();
  let made = 0;
  const make = (bytes: Uint8Array): object => {
    made += 1;
    return Object.freeze([...bytes]);
  };
  const batch = new Uint8Array([1, 2, 3]);
  const first = memo.ofBytes(batch.subarray(1), make);
  expect(first).toEqual([2, 3]);
  expect(memo.ofBytes(batch.subarray(1), make)).toBe(first);
  expect(made).toBe(1);
  expect(memo.ofBytes(batch.subarray(1, 2), make)).toEqual([2]);
  expect(memo.ofBytes(batch.slice(1), make)).toEqual([2, 3]);
  expect(made).toBe(3);
});

test('mutable values are not shared', () => {
  expect(() => new Memo().get('a', () => ({}))).toThrow(InvariantError);
});
