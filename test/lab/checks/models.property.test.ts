/** The check of a user's model agrees with one that tries every order, and says what is wrong with a bad model. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random.ts';
import {
  checkHistory,
  type HistoryRecord,
  parseHistory,
} from '../../../src/lab/checks/core/linearizability/history.ts';
import type { SequentialModel } from '../../../src/lab/checks/core/linearizability/sequential-model.ts';

interface Call {
  readonly op: 'add' | 'take';
  readonly item: number;
}

const queue: SequentialModel<readonly number[], Call> = {
  initial: [],
  step: (items, { op, item }) =>
    op === 'add' ? { state: [...items, item] } : { state: items.slice(1), reply: items[0] },
};
/** `add` blocks while the lock is held, and `take` releases it. */
const lock: SequentialModel<{ readonly holder?: number }, Call> = {
  initial: {},
  step({ holder }, { op, item }) {
    if (op === 'add') return holder === undefined ? { state: { holder: item } } : null;
    return { state: {}, reply: holder };
  },
};
/** `take` returns any number that is higher than the last one. */
const tokens: SequentialModel<number, Call> = {
  initial: -1,
  step: (last, { op }, actual = last) =>
    op === 'add' ? { state: -1 } : Number(actual) > last ? { state: Number(actual) } : null,
};

function recordOf(call: unknown, reply: unknown, call_ns: number, return_ns?: number): HistoryRecord {
  const end = return_ns === undefined ? { unknown: true } : { reply, return_ns };
  return { client: 0, op: 'call', key: 'object', call, call_ns, ...end };
}

function hasOrder(model: SequentialModel, state: unknown, left: readonly HistoryRecord[]): boolean {
  if (left.every(({ unknown }) => unknown)) return true;
  return left.some((next, index) => {
    if (left.some(({ return_ns = Infinity }) => return_ns < next.call_ns)) return false;
    const result = model.step(state, next.call, next.reply);
    if (result === null) return false;
    const isRight = next.unknown || !('reply' in result) || (result.reply ?? null) === next.reply;
    return isRight && hasOrder(model, result.state, left.toSpliced(index, 1));
  });
}

const histories = fc.array(
  fc
    .tuple(
      fc.record({ op: fc.constantFrom('add', 'take'), item: fc.nat(2) }),
      fc.constantFrom(null, 0, 1, 2),
      fc.nat(12),
      fc.option(fc.nat(5), { nil: undefined, freq: 3 }),
    )
    .map(([call, reply, at, length]) => recordOf(call, reply, at, length === undefined ? undefined : at + length)),
  { maxLength: 9, size: 'max' },
);

test.for(Object.entries({ queue, lock, tokens }))('the verdict on a %s is that of brute force', async ([, each]) => {
  const model = each as SequentialModel;
  const counts = { OK: 0, ILLEGAL: 0 };
  const agrees = fc.property(histories, (records) => {
    const expected = hasOrder(model, model.initial, records) ? 'OK' : 'ILLEGAL';
    counts[expected] += 1;
    expect(checkHistory(records, model).type).toBe(expected);
  });
  await fc.assert(agrees, { numRuns: 5_000 });
  expect(Math.min(counts.OK, counts.ILLEGAL)).toBeGreaterThan(250);
});

test.for([1, 2, 3, 4, 5])('a long history with lost calls is decided, seed %i', (seed) => {
  const random = new Random(seed);
  const items: number[] = [];
  const records = Array.from({ length: 3_000 }, (_, item) => {
    const op = items.length < random.integer(0, 3) ? 'add' : 'take';
    const isLost = random.chance(0.01);
    const hasEffect = !isLost || random.chance(0.5);
    const reply = hasEffect && (op === 'add' ? items.push(item) : (items.shift() ?? null));
    const at = 10 * item;
    const call = op === 'add' ? { op, item } : { op };
    return recordOf(call, reply, at - random.integer(0, 15), isLost ? undefined : at + random.integer(0, 15));
  });
  expect(checkHistory(records, queue)).toEqual({ type: 'OK' });
});

const add = (item: number, at: number) => recordOf({ op: 'add', item }, null, at, at + 1);
const take = (reply: number, at: number, item = 0) => recordOf({ op: 'take', item }, reply, at, at + 1);

test('each key is an object of its own, also in a file that has registers too', () => {
  const register = { client: 0, op: 'get', key: '1', value: null, call_ns: 0, return_ns: 1 };
  const lines = [add(1, 0), add(2, 2), take(2, 4, 2), register].map((each) => JSON.stringify(each));
  const records = parseHistory(lines.join('\n'));
  expect(checkHistory(records, queue)).toEqual({ type: 'ILLEGAL', key: 'object', stuck: records[2] });
  expect(checkHistory(records, { ...queue, key: ({ item }) => String(item) })).toEqual({ type: 'OK' });
  expect(() => checkHistory(records)).toThrow('the calls of object need their model');
  expect(() => checkHistory(records.slice(3), queue)).toThrow('this history has none');
});

test('replies are compared by value, in any order of their fields', () => {
  const model = { initial: 0, step: () => ({ state: 0, reply: { a: [1], b: 2, c: undefined } }) };
  expect(checkHistory([recordOf({}, { b: 2, a: [1] }, 0, 1)], model).type).toBe('OK');
  expect(checkHistory([recordOf({}, { b: 2, a: ['1'] }, 0, 1)], model).type).toBe('ILLEGAL');
});

test('a check that runs out of steps is unknown', () => {
  const records = [...Array.from({ length: 12 }, (_, item) => add(item, 0)), take(99, 5)];
  expect(checkHistory(records, queue, 10_000)).toEqual({ type: 'UNKNOWN', key: 'object' });
});

test.for<[object, RegExp]>([
  [{ step: undefined }, /model.step must be a function/],
  [{ initial: undefined }, /model.initial must be the initial state/],
  [{ initial: new Set() }, /model.initial is invalid: .* for the Set/],
  [{ key: () => 1 }, /model.key failed for the call .*must return a string, not 1/],
  [{ step: () => JSON.parse('{') }, /model.step failed for the call {"op":"add","item":1} in the state \[\]: /],
  [{ step: () => undefined }, /must return { state, reply }, { state } or null, not undefined/],
  [{ step: async () => null }, /not a promise/],
  [{ step: (state) => ({ state, result: 1 }) }, /not { state, result }/],
  [{ step: (state) => ({ state, reply: state.push(1) }) }, /Return a new state/],
  [{ step: () => ({ state: new Map() }) }, /for the Map/],
])('a bad model is refused: %o', ([change, message]) => {
  expect(() => checkHistory([add(1, 0)], { ...queue, ...change })).toThrow(message);
});
