/** Informers of a thread share equal objects, and the equal parts of similar ones. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { utf8 } from '../../../src/base/bytes.ts';
import { freezeJson } from '../../../src/kubernetes/api/json/json.ts';
import { textOfProgram } from '../../../src/kubernetes/api/json/json-for-programs.ts';
import { freezeSharing } from '../../../src/kubernetes/api/json/structural-sharing.ts';
import { parseWatchEvents } from '../../../src/kubernetes/informers/watch-event.ts';
import { Memo } from '../../../src/runtime/actor/memo.ts';

function read(memo: Memo, type: string, name: string, spec: string) {
  const line = `{"type":"${type}","object":{"kind":"Pod","metadata":{"resourceVersion":"5","name":"${name}"},"spec":${spec}}}\n`;
  return parseWatchEvents(utf8(line), memo)[0];
}

test('a later list has the object of an earlier watch, and another object of its revision shares the spec', () => {
  const memo = new Memo();
  const { object } = read(memo, 'MODIFIED', 'a', '{"containers":[{}]}');
  const listed = read(memo, 'ADDED', 'a', '{"containers":[{}]}');
  const other = read(memo, 'ADDED', 'b', '{"containers":[{}]}').object;
  expect([listed.type, other.metadata.name]).toEqual(['ADDED', 'b']);
  expect(listed.object).toBe(object);
  expect(other.spec).toBe(object.spec);
});

test('integers that round to the same number stay different', () => {
  const memo = new Memo();
  const specs = ['{"id":9007199254740993}', '{"id":9007199254740992}'];
  expect(specs.map((spec) => textOfProgram(read(memo, 'ADDED', 'a', spec).object.spec))).toEqual(specs);
});

test('a tree that shares parts is frozen, and has the same text as before', async () => {
  const name = fc.constantFrom('a', 'b', '0', 'length', '__proto__');
  const { text } = fc.letrec((tie) => ({
    text: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom('0', 'null', '"a"'),
      fc.array(tie('text'), { maxLength: 2 }).map((items) => `[${items}]`),
      fc
        .array(fc.tuple(name, tie('text')), { maxLength: 3 })
        .map((fields) => `{${fields.map(([key, value]) => `"${key}":${value}`)}}`),
    ),
  }));
  const isFrozen = (tree) =>
    Object.isFrozen(tree) && (typeof tree !== 'object' || Object.values(tree ?? {}).every(isFrozen));
  const holds = (own, other) => {
    const shared = freezeSharing(JSON.parse(own), freezeJson(JSON.parse(other)));
    return JSON.stringify(shared) === JSON.stringify(JSON.parse(own)) && isFrozen(shared);
  };
  expect(holds('{"a":0,"b":0}', '{"b":0,"a":0}')).toBe(true);
  await fc.assert(fc.property(text, text, holds), { seed: 1, numRuns: 2_000 });
});
