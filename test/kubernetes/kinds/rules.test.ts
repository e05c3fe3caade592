/**
 * Validation rules: the language, the messages, the time of their evaluation, and the limits that prevent them from
 * blocking a thread.
 */

import { describe, expect, test } from 'vitest';
import { atOnce } from '../../../src/base/slices.ts';
import { formatFieldError } from '../../../src/kubernetes/api/field-error.ts';
import type { Json, JsonObject } from '../../../src/kubernetes/api/json/json.ts';
import { validateSchema } from '../../../src/kubernetes/kinds/customresourcedefinition/validate-schema.ts';
import { RuleChecker } from '../../../src/kubernetes/kinds/structural/rules.ts';
import { structuralSchema } from '../../../src/kubernetes/kinds/structural/schema.ts';

const fields: JsonObject = {
  replicas: { type: 'integer' },
  max: { type: 'integer' },
  ratio: { type: 'number' },
  name: { type: 'string' },
  start: { type: 'string', format: 'date-time' },
  'odd-name': { type: 'string' },
  namespace: { type: 'string' },
  list: { type: 'array', maxItems: 100, items: { type: 'string', maxLength: 100 } },
  map: { type: 'object', additionalProperties: { type: 'string' } },
  port: { 'x-kubernetes-int-or-string': true },
  absent: { type: 'string' },
  toString: { type: 'string' },
};

function rule(expression: string, extra: object = {}): JsonObject {
  return { type: 'object', properties: fields, 'x-kubernetes-validations': [{ rule: expression, ...extra }] };
}

function problems(schema: JsonObject, value: Json, old?: Json): readonly string[] {
  return new RuleChecker().check(value, structuralSchema(schema), old).map(formatFieldError);
}

const value: Json = {
  replicas: 3,
  max: 5,
  ratio: 0.5,
  name: 'abc',
  start: '2026-01-01T00:00:00Z',
  'odd-name': 'x',
  namespace: 'n',
  list: ['a', 'b'],
  map: { k: 'v', 'odd-key': 'w' },
  port: 80,
};

describe('expressions that hold', () => {
  test.each([
    'self.replicas <= self.max',
    'self.ratio < 1.0 && self.ratio * 2.0 == 1.0',
    'has(self.name) && !has(self.absent)',
    '!has(self.toString)',
    'self.?absent.orValue("none") == "none"',
    'self.name.matches("^[[:alpha:]]+$")',
    'self.start < timestamp("2027-01-01T00:00:00Z")',
    'self.odd__dash__name == "x"',
    'self.__namespace__ == "n"',
    'self.list.all(x, x in ["a", "b"]) && self.list.exists_one(x, x == "a")',
    'self.map.all(key, self.map[key].size() == 1) && "odd-key" in self.map',
    'self.list.isSorted() && self.list.indexOf("b") == 1',
    'self.name.replace("b", "") == "ac" && self.name.find("[bc]+") == "bc"',
    'type(self.port) == int ? self.port < 100 : true',
    'self.list.map(x, x + "!") == ["a!", "b!"] && self.list.join(",") == "a,b"',
    'size(self.list) == 2',
  ])('%s', (expression) => {
    expect(atOnce(validateSchema(rule(expression), ''))).toEqual([]);
    expect(problems(rule(expression), value)).toEqual([]);
  });
});

test.each([
  ['self.replicas > self.max', {}, '<nil>: Invalid value: failed rule: self.replicas > self.max'],
  ['false', { message: 'no way' }, '<nil>: Invalid value: no way'],
  ['false', { messageExpression: '"name " + self.name' }, '<nil>: Invalid value: name abc'],
  ['false', { reason: 'FieldValueForbidden', message: 'no', fieldPath: '.name' }, 'name: Forbidden: no'],
  ['false', { reason: 'FieldValueRequired', message: 'give one' }, '<nil>: Required value: give one'],
  ['self.absent == "1"', { message: 'm' }, '<nil>: Invalid value: "object": no such key: absent evaluating rule: m'],
])('%s %j says: %s', (expression, extra, want) => {
  expect(problems(rule(expression, extra), value)).toEqual([want]);
});

test("a rule's error has the path of the failing value", () => {
  const item = { type: 'object', properties: fields, 'x-kubernetes-validations': [{ rule: 'self.replicas > 0' }] };
  const schema = { type: 'object', properties: { spec: { type: 'array', items: item } } };
  expect(problems(schema, { spec: [{ replicas: 1 }, { replicas: 0 }] })).toEqual([
    'spec[1]: Invalid value: failed rule: self.replicas > 0',
  ]);
});

