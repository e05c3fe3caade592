import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { utf8Text } from '../../../src/base/bytes.ts';
import { atOnce, sliceBytes, slicedConcat } from '../../../src/base/slices.ts';
import { jsonText } from '../../../src/kubernetes/api/json/json-text.ts';
import { slicedJson } from '../../../src/kubernetes/api/json/sliced-json.ts';
import { inSlices, SlicedWork } from '../../../src/runtime/actor/sliced-work.ts';

function* halves(count: number, end: () => string) {
  for (let half = 0; half < count; half += 1) yield sliceBytes / 2;
  return end();
}

test('work pauses after each full slice, and small work does not pause', () => {
  const pauses = (count: number) => [...inSlices(halves(count, () => ''))].map(({ type }) => type);
  expect([pauses(1), pauses(5)]).toEqual([[], ['sleep', 'sleep']]);
});

test('a second flow finishes the work of one that was cancelled, and later ones get its result at once', () => {
  const work = new SlicedWork(halves(3, () => 'done'));
  expect(work.result().next().done).toBe(false);
  expect([work.result().next().value, work.result().next().value]).toEqual(['done', 'done']);
});

test('each flow that waits for work gets its error', () => {
  const work = new SlicedWork(halves(2, () => JSON.parse('{')));
  const waiting = work.result();
  waiting.next();
  expect(() => work.result().next()).toThrow(SyntaxError);
  expect(() => waiting.next()).toThrow(SyntaxError);
});

test('JSON that is written in slices has the same text', async () => {
  const isSame = (tree, depth: number) => utf8Text(atOnce(slicedJson(tree, depth))) === jsonText(tree);
  await fc.assert(fc.property(fc.jsonValue(), fc.nat(4), isSame), { seed: 1, numRuns: 300 });
});

test('megabytes are joined in slices, and a usual list at once', () => {
  const joining = (count: number) =>
    slicedConcat(Array.from({ length: count }, (_, index) => new Uint8Array(sliceBytes).fill(index)));
  expect([[...inSlices(joining(8))].length, [...inSlices(joining(40))].length]).toEqual([0, 2]);
  const joined = atOnce(joining(3));
  expect([joined.length, joined[sliceBytes - 1], joined[sliceBytes], joined.at(-1)]).toEqual([3 * sliceBytes, 0, 1, 2]);
});
