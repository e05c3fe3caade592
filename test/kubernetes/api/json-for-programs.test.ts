/** Programs read 64-bit integers as numbers. If they write them back without changes, the exact values are kept. */
import { expect, test } from 'vitest';
import { copyForPrograms, readForPrograms, textOfProgram } from '../../../src/kubernetes/api/json/json-for-programs.ts';

const text = '{"spec":{"at":1718000000123456789,"list":[9007199254740993,1],"max":9223372036854775807,"n":5}}';
type Tree = { readonly spec: { readonly at: number; readonly list: readonly number[]; readonly max: number } };

test('programs receive plain numbers', () => {
  const { spec } = readForPrograms(text) as Tree;
  expect(spec.at / 2).toBe(859000000061728400);
  expect(Object.keys(spec)).toEqual(['at', 'list', 'max', 'n']);
  expect(JSON.parse(JSON.stringify(spec))).toEqual((JSON.parse(text) as Tree).spec);
});

test('untouched values are serialized unchanged, even from a copy', () => {
  const tree = readForPrograms(text) as Tree;
  expect(textOfProgram(tree)).toBe(text);
  expect(textOfProgram({ ...tree, spec: { ...tree.spec } })).toBe(text);
  const changed = { spec: { ...tree.spec, at: 1, max: 2 ** 60 } };
  expect(textOfProgram(changed)).toBe('{"spec":{"at":1,"list":[9007199254740993,1],"max":1152921504606847000,"n":5}}');
});

test('programs can write bigints', () => {
  expect(textOfProgram({ at: 1718000000123456789n, small: 1n, none: undefined })).toBe(
    '{"at":1718000000123456789,"small":1}',
  );
});

test('a copy of a frozen tree is deep and serializes unchanged', () => {
  const tree = Object.freeze(readForPrograms(text) as Tree);
  const copy = copyForPrograms(tree);
  expect(textOfProgram(copy)).toBe(text);
  expect(copy.spec).not.toBe(tree.spec);
  const own = JSON.parse('{"__proto__":{"a":[null,1]}}') as object;
  expect(JSON.stringify(copyForPrograms(own))).toBe('{"__proto__":{"a":[null,1]}}');
});