test('transition rules apply only to updates, unless oldSelf is optional', () => {
  const immutable = rule('self.name == oldSelf.name', { message: 'immutable' });
  expect(problems(immutable, { name: 'a' })).toEqual([]);
  expect(problems(immutable, { name: 'a' }, { name: 'a', max: 1 })).toEqual([]);
  expect(problems(immutable, { name: 'b' }, { name: 'a' })).toHaveLength(1);
  const optional = rule('oldSelf.hasValue() || self.name == "first"', { optionalOldSelf: true });
  expect(problems(optional, { name: 'second' })).toHaveLength(1);
  expect(problems(optional, { name: 'second' }, { name: 'x' })).toEqual([]);
});

test('unchanged values are not revalidated', () => {
  expect(problems(rule('false'), { name: 'a' }, { name: 'a' })).toEqual([]);
});

test.each([
  ['self.replicas ==', 'compilation failed'],
  ['bogus > 1', "compilation failed: ERROR: <input>:1:1: undeclared reference to 'bogus' (in container '')"],
  ['self.name.frobnicate()', "undeclared reference to 'frobnicate'"],
  ['1 + 1', 'cel expression must evaluate to a bool'],
  ['self.nmae == "a"', "<input>:1:5: undefined field 'nmae'"],
  ['self.name == 1', "found no matching overload for '_==_' applied to '(string, int)'"],
  ['has(self)', 'invalid argument to has() macro'],
])('a definition with the rule %s is refused', (expression, want) => {
  const [error] = atOnce(validateSchema(rule(expression), 's'));
  expect(error?.field).toBe('s.x-kubernetes-validations[0].rule');
  expect(error?.body).toContain(want);
});

test('a transition rule is rejected where the old value cannot be correlated', () => {
  const item = { type: 'object', properties: fields, 'x-kubernetes-validations': [{ rule: 'self == oldSelf' }] };
  const schema = { type: 'object', properties: { list: { type: 'array', items: item } } };
  expect(atOnce(validateSchema(schema, 's')).map(formatFieldError).join()).toContain(
    'oldSelf cannot be used on the uncorrelatable portion of the schema',
  );
});

test('a rule that takes too long is ended', () => {
  const list = Array.from({ length: 2_000 }, (_, index) => `item-${index}`);
  const cubic = rule('self.list.all(x, self.list.all(y, self.list.all(z, x != y || y != z || true)))');
  expect(problems(cubic, { list })).toEqual([
    expect.stringContaining('no further validation rules will be run due to call cost exceeds limit for rule'),
  ]);
  expect(problems(rule('self.list.all(x, x.startsWith("item"))'), { list })).toEqual([]);
});

test('a pattern with catastrophic backtracking is evaluated quickly', () => {
  const evil = rule('!self.name.matches("^(a+)+$")');
  expect(problems(evil, { name: `${'a'.repeat(10_000)}!` })).toEqual([]);
});

test.each(['atomic', 'set'])('a rule for the items of an unchanged list of the type %s only warns', (type) => {
  const items = { type: 'string', 'x-kubernetes-validations': [{ rule: "self != 'wolf'", message: 'no wolves' }] };
  const properties = { doors: { type: 'integer' }, list: { type: 'array', 'x-kubernetes-list-type': type, items } };
  const schema = structuralSchema({ type: 'object', properties });
  const warnings = new Set<string>();
  const check = (value: Json) => new RuleChecker().check(value, schema, { list: ['wolf'] }, '', { warnings });
  expect(check({ list: ['wolf'], doors: 2 })).toEqual([]);
  expect([...warnings]).toEqual(['list[0]: Invalid value: "wolf": no wolves']);
  expect(check({ list: ['wolf', 'cow'] }).map(formatFieldError)).toEqual([...warnings]);
});

test('a field that is null is absent, but makes its object differ from one without it', () => {
  const properties = { a: { type: 'string', nullable: true }, if: { type: 'string', nullable: true } };
  const rules = [{ rule: 'self == oldSelf' }];
  const schema = structuralSchema({ type: 'object', properties, 'x-kubernetes-validations': rules });
  const isEqual = (value: Json, old: Json): boolean => new RuleChecker().check(value, schema, old).length === 0;
  expect([isEqual({ a: null }, {}), isEqual({}, { a: null }), isEqual({ if: null }, { if: 'b' })]).not.toContain(true);
  expect(isEqual({ a: 'b', if: null }, { a: 'b', if: null })).toBe(true);
});
