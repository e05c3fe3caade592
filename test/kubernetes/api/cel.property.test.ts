/**
 * Every function returns a value or an EvaluationError, for any arguments. No rule of a user can cause another
 * exception.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { compileExpression } from '../../../src/kubernetes/api/cel/compile.ts';
import { functionNames, overloadsOf } from '../../../src/kubernetes/api/cel/functions.ts';
import { dyn, listOf, type StaticType } from '../../../src/kubernetes/api/cel/types.ts';
import { KeyedList } from '../../../src/kubernetes/api/cel/values.ts';

const text = fc.constantFrom(
  '""',
  '"a"',
  '"é😀"',
  '"10.0.0.0/8"',
  '"::1"',
  '"1.2.3.4"',
  '"https://a:1/b?c=%zz"',
  '"/%x"',
  '"1.2.3-rc.1"',
  '"5Gi"',
  '"-1e999"',
  '"1h"',
  '"9999999999h"',
  '"2026-01-01T00:00:00Z"',
  '"0000-01-01T00:00:00Z"',
  '"%s %d %.999f %x"',
  '"(["',
  '"+99:99"',
  '"Nowhere/No"',
);
const whole = fc.constantFrom('0', '1', '-1', '2', '1000', '9223372036854775807', '-9223372036854775808');

/** A list as the schema can make it, of whatever is wanted. */
const set = new KeyedList(['a', 1n, null], null);
const variables = new Map([['set', listOf(dyn)]]);

/** An expression of a type. */
function expressionOf({ name, inner }: StaticType): fc.Arbitrary<string> {
  const [first, second] = inner;
  const of = (type: StaticType | undefined): fc.Arbitrary<string> => expressionOf(type ?? { name: 'A', inner: [] });
  switch (name) {
    case 'string':
      return text;
    case 'int':
      return whole;
    case 'uint':
      return fc.constantFrom('0u', '18446744073709551615u');
    case 'double':
      return fc.constantFrom('0.0', '-1.5', '1e300', 'double("NaN")', 'double("Infinity")');
    case 'bool':
      return fc.constantFrom('true', 'false');
    case 'bytes':
      return fc.constantFrom("b''", "b'\\xff'", "b'abc'");
    case 'google.protobuf.Duration':
      return fc.constantFrom('duration("0")', 'duration("-2562047h")', 'duration("1.5s")');
    case 'google.protobuf.Timestamp':
      return fc.constantFrom('timestamp("0001-01-01T00:00:00Z")', 'timestamp("9999-12-31T23:59:59.999999999Z")');
    case 'list':
      return fc.oneof(
        fc.constant('set'),
        fc.array(of(first), { maxLength: 3 }).map((items) => `[${items.join(', ')}]`),
      );
    case 'map':
      return fc.tuple(of(first), of(second)).map(([key, value]) => `{${key}: ${value}}`);
    case 'optional_type':
      return fc.oneof(
        fc.constant('optional.none()'),
        of(first).map((value) => `optional.of(${value})`),
      );
    case 'type':
      return fc.constant('int');
    case 'net.IP':
      return fc.constantFrom('ip("1.2.3.4")', 'ip("::")');
    case 'net.CIDR':
      return fc.constantFrom('cidr("0.0.0.0/0")', 'cidr("::1/128")');
    case 'kubernetes.URL':
      return fc.constantFrom('url("/")', 'url("https://[::1]:80/a b?x=%41&y")');
    case 'kubernetes.Quantity':
      return fc.constantFrom('quantity("1m")', 'quantity("8Ei")', 'quantity("-0")');
    case 'kubernetes.Semver':
      return fc.constantFrom('semver("1.2.3")', 'semver("0.0.0-a.1+b")');
    case 'kubernetes.NamedFormat':
      return fc.constantFrom('format.date()', 'format.uri()', 'format.qualifiedName()');
    default:
      return fc.constantFrom('1', '"a"', 'null', '[1]', '{"a": 1}', 'dyn(1.5)', 'b"a"', 'duration("1s")');
  }
}

const calls = functionNames().flatMap((name) => {
  const isMember = name.startsWith('.');
  return overloadsOf(name.replace(/^\./, ''), isMember).map(({ parameters }) =>
    fc.tuple(...parameters.map(expressionOf)).map((args) => {
      const [receiver, ...rest] = args;
      return isMember ? `${receiver}${name}(${rest.join(', ')})` : `${name}(${args.join(', ')})`;
    }),
  );
});

test(`each of ${calls.length} functions takes what its signature allows, and answers or says why not`, async () => {
  const outcomes = { value: 0, failed: 0, exhausted: 0, malformed: 0 };
  for (const call of calls) {
    await fc.assert(
      fc.property(call, (expression) => {
        const compiled = compileExpression(`[${expression}].size() == 1`, variables);
        const outcome =
          compiled.type === 'malformed' ? compiled : compiled.program.evaluate({ set }, { steps: 10_000 });
        outcomes[outcome.type] += 1;
      }),
      { numRuns: 100 },
    );
  }
  expect(outcomes.value).toBeGreaterThan(outcomes.failed);
});
