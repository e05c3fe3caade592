/** JSON with 64-bit integers. Parsing and formatting do not round them. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { utf8 } from '../../../src/base/bytes.ts';
import { parseBody } from '../../../src/kubernetes/api/body.ts';
import type { Json } from '../../../src/kubernetes/api/json/json.ts';
import { jsonText, mayHoldLongNumber, readJson } from '../../../src/kubernetes/api/json/json-text.ts';

describe('a number comes back as kube-apiserver writes it', () => {
  test.each([
    ['9007199254740991', '9007199254740991'],
    ['9007199254740993', '9007199254740993'],
    ['-9007199254740993', '-9007199254740993'],
    ['1718000000123456789', '1718000000123456789'],
    ['9223372036854775807', '9223372036854775807'],
    ['-9223372036854775808', '-9223372036854775808'],
    // Beyond 64 bits it is a double.
    ['9223372036854775808', '9223372036854776000'],
    ['100000000000000000000000', '1e+23'],
    ['1e3', '1000'],
    ['1.0', '1'],
    ['0.1', '0.1'],
    ['-0', '0'],
    ['1234567890123456789.0', '1234567890123456800'],
    ['12345678901234567e2', '1234567890123456800'],
  ])('%s as %s', (sent, kept) => {
    for (const [before, after] of [
      ['', ''],
      ['{"a":[1,', ',"x"]}'],
      ['{ "a" : ', ' , "b" : 0.5 }'],
    ]) {
      const text = `${before}${sent}${after}`;
      const wanted = `${before}${kept}${after}`.replaceAll(' ', '');
      expect(jsonText(readJson(text))).toBe(wanted);
      expect(jsonText(parseBody(utf8(text), 'json'))).toBe(wanted);
      // YAML 1.1 has no exponent without a point.
      if (!/^\d+e/.test(sent)) expect(jsonText(parseBody(utf8(text), 'yaml'))).toBe(wanted);
    }
  });
});

test('strings, keys and field order are preserved next to a long number', () => {
  const text =
    '{"__proto__":{"1":2},"a\\"1234567890123456789":"\\\\","n":9007199254740993,"u":"\\u0031234567890123456789","1":[[],{}],"b":null}';
  const tree = readJson(text);
  expect(Object.keys(tree as object)).toEqual(Object.keys(JSON.parse(text) as object));
  expect(jsonText(tree)).toBe(JSON.stringify(JSON.parse(text)).replace('9007199254740992', '9007199254740993'));
});

test('a long number is detected at any position', async () => {
  await fc.assert(
    fc.property(fc.nat(40), fc.integer({ min: 16, max: 40 }), fc.nat(40), (before, digits, after) => {
      for (const [left, right] of [
        [':', ','],
        ['[-', ']'],
        [' ', '}'],
      ]) {
        const text = `${'x'.repeat(before)}${left}${'7'.repeat(digits)}${right}${'y'.repeat(after)}`;
        expect(mayHoldLongNumber(text)).toBe(true);
      }
    }),
  );
  expect(mayHoldLongNumber('7'.repeat(16))).toBe(true);
  expect(mayHoldLongNumber('{"name":"web-1234567890123456","uid":"1234567890123456-7"}')).toBe(false);
  expect(mayHoldLongNumber(`${'123456789012345,'.repeat(9)}`)).toBe(false);
});

test('any tree round-trips through JSON', async () => {
  const scalar = fc.oneof(
    fc.bigInt({ min: 2n ** 53n, max: 2n ** 63n - 1n }),
    fc.maxSafeInteger(),
    fc.double({ noNaN: true, noDefaultInfinity: true }).map((value) => (Number.isInteger(value) ? 0.5 : value)),
    fc.string({ unit: 'grapheme' }),
    fc.constantFrom(null, true),
  );
  const { tree } = fc.letrec((tie) => ({
    tree: fc.oneof({ maxDepth: 4 }, scalar, fc.array(tie('tree')), fc.dictionary(fc.string(), tie('tree'))),
  }));
  await fc.assert(
    fc.property(tree, (value) => {
      expect(readJson(jsonText(value))).toEqual(value as Json);
    }),
  );
});

test('a number with a million digits is handled quickly', () => {
  expect(readJson(`[${'7'.repeat(1_000_000)}]`)).toEqual([Number.POSITIVE_INFINITY]);
});
