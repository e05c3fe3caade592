/** A copy of a list follows its changes, and a change has only the items that differ. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { changeBetween, withChange } from '../../src/base/list-change.ts';
import { numbersBelow } from '../support/work-growth.ts';

test('the change between two lists turns the first into the second', async () => {
  const list = fc.array(fc.nat(2), { maxLength: 6 });
  await fc.assert(
    fc.property(list, list, (former, next) => {
      expect(withChange(former, changeBetween(former, next))).toEqual(next);
    }),
  );
});

test('the change for one item has no others', () => {
  const long = numbersBelow(1_000);
  expect(changeBetween(long, [...long, -1]).added).toEqual([-1]);
  expect(changeBetween(long, long.toSpliced(500, 1))).toEqual({ start: 500, removed: 1, added: [] });
});
