/** The payloads of spawned actors, judged by structuredClone, through the codec of threads and the copier. */
import { deepStrictEqual } from 'node:assert';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { decodePayload, encodePayload } from '../../../src/runtime/actor/payloads.ts';
import { decodeBatch, encodeEnvelope } from '../../../src/runtime/host/delivery/codec.ts';
import { Copier } from '../../../src/runtime/host/delivery/copier.ts';
import { type Envelope, operation } from '../../../src/runtime/host/delivery/envelope.ts';
import { cloneable, shapeOf } from '../host/cloneable.ts';

const copier = new Copier();
const links = {
  'between threads': (envelope: Envelope) => decodeBatch(encodeEnvelope(envelope).slice())[0].envelope,
  'within a heap': (envelope: Envelope) => copier.copy(envelope).envelope,
};
const sent = (value: unknown, link = links['between threads']) =>
  decodePayload(link([operation.reply, 1, encodePayload(value, 'message')])[2], (path) => ({ path }));

test.each(Object.entries(links))('a value arrives as structuredClone delivers it, %s', async (_name, link) => {
  await fc.assert(
    fc.property(cloneable, (value) => deepStrictEqual(shapeOf(sent(value, link)), shapeOf(structuredClone(value)))),
    { numRuns: 1_000 },
  );
});

test.each([
  [{ items: [1, { callback() {} }] }, 'message.items[1].callback', 'a function'],
  [new Map([['a key', Symbol('x')]]), 'message["a key"]', 'a symbol'],
  [[Promise.resolve()], 'message[0]', 'an instance of Promise'],
  [{ seen: new WeakSet() }, 'message.seen', 'an instance of WeakSet'],
  [new Error('', { cause: new SharedArrayBuffer(1) }), 'message.cause', 'an instance of SharedArrayBuffer'],
])('an uncloneable value is rejected with its field path: %#', (value, field, found) => {
  expect(() => sent(value)).toThrow(`${field} must be data that can be cloned, not ${found}`);
});

test('a view arrives without the rest of its buffer', () => {
  const received = sent([Buffer.from('pooled'), new Float64Array([1, 2, 3]).subarray(1, 2)]) as Uint8Array[];
  expect(received).toEqual([new TextEncoder().encode('pooled'), new Float64Array([2])]);
  expect(received.map(({ buffer }) => buffer.byteLength)).toEqual([6, 8]);
});

test.each(Object.entries(links))('the deepest value arrives, and a deeper one is refused, %s', (_name, link) => {
  const shapes = [
    [1_000, (inner: unknown) => ({ inner })],
    [1_000, (inner: unknown) => [inner]],
    [500, (inner: unknown) => new Set([inner])],
    [500, (inner: unknown) => new Map([[1, inner]])],
  ] as const;
  for (const [deepest, wrap] of shapes) {
    const nested = (levels: number) => Array.from({ length: levels }).reduce((inner) => wrap(inner), 1);
    expect(sent(nested(deepest), link)).toBeInstanceOf(wrap(1).constructor);
    expect(() => sent(nested(deepest + 1), link)).toThrow('message is nested deeper than 1000 levels');
  }
});
