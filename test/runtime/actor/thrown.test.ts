/** What arrives of a thrown value, after the codec between threads. */
import { expect, test } from 'vitest';
import { AskFailedError } from '../../../src/runtime/actor/failure.ts';
import { describeError, reviveError } from '../../../src/runtime/actor/thrown.ts';
import { encodedLength, throughCodec } from '../../../src/runtime/host/delivery/codec.ts';

const arrived = (thrown: unknown) => reviveError(throughCodec(describeError(thrown)));

test('an error keeps the fields that can be cloned, also in its cause', () => {
  const circle = { self: null };
  circle.self = circle;
  const kept = { code: 'E1', balance: 2n ** 70n, at: new Date(5), fields: new Map([['a', [1]]]), circle, none: null };
  const lost = { retry: () => {}, pending: Promise.resolve(), huge: 'x'.repeat(100_000) };
  const error = Object.assign(new RangeError('no funds', { cause: { status: 404 } }), kept, lost);
  Object.defineProperty(error, 'broken', { enumerable: true, get: () => expect.fail() });
  const { name, stack, ...fields } = arrived(error);
  expect([name, stack, fields]).toEqual(['RangeError', error.stack, kept]);
  expect(arrived(error).cause).toMatchObject({ status: 404 });
  expect(arrived(new AggregateError([new Error('first')]))).toMatchObject({ errors: [{ message: 'first' }] });
});

test('all fields together have a limit', () => {
  const fields = Object.fromEntries(Array.from({ length: 400 }, (_, index) => [`field${index}`, 'x'.repeat(60_000)]));
  expect(encodedLength(describeError(Object.assign(new Error('large'), fields)))).toBeLessThan(100_000);
});

test.for([
  [{ status: 404 }, '{"status":404}', { status: 404 }],
  [{ message: 'gone', status: 410 }, 'gone', { status: 410 }],
  [{ code: { kind: 1 } }, '{"code":{"kind":1}}', { code: { kind: 1 } }],
  [Object.create(null), '{}', {}],
  [['a', 1], '["a",1]', {}],
  ['text', 'text', {}],
  [undefined, 'undefined', {}],
] as const)('a thrown %j arrives as an error', ([thrown, message, fields]) => {
  expect(arrived(thrown)).toMatchObject({ name: 'Error', message, ...fields });
});

test('a field named __proto__ stays data', () => {
  expect(arrived(JSON.parse('{ "__proto__": { "admin": true } }'))).toBeInstanceOf(Error);
});

test('an error that passes many actors stays small', () => {
  let error = new Error('first');
  for (let hop = 0; hop < 40; hop += 1)
    error = new AskFailedError('next', { code: 'answerFailed', definite: false, cause: describeError(error) });
  expect(encodedLength(describeError(error))).toBeLessThan(1_000_000);
});
