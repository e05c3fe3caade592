/** The rules of the search, for requests of any origin, and how their plans shrink. */
import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random.ts';
import { parseFaultPlan } from '../../../src/cluster/faults/core/parse-plan.ts';
import { reduce } from '../../../src/lab/engine/reduce.ts';
import { planText } from '../../../src/lab/fuzz/core/plan-text.ts';
import type { RequestKind } from '../../../src/lab/fuzz/core/request-kinds.ts';
import { Rules } from '../../../src/lab/fuzz/core/rules.ts';
import { msOf, Timeouts } from '../../../src/lab/fuzz/core/timeouts.ts';

const vote: RequestKind = {
  when: 'any actor sends tell vote',
  count: 1_000,
  replyMs: 5,
  ttlMs: 0,
  isRead: false,
  canKillSender: true,
  canDuplicate: true,
  receivers: ['pod/db-0'],
  peers: null,
};

const length = { usualMs: 4_000, outlastedMs: 0 };

function rulesOf(excluded = []): Rules {
  const rules = new Rules(new Random(1), excluded);
  rules.learn([vote], []);
  return rules;
}

/** Returns the distinct plans of some sweeps, without their times and triggers. */
function swept(rules: Rules): string[] {
  const plans = Array.from({ length: 12 }, () => ({ steps: rules.sweep(length)?.steps ?? [] }));
  for (const plan of plans) parseFaultPlan(plan);
  return [...new Set(plans.map((plan) => planText(plan).replace(/ (for|by|when) .*?\)/g, '')))].toSorted();
}

test('a sweep tries each combination of faults', () => {
  expect(swept(rulesOf())).toEqual([
    'delay that request',
    'delay that request, then kill that member',
    'duplicate that request',
    'isolate that member',
    'kill pod/db-0',
    'kill pod/db-0, then kill that member',
    'kill pod/db-0, then pause that member',
    'kill that member',
    'pause that member',
  ]);
});

test('in a run of a fixed length, a request on a connection is held beyond its timeout, and then for rising short times', () => {
  const timeouts = new Timeouts();
  timeouts.learn({ ofProgramMs: [3_000], ofClientsMs: [] });
  const rules = new Rules(new Random(1), [], timeouts);
  rules.learn([{ ...vote, canDuplicate: false, hasConnection: true }], []);
  const nextHoldsMs = () => rules.sweep({ usualMs: 8_000, outlastedMs: 4_000 }).steps.map(({ by }) => msOf(by));
  expect(Math.min(...nextHoldsMs())).toBeGreaterThan(3_000);
  expect(nextHoldsMs().map((ms) => 200 * Math.ceil(ms / 200))).toEqual([1_000, 1_200, 1_400, 1_600]);
});

test('no run is spent on a rule with an excluded fault', () => {
  expect(swept(rulesOf(['kill', 'delay', 'duplicate']))).toEqual(['isolate that member', 'pause that member']);
  expect(rulesOf(['kill', 'delay', 'duplicate', 'pause', 'isolate']).mix(3, length).steps).toEqual([]);
});

test('a request of a recovery keeps the faults that led to it', () => {
  const rules = new Rules(new Random(1));
  const kill = { kill: 'pod/db-0', for: '1s' };
  rules.learn([vote], [kill]);
  expect(rules.sweep(length).steps[0]).toEqual(kill);
});

test('a run has at most eight duplicates, however many messages it has', () => {
  const rules = rulesOf();
  rules.learn([{ ...vote, when: 'any actor sends tell retry' }], rules.duplicates());
  const plans = Array.from({ length: 50 }, () => [
    rules.sweep(length)?.steps ?? [],
    [...rules.duplicates(), ...rules.mix(3, length).steps],
  ]);
  const counts = plans
    .flat()
    .map((steps) => steps.reduce((sum, step) => sum + (step.duplicate ? (step.times ?? 1) : 0), 0));
  expect(Math.max(...counts)).toBe(8);
});

test('the steps of a rule shrink together to the request that matters', async () => {
  const series = { when: vote.when, skip: 3, times: 40 };
  const steps = [
    { ...series, delay: 'that request', by: '10ms' },
    { ...series, kill: 'that member', for: '10ms' },
  ];
  let runs = 0;
  const fails = (tried): boolean => {
    runs += 1;
    return tried.filter(({ skip, times }) => skip <= 30 && skip + times > 30).length === 2;
  };
  expect(await reduce(steps, fails)).toEqual(steps.map((step) => ({ ...step, skip: 30, times: 1 })));
  expect(runs).toBeLessThan(20);
});
