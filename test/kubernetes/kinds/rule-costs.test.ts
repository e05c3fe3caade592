/**
 * The costs of validation rules. The estimates are exactly those of kube-apiserver 1.36 (its celcoststability_test.go
 * and compilation_test.go contain some of these rules), because they decide which rules a CustomResourceDefinition can
 * have.
 */

import { describe, expect, test } from 'vitest';
import { must } from '../../../src/base/assert.ts';
import { atOnce } from '../../../src/base/slices.ts';
import { compileExpression } from '../../../src/kubernetes/api/cel/compile.ts';
import { formatFieldError } from '../../../src/kubernetes/api/field-error.ts';
import type { JsonObject } from '../../../src/kubernetes/api/json/json.ts';
import { validateSchema } from '../../../src/kubernetes/kinds/customresourcedefinition/validate-schema.ts';
import { celTypeOf } from '../../../src/kubernetes/kinds/structural/cel-types.ts';
import { structuralSchema } from '../../../src/kubernetes/kinds/structural/schema.ts';

const text: JsonObject = { type: 'string' };
const integer: JsonObject = { type: 'integer' };
const bytes: JsonObject = { type: 'string', format: 'byte' };
const listOf = (items: JsonObject, more: JsonObject = {}): JsonObject => ({ type: 'array', items, ...more });
const mapOf = (additionalProperties: JsonObject, more: JsonObject = {}): JsonObject => ({
  type: 'object',
  additionalProperties,
  ...more,
});
const objectOf = (properties: JsonObject, more: JsonObject = {}): JsonObject => ({
  type: 'object',
  properties,
  ...more,
});
const short = { ...text, maxLength: 10 };

function estimate(schema: JsonObject, rule: string): number {
  const self = must(celTypeOf(structuralSchema(schema), false), 'a type');
  const compiled = compileExpression(rule, new Map(Object.entries({ self, oldSelf: self })));
  if (compiled.type === 'malformed') throw new Error(compiled.message);
  return compiled.program.costMax(self);
}

const estimates: readonly (readonly [schema: JsonObject, rule: string, want: number])[] = [
  [objectOf({ a: integer }), 'self.a == 5', 2],
  [objectOf({ a: text }), 'self.a == "five"', 3],
  [objectOf({ a: text, b: text }), 'self.a == self.b', 314_577],
  [objectOf({ a: bytes, b: text }), 'string(self.a) == self.b', 629_150],
  [text, 'self.matches("x")', 314_574],
  [{ ...text, maxLength: 50 }, 'self.matches("x")', 22],
  [text, 'size(self + "hello") > size("hello")', 314_578],
  [{ ...text, enum: ['on', 'off'] }, 'self.contains("of")', 2],
  [listOf({ type: 'boolean' }), 'self.all(x, true)', 1_887_437],
  [listOf({ type: 'string', format: 'date' }), 'self.all(x, true)', 725_936],
  [listOf(integer, { maxItems: 10 }), 'self.all(x, self.all(y, true))', 352],
  [listOf(text), 'self.join(" ") == "aa bb"', 329_853_068_905],
  [listOf(short, { maxItems: 10 }), 'self.join(" ") == "aa bb"', 43],
  [listOf(short, { maxItems: 10 }), 'self.isSorted() == true', 52],
  [mapOf(integer), 'self.all(k, self[k] > 0)', 3_145_725],
  [mapOf(text, { maxProperties: 3 }), 'self.all(x, true)', 11],
  [mapOf(listOf(text, { maxItems: 10 }), { maxProperties: 10 }), 'self.map(k, self[k].map(l, l)).size() == 1', 1_574],
  [objectOf({ port: { 'x-kubernetes-int-or-string': true } }), 'type(self.port) == int && self.port == 1', 7],
  [objectOf({ a: text }), 'self.?a.orValue("v") == "a"', 4],
  [objectOf({ a: text }), 'has(self.a)', 1],
  [objectOf({ a: text }), 'optional.of("a").optMap(v, v == "value").hasValue()', 18],
  [objectOf({ a: text }), 'quantity(self.a).isInteger()', 314_576],
  [objectOf({ a: text }), 'type(self) == type(self)', Number.POSITIVE_INFINITY],
];

