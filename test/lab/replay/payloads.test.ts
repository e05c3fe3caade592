/** How a trace writes payloads, and what it keeps of long ones. */
import { expect, test } from 'vitest';
import { PayloadAbridger } from '../../../src/lab/replay/core/messages/payload-abridger.ts';
import { ActorName, readPayload, wholeText } from '../../../src/lab/replay/core/messages/payload-tree.ts';
import { actorPath, decodePayload, encodePayload } from '../../../src/runtime/actor/payloads.ts';

const treeOf = (value) =>
  readPayload(decodePayload(encodePayload(value, 'payload'), (path) => new ActorName(path))).tree;
const circular = { self: {} };
circular.self = circular;
const shared = { id: 1 };

function linesOf(...payloads) {
  const abridger = new PayloadAbridger();
  return payloads.map((payload) => abridger.lineOf('tell sync', treeOf(payload)));
}

test.each([
  [{ a: [1, 'b', null], c: {} }, '{"a":[1,"b",null],"c":{}}'],
  [Buffer.from('café'), '<5 bytes "café">'],
  [new Uint8Array([7, 0, 255]).subarray(1), '<2 bytes 00ff>'],
  [new ArrayBuffer(1), '<1 byte 00>'],
  [new Float32Array([0.5]), 'Float32Array[0.5]'],
  [new Map([['a', new Set([1n])]]), 'Map{"a":Set[1n]}'],
  [new Date(0), '<Date "1970-01-01T00:00:00.000Z">'],
  [new RangeError('too far'), '<RangeError "too far">'],
  [{ to: { [actorPath]: 'peer' } }, '{"to":<actor "peer">}'],
  [circular, '{"self":<circular>}'],
  [{ a: shared, b: shared }, '{"a":{"id":1},"b":{"id":1}}'],
])('payload %$ is written without its encoding', (value, text) => {
  expect(wholeText(treeOf(value))).toBe(text);
});

test('a long payload keeps its tag and the fields that have changed, also in later messages', () => {
  const ballast = Object.fromEntries(Array.from({ length: 40 }, (_, index) => [`field${index}`, index]));
  const [first, ...later] = linesOf(
    ...[1, 2, 2].map((index) => ({ ...ballast, type: 'vote', last: { term: 1, index } })),
  );
  expect(first).not.toContain('index');
  for (const line of later) expect(line).toMatch(/^.{0,110}…,"type":"vote","last":{…,"index":2}}$/);
});

test('long bytes keep their length, and the place where they differ', () => {
  const zeros = new Uint8Array(1_000);
  expect(linesOf(zeros, zeros.with(700, 0xab))[1]).toMatch(/^<1000 bytes 0+…0+ab0+…>$/);
});
