/** The changed fields that the API server remembers for `why`. */
import { expect, test } from 'vitest';
import { fieldChanges } from '../../../src/control-plane/apiserver/objects/changes/field-changes.ts';
import type { AnyObject } from '../../../src/kubernetes/api/object-meta.ts';

function changedPaths(old: readonly unknown[], next: readonly unknown[]): readonly string[] {
  const withList = (list: readonly unknown[]): AnyObject => ({ metadata: {}, spec: { list } }) as AnyObject;
  return fieldChanges(withList(old), withList(next)).map(({ path }) => path);
}

test.each([[null], [5], [[]], [{}], [{ name: { toString: 1 } }]])(
  'a list with the item %j changes as a whole',
  (item) => {
    expect(changedPaths([{ name: 'a' }, item], [{ name: 'b' }])).toEqual(['spec.list']);
    expect(changedPaths([{ name: 'b' }], [{ name: 'a' }, item])).toEqual(['spec.list']);
  },
);

test('each named item is read a few times, however long its list is', () => {
  let reads = 0;
  const items = Array.from({ length: 1_000 }, (_, index) => ({
    get name(): string {
      reads += 1;
      return `item-${index}`;
    },
  }));
  expect(changedPaths(items, [...items.slice(1), { name: 'last', size: 1 }])).toEqual([
    'spec.list[last].size',
    'spec.list[item-0]',
  ]);
  expect(reads).toBeLessThan(20 * items.length);
});