test.each(estimates)('%j with the rule %s', (schema, rule, want) => {
  expect(estimate(schema, rule)).toBe(want);
});

describe('a definition', () => {
  const advice =
    '(try simplifying the rule, or adding maxItems, maxProperties, and maxLength where arrays, maps, and strings are declared)';
  const withRule = (schema: JsonObject, rule: string, more: JsonObject = {}): JsonObject => ({
    ...schema,
    'x-kubernetes-validations': [{ rule, ...more }],
  });
  const problems = (schema: JsonObject): readonly string[] => atOnce(validateSchema(schema, 's')).map(formatFieldError);
  const nested = listOf(listOf(text));

  test('with a rule over unbounded nested lists is rejected', () => {
    const rule = 'self.all(x, x.all(y, y.startsWith("a")))';
    const place = 's.properties[lists].x-kubernetes-validations[0].rule';
    expect(problems(objectOf({ lists: withRule(nested, rule) }))).toEqual([
      `${place}: Forbidden: estimated rule cost exceeds budget by factor of more than 100x ${advice}`,
      `${place}: Forbidden: contributed to estimated rule cost total exceeding cost limit for entire OpenAPIv3 schema`,
      `s: Forbidden: x-kubernetes-validations estimated rule cost total for entire OpenAPIv3 schema exceeds budget by factor of more than 100x ${advice}`,
    ]);
    const bounded = listOf(listOf(text, { maxItems: 100 }), { maxItems: 100 });
    expect(problems(objectOf({ lists: withRule(bounded, rule) }))).toEqual([]);
  });

  test("multiplies a rule's cost by the value's maximum cardinality", () => {
    const item = withRule(short, 'self.matches("^[a-z]+$")');
    const cost = estimate(short, 'self.matches("^[a-z]+$")');
    const many = Math.ceil(10_000_000 / cost) + 1;
    expect(problems(objectOf({ list: listOf(item, { maxItems: many - 2 }) }))).toEqual([]);
    expect(problems(objectOf({ list: listOf(item, { maxItems: many }) }))).toEqual([
      expect.stringContaining('estimated rule cost exceeds budget by factor of 1.00000'),
    ]);
    expect(problems(objectOf({ list: listOf(item) }))).toEqual([expect.stringContaining(`budget by factor of 1.15`)]);
  });

  test('whose rules exceed only the total budget is rejected, naming the most expensive ones', () => {
    const rule = 'self.all(x, x.startsWith("item"))';
    const properties = Array.from({ length: 20 }, (_, index) => [`f${index}`, withRule(listOf(text), rule)]);
    const found = problems(objectOf(Object.fromEntries(properties) as JsonObject));
    expect(found).toHaveLength(5);
    expect(found.at(-1)).toContain('total for entire OpenAPIv3 schema exceeds budget by factor of 1.');
  });

  test.each([
    [
      'a field path to nowhere',
      { fieldPath: '.b' },
      's.x-kubernetes-validations[0].fieldPath: Invalid value: ".b": must be a valid path',
    ],
    ['a quoted field path', { fieldPath: "['a']" }, undefined],
    [
      'an old self that nobody asks for',
      { optionalOldSelf: true },
      's.x-kubernetes-validations[0].optionalOldSelf: Invalid value: true: may not be set if oldSelf is not used in rule',
    ],
    [
      'a message without words',
      { message: ' ' },
      's.x-kubernetes-validations[0].message: Invalid value: " ": must be non-empty if specified',
    ],
  ])('%s', (_name, more, want) => {
    expect(problems(withRule(objectOf({ a: text }), 'self.a != ""', more))).toEqual(want === undefined ? [] : [want]);
  });

  test('a field path cannot name an additional property beside named ones', () => {
    const schema = withRule(objectOf({ a: text }, { additionalProperties: text }), 'true', { fieldPath: '.b' });
    expect(problems(schema)).toContainEqual(expect.stringContaining('must be a valid path'));
  });
});
