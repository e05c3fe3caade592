/** Objects inside of custom resources: the conversion of their metadata, and its errors. */
import { describe, expect, test } from 'vitest';
import { formatFieldError } from '../../../src/kubernetes/api/field-error.ts';
import { cloneJson, type Json, type JsonObject } from '../../../src/kubernetes/api/json/json.ts';
import { builtInSchemas } from '../../../src/kubernetes/kinds/decoding/schema.ts';
import { coerceEmbedded, validateEmbedded } from '../../../src/kubernetes/kinds/structural/embedded.ts';
import { structuralSchema } from '../../../src/kubernetes/kinds/structural/schema.ts';

const embedded: JsonObject = {
  type: 'object',
  'x-kubernetes-embedded-resource': true,
  'x-kubernetes-preserve-unknown-fields': true,
};
const schema = structuralSchema({
  type: 'object',
  properties: {
    one: embedded,
    list: { type: 'array', items: embedded },
    map: { type: 'object', additionalProperties: embedded },
    free: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
  },
});
const pod = { apiVersion: 'v1', kind: 'Pod' };

const problems: readonly { readonly name: string; readonly input: Json; readonly want: readonly string[] }[] = [
  { name: 'an object without metadata', input: { one: pod }, want: [] },
  { name: 'a template without a name', input: { one: { ...pod, metadata: { labels: { a: 'b' } } } }, want: [] },
  { name: 'one that is no embedded object', input: { free: { metadata: { name: 'a/b' } } }, want: [] },
  {
    name: 'one that does not say what it is',
    input: { one: {}, list: [{ kind: '', apiVersion: '' }] },
    want: [
      'one.apiVersion: Required value',
      'one.kind: Required value',
      'list[0].apiVersion: Invalid value: "": must not be empty',
      'list[0].kind: Invalid value: "": must not be empty',
    ],
  },
  {
    name: 'a version of three parts',
    input: { one: { kind: 'Pod', apiVersion: 'a/b/c' } },
    want: ['one.apiVersion: Invalid value: "a/b/c": unexpected GroupVersion string: a/b/c'],
  },
  {
    name: 'a name that is no part of a path',
    input: { map: { k: { ...pod, metadata: { name: 'a/b' } } } },
    want: [`map[k].metadata.name: Invalid value: "a/b": may not contain '/'`],
  },
  {
    name: 'two controllers, as of any object',
    input: {
      one: {
        ...pod,
        metadata: { ownerReferences: ['a', 'b'].map((name) => ({ ...pod, name, uid: name, controller: true })) },
      },
    },
    want: [expect.stringContaining('Only one reference can have Controller set to true.') as unknown as string],
  },
];

describe('validation', () => {
  test.each(problems)('$name', ({ input, want }) => {
    expect(validateEmbedded(input, schema, '').map(formatFieldError)).toEqual(want);
  });

  test('the kind must be a valid name', () => {
    const [found] = validateEmbedded({ one: { apiVersion: 'v1', kind: 'My Pod' } }, schema, '').map(formatFieldError);
    expect(found).toContain(
      'one.kind: Invalid value: "My Pod": may have mixed case, but should otherwise match: a DNS-1035',
    );
  });
});

describe('coercion', () => {
  const coerced = (input: JsonObject, dropsMalformed: boolean) => {
    const value = cloneJson(input);
    const { unknown, problem, isChanged } = coerceEmbedded(value, schema, '', {
      schemas: builtInSchemas,
      dropsMalformed,
    });
    return { value, unknown, isChanged, problem: problem === undefined ? undefined : formatFieldError(problem) };
  };

  test('unknown metadata fields are pruned and reported, and other fields are left to the schema', () => {
    const input = { one: { ...pod, metadata: { name: 'a', creationTimestamp: null, colour: 'red' }, colour: 'red' } };
    expect(coerced(input, false)).toEqual({
      value: { one: { ...pod, metadata: { name: 'a' }, colour: 'red' } },
      unknown: ['unknown field "one.metadata.colour"'],
      isChanged: true,
      problem: undefined,
    });
  });

  test('metadata of a wrong type is refused', () => {
    const { problem } = coerced({ list: [pod, { ...pod, metadata: { labels: { a: 1 } } }] }, false);
    expect(problem).toContain(
      'list[1].metadata: Invalid value: {"labels":{"a":1}}: json: cannot unmarshal number into Go struct field',
    );
    expect(coerced({ one: { ...pod, metadata: 'x' } }, false).problem).toContain('cannot unmarshal string');
    expect(coerced({ one: { apiVersion: 1 } }, false).problem).toBe(
      'one.apiVersion: Invalid value: 1: must be a string',
    );
  });

  test('mistyped fields of stored objects are dropped', () => {
    const input = { one: { ...pod, kind: 5, metadata: { name: 'a', labels: { a: 1 }, annotations: { b: 'c' } } } };
    const { value, isChanged, problem } = coerced(input, true);
    expect(value).toEqual({ one: { apiVersion: 'v1', metadata: { name: 'a', annotations: { b: 'c' } } } });
    expect([isChanged, problem]).toEqual([true, undefined]);
  });

  test('valid metadata is unchanged', () => {
    expect(coerced({ one: { ...pod, metadata: { name: 'a', labels: { a: 'b' } } } }, false).isChanged).toBe(false);
  });
});
