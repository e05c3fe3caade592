/** A message that is copied within a heap arrives as one that is encoded between threads. The codec is the model. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { encodedLength, throughCodec } from '../../../src/runtime/host/delivery/codec.ts';
import { Copier } from '../../../src/runtime/host/delivery/copier.ts';
import { type Envelope, operation } from '../../../src/runtime/host/delivery/envelope.ts';

class Point {
  x = 1;
}

const leaves = fc.oneof(fc.string(), fc.integer(), fc.constantFrom(null, undefined, true, 0.5, 2n ** 60n));
const oddities = fc.constantFrom<unknown>(
  new Date(5),
  new Map([['a', 1]]),
  new Set([1]),
  new Point(),
  Object.create(null),
  JSON.parse('{"__proto__":{"isAdmin":true}}'),
);
const { data } = fc.letrec((tie) => ({
  data: fc.oneof(
    { maxDepth: 4 },
    leaves,
    oddities,
    fc.uint8Array(),
    fc.array(tie('data')),
    fc.dictionary(fc.string(), tie('data'), { noNullPrototype: true }),
  ),
}));

const reply = (body: unknown): Envelope => [operation.reply, 1, body];

/** Returns a tree in which the class of byte arrays does not count. */
function comparable(value: unknown): unknown {
  if (value instanceof Uint8Array) return { bytes: [...value] };
  if (typeof value !== 'object' || value === null || value instanceof Date) return value;
  return [Object.getPrototypeOf(value), Object.entries(value).map(([name, inner]) => [name, comparable(inner)])];
}

function objectsIn(value: unknown): unknown[] {
  if (value instanceof Uint8Array) return [value.buffer];
  return typeof value === 'object' && value !== null ? [value, ...Object.values(value).flatMap(objectsIn)] : [];
}

test('a copy equals what the codec gives, and has no object or memory of the original', async () => {
  const copier = new Copier();
  const property = fc.property(data, (body) => {
    const { envelope } = copier.copy(reply(body));
    expect(comparable(envelope)).toEqual(comparable(throughCodec(reply(body))));
    const own = new Set(objectsIn(body));
    expect(objectsIn(envelope).filter((object) => own.has(object))).toEqual([]);
  });
  await fc.assert(property, { seed: 1, numRuns: 500 });
});

test('a copy takes about as much of a window as the encoded message', () => {
  const envelope = reply({ key: '/registry/pods/default/web', revision: 4_711, value: new Uint8Array(2_000) });
  expect(new Copier().copy(envelope).length / encodedLength(envelope)).toBeCloseTo(1, 1);
});

test('a second copy has objects of its own, and views of the same bytes', () => {
  const copier = new Copier();
  const first = copier.copy(reply({ bytes: new Uint8Array(2_000) }));
  const second = copier.copyAgain(first.envelope);
  const [one, other] = [first, second].map(({ envelope }) => envelope[2] as { bytes: Uint8Array });
  expect(other).not.toBe(one);
  expect(other?.bytes.buffer).toBe(one?.bytes.buffer);
  expect(other?.bytes.byteOffset).toBe(one?.bytes.byteOffset);
  expect(second.length).toBeLessThan(20);
});
