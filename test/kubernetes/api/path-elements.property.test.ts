/** Items with plain names are written and ordered without JSON. The result must be the same as with it. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { compareElements, itemElement } from '../../../src/kubernetes/api/managed-fields/path-element.ts';
import type { ListShape } from '../../../src/kubernetes/api/managed-fields/type-shape.ts';

const shape = { merge: 'map', keys: [{ name: 'name' }] } as unknown as ListShape;
const names = fc.string({ unit: fc.constantFrom('a', 'B', '-', '/', ' ', '!', '"', '\\', '\n', 'ü'), maxLength: 3 });

test('items have the JSON of their key as element, and are in the order of their names', async () => {
  const property = fc.property(names, names, (left, right) => {
    const [one, other] = [itemElement(shape, { name: left }), itemElement(shape, { name: right })];
    expect(one).toBe(`k:${JSON.stringify({ name: left })}`);
    expect(Math.sign(compareElements(one, other))).toBe(left < right ? -1 : Number(left > right));
  });
  await fc.assert(property, { seed: 1, numRuns: 2_000 });
});
