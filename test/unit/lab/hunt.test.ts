/** The tests that a hunt draws. */
import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random.ts';
import type { PlainTest } from '../../../src/tools/lab/again/failure.ts';
import { parseFaultPlan } from '../../../src/tools/lab/faults/parse-plan.ts';
import { type Setup, TestDrawer } from '../../../src/tools/lab/hunt/draw-test.ts';

const places = ['append', 'vote', 'snapshot'].map((kind, index) => ({
  number: index + 1,
  kind,
  members: ['master-0'],
}));

/** Each run of the set-up has this number of messages. */
function setupWith(messages: number): Setup {
  return { module: null, options: { messages }, members: ['master-0'], seconds: 3 };
}

function drawn(setups: readonly Setup[], count: number): readonly PlainTest[] {
  const drawer = new TestDrawer(setups, new Random(1));
  return Array.from({ length: count }, (_, run) => {
    const next = drawer.next();
    drawer.learn(next, { messages: Number(next.options['messages']), situations: [run], places });
    return next;
  });
}

test('equal seeds draw equal tests, whose plans are valid', () => {
  const tests = drawn([setupWith(1_000)], 200);
  expect(drawn([setupWith(1_000)], 200)).toEqual(tests);
  for (const { placed } of tests) expect(() => parseFaultPlan(placed)).not.toThrow();
});

test('short runs come first', () => {
  expect(drawn([setupWith(1_000)], 3).map(({ options }) => options['seconds'])).toEqual([1, 2, 3]);
});

test('a set-up whose runs cost nine times as much gets a ninth of the runs', () => {
  const tests = drawn([setupWith(1_000), setupWith(9_000)], 100);
  expect(tests.filter(({ options }) => options['messages'] === 9_000)).toHaveLength(10);
});

test('earlier runs get one more fault, at kinds of messages that had none yet', () => {
  const tests = drawn([setupWith(1_000)], 50);
  const continued = tests.filter(({ placed }) => placed?.steps.at(-1)?.message !== undefined);
  const [first, second] = continued.map(({ placed }) => placed?.steps.at(-1)?.message);
  expect(second).toBeDefined();
  expect(second).not.toBe(first);
  for (const { placed, ...rest } of continued)
    expect(tests).toContainEqual({ ...rest, placed: { ...placed, steps: placed?.steps.slice(0, -1) } });
});

test('runs that have not ended count, so that several threads do not all take the same set-up', () => {
  const drawer = new TestDrawer([setupWith(1), setupWith(2)], new Random(1));
  expect([drawer.next(), drawer.next()].map(({ options }) => options['messages'])).toEqual([1, 2]);
});
