/**
 * Compares fast operations on JSON texts with parsing and printing: inserting the resourceVersion, removing the managed
 * fields, returning only the metadata, and reading one field.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { utf8, utf8Text } from '../../../src/base/bytes.ts';
import {
  fieldPath,
  onlyMetadata,
  stringAt,
  withoutManagedFields,
  withResourceVersion,
} from '../../../src/control-plane/apiserver/objects/cache/splice.ts';

const name = fc.oneof(
  fc.constantFrom('managedFields', 'labels', '"managedFields":[', 'a\\', '\\"', '}', '\u2028'),
  fc.string({ unit: 'binary' }),
);
const tree = fc.letrec((tie) => ({
  value: fc.oneof(
    { depthSize: 'small' },
    fc.oneof(fc.integer(), fc.boolean(), fc.constant(null), name),
    fc.array(tie('value'), { maxLength: 3 }),
    fc.dictionary(name, tie('value'), { maxKeys: 3 }),
  ),
})).value;

/** JavaScript puts names that are numbers before all others, which a splice does not. */
const field = name.filter((each) => !/^\d+$/.test(each));

test('stripping managed fields preserves all other fields and their order', async () => {
  const metadata = fc.dictionary(field, tree, { maxKeys: 5, noNullPrototype: true });
  const property = fc.property(metadata, tree, fc.option(tree), (rest, spec, managed) => {
    const fields = managed === null ? {} : { managedFields: managed };
    const object = { kind: 'Pod', apiVersion: 'v1', metadata: { name: 'web', ...rest, ...fields }, spec };
    const spliced = withResourceVersion(utf8(JSON.stringify(object)), 42);
    const all = Object.entries({ resourceVersion: '42', ...object.metadata });
    const kept = Object.fromEntries(all.filter(([key]) => key !== 'managedFields'));
    const wanted = JSON.stringify({ ...object, metadata: kept });
    expect(utf8Text(withoutManagedFields(spliced))).toBe(wanted);
    const partial = { kind: 'PartialObjectMetadata', apiVersion: 'meta.k8s.io/v1', metadata: Object.fromEntries(all) };
    expect(utf8Text(onlyMetadata(spliced))).toBe(JSON.stringify(partial));
  });
  await fc.assert(property, { numRuns: 2_000 });
});

test('an object without managed fields is not copied', () => {
  const bytes = withResourceVersion(utf8('{"kind":"Pod","apiVersion":"v1","metadata":{"name":"web"}}'), 1);
  expect(withoutManagedFields(bytes)).toBe(bytes);
});

test('a string is found at its path, and nowhere else', async () => {
  const key = fc.oneof(fc.constantFrom('spec', 'nodeName', 'x"spec', 'nodeNames'), name);
  const level = (value: fc.Arbitrary<unknown>) => fc.dictionary(key, fc.oneof(value, tree), { maxKeys: 4 });
  let found = 0;
  const property = fc.property(level(level(fc.oneof(name, level(name)))), (object) => {
    const value = (object['spec'] as { nodeName?: unknown } | null | undefined)?.nodeName;
    const wanted = typeof value === 'string' ? value : '';
    if (wanted !== '') found += 1;
    expect(stringAt(utf8(JSON.stringify(object)), fieldPath('spec.nodeName'))).toBe(wanted);
  });
  await fc.assert(property, { numRuns: 3_000 });
  expect(found).toBeGreaterThan(10);
});
