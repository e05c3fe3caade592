/** The tests that a hunt draws. */
import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random.ts';
import {
  crashPoints,
  pointsOf,
  type RecordedRequests,
  scheduleText,
} from '../../../src/tools/lab/crashes/crash-point.ts';
import type { Trial } from '../../../src/tools/lab/engine/failure.ts';
import { parseFaultPlan } from '../../../src/tools/lab/faults/parse-plan.ts';
import { ControllerGenerator } from '../../../src/tools/lab/fuzz/controller-generator.ts';
import { huntReport } from '../../../src/tools/lab/fuzz/report.ts';
import { type Setup, WorkloadGenerator } from '../../../src/tools/lab/fuzz/workload-generator.ts';

const places = ['append', 'vote', 'snapshot'].map((kind, index) => ({
  number: index + 1,
  kind,
  members: ['master-0'],
}));

/** Each run of the set-up has this number of messages. */
function setupWith(messages: number): Setup {
  return { module: null, options: { messages }, members: ['master-0'], seconds: 3 };
}

function drawn(setups: readonly Setup[], count: number): readonly Trial[] {
  const drawer = new WorkloadGenerator(setups, new Random(1));
  return Array.from({ length: count }, () => {
    const next = drawer.next();
    drawer.learn(next, { messages: Number(next.options['messages']), news: 1, hasFailed: false, places });
    return next;
  });
}

test('equal seeds draw equal tests, whose plans are valid', () => {
  const tests = drawn([setupWith(1_000)], 200);
  expect(drawn([setupWith(1_000)], 200)).toEqual(tests);
  for (const { placed } of tests) expect(() => parseFaultPlan(placed)).not.toThrow();
});

test('short runs come first', () => {
  expect(drawn([setupWith(1_000)], 3).map(({ options }) => options['seconds'])).toEqual([0.4, 1.5, 3]);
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
  const drawer = new WorkloadGenerator([setupWith(1), setupWith(2)], new Random(1));
  expect([drawer.next(), drawer.next()].map(({ options }) => options['messages'])).toEqual([1, 2]);
});

const plain: RecordedRequests = { requests: ['list', 'create', 'update'], watches: ['pods'] };
/** After a crash, the controller lists again, and can then get an old answer. */
const restarted: RecordedRequests = {
  requests: [...plain.requests, 'list'],
  behind: [0, 0, 0, 1],
  watches: ['pods', 'pods'],
};

function drawnForController(count: number, fails: (crashes: string) => boolean = () => false): readonly Trial[] {
  const drawer = new ControllerGenerator({ module: 'operator.mjs', options: {} }, new Random(1));
  return Array.from({ length: count }, () => {
    const next = drawer.next();
    const { crashes = '' } = next;
    const asked = crashes.includes('crash') ? restarted : plain;
    drawer.learn(next, { messages: 1, news: 0, hasFailed: fails(crashes), places: [], asked });
    return next;
  });
}

test('a controller runs without faults first, then with each single fault', () => {
  const singles = crashPoints(plain).map((point) => scheduleText([point]));
  const [first, ...others] = drawnForController(singles.length + 1).map(({ crashes }) => crashes);
  expect(first).toBe('');
  expect(others.toSorted()).toEqual(singles.toSorted());
});

test('a fault that only another one makes possible is in the first pair', () => {
  const pair = drawnForController(100).find(
    (each) => pointsOf(each).length === 2 && !/conflict|late/.test(each.crashes ?? ''),
  );
  expect(pair?.crashes).toMatch(/^crash .*, then stale answer to request 4 by 1$/);
});

test('no test of a controller comes twice, and each extends a run that has passed', () => {
  const fails = (crashes: string): boolean => crashes.includes('refusal');
  const tests = drawnForController(500, fails);
  const seen = new Set<string>();
  for (const each of tests) {
    const points = pointsOf(each);
    const earlier = scheduleText(points.slice(0, -1));
    if (points.length > 0) expect(seen.has(`${each.seed} ${earlier}`) && !fails(earlier)).toBe(true);
    seen.add(`${each.seed} ${each.crashes}`);
  }
  expect(seen.size).toBe(tests.length);
  expect(new Set(tests.map((each) => pointsOf(each).length))).toEqual(new Set([0, 1, 2, 3]));
  expect(new Set(tests.map(({ seed }) => seed)).size).toBeGreaterThan(1);
});

test('a report names what no run has reached, and counts the runs that did not end', () => {
  const rare = new Set(['a refused vote'] as const);
  const figures = {
    seconds: 60,
    threads: 2,
    runs: 1_240,
    endless: 2,
    situations: 3,
    quietSeconds: 12,
    rare,
    failures: 0,
  };
  const { text, neverReached } = huntReport([], figures, ['a refused vote', 'a stream that lost an item']);
  expect(neverReached).toEqual(['a stream that lost an item']);
  expect(text.split('\n')).toEqual([
    '60 s, 2 threads: 1,240 runs, 3 situations reached, the last new one 12 s ago',
    'never reached: a stream that lost an item',
    'not judged: 2 of the runs did not end. The test may contain a loop.',
    'No failure.',
  ]);
});
