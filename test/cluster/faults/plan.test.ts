/**
 * Fault plans as data: valid and invalid ones, the same results with the JSON schema, and the times and targets of
 * faults.
 */

import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { faultPlanSchemaText } from '../../../scripts/limits.ts';
import { repositoryText } from '../../../scripts/repository-text.ts';
import { Random } from '../../../src/base/random.ts';
import { faultKinds, faultNames } from '../../../src/cluster/faults/core/kinds.ts';
import { type PlannedStep, parseFaultPlan } from '../../../src/cluster/faults/core/parse-plan.ts';
import { FaultPlanError } from '../../../src/cluster/faults/core/plan-error.ts';
import { readyFaultPlans } from '../../../src/cluster/faults/core/ready-plans.ts';
import { faultPlanSchema } from '../../../src/cluster/faults/core/schema.ts';
import { chooseTargets, type Membership, readTarget } from '../../../src/cluster/faults/core/targets.ts';
import { beginsOf, momentsOf } from '../../../src/cluster/faults/core/timing.ts';
import { fits } from './json-schema.ts';

const schema = faultPlanSchema() as Record<string, unknown>;

function stepOf(step: object): PlannedStep {
  return parseFaultPlan({ steps: [step] }).steps[0] as PlannedStep;
}

function errorOf(plan: unknown): Pick<FaultPlanError, 'path' | 'expected' | 'came'> {
  try {
    parseFaultPlan(plan);
  } catch (error) {
    if (error instanceof FaultPlanError) return { path: error.path, expected: error.expected, came: error.came };
    throw error;
  }
  throw new Error('the plan was taken');
}

test('the schema in the package is the one of the parser; otherwise run npm run docs', () => {
  expect(repositoryText('docs/fault-plan.schema.json')).toBe(faultPlanSchemaText());
});

describe('what is wrong is said with its place, what was expected and what came', () => {
  const kill = { kill: 'leader', for: '1s' };
  test.each<readonly [plan: unknown, path: string, expected: string, came: string]>([
    [null, '', 'an object with steps', 'null'],
    [{}, 'steps', 'a list of steps', 'nothing'],
    [{ steps: [] }, 'steps', 'a list of steps', '[]'],
    [{ steps: [kill, 'kill'] }, 'steps[1]', 'an object', '"kill"'],
    [{ sed: 1, steps: [kill] }, '', 'one of the fields name, description, seed, timeout, steps', 'sed'],
    [{ seed: -1, steps: [kill] }, 'seed', 'a non-negative integer', '-1'],
    [{ steps: [{ kill: 'leader' }] }, 'steps[0].for', 'a duration such as 500ms, 3s or 1m', 'nothing'],
    [{ steps: [{ kill: 'leader', for: '3 s' }] }, 'steps[0].for', 'a duration such as 500ms, 3s or 1m', '"3 s"'],
    [
      { steps: [{ ...kill, pause: 'leader' }] },
      'steps[0]',
      expect.stringMatching(/^exactly one of the faults kill/) as never,
      'kill and pause',
    ],
    [
      { steps: [{ at: '1s' }] },
      'steps[0]',
      expect.stringMatching(/^exactly one of the faults kill/) as never,
      'only at',
    ],
    [
      { steps: [{ ...kill, chance: 1 }] },
      'steps[0]',
      expect.stringMatching(/^one of the fields name, at/) as never,
      'chance',
    ],
    [{ steps: [{ ...kill, every: '1s' }] }, 'steps[0].times', 'the number of faults', 'nothing'],
    [{ steps: [{ ...kill, times: 2 }] }, 'steps[0]', 'every, within or when together with times', 'none of them'],
    [
      { steps: [{ addMasters: 1, until: 'nodeLost' }] },
      'steps[0].for',
      'a maximum duration, which until requires',
      'nothing',
    ],
    [
      { steps: [{ ...kill, kill: 'that member' }] },
      'steps[0].when',
      "the trigger that 'that member' refers to",
      'nothing',
    ],
    [
      { steps: [{ ...kill, until: 'web is Ready' }] },
      'steps[0].until',
      expect.stringContaining('or a state') as never,
      '"web is Ready"',
    ],
    [{ steps: [{ ...kill, after: 'x' }] }, 'steps[0].after', 'the name of an earlier step', '"x"'],
    [
      { steps: [{ ...kill, when: 'soon' }] },
      'steps[0].when',
      expect.stringMatching(/^one of leaderElected/) as never,
      '"soon"',
    ],
  ])('%j', (plan, path, expected, came) => {
    expect(errorOf(plan)).toEqual({ path, expected, came });
  });
});

/** Values that some field takes, and some that none does. */
const values = fc.constantFrom<unknown>(
  '0s', '500ms', '-3s', '1.5m', 0, 1, 3, 0.5, -1, 11, 1e12, '', 'leader', 'every node/kubelet', '30% of nodes', '0% of nodes', 'random node with zone=a', 'random master with zone=a',
  'random pod', 'every pod with app in (web, shop) in prod', 'random pod in Prod',
  'Master-0', ['master-0', 'follower'], [], [['leader'], 'every master'], ['10ms', '20ms'], ['10ms'], true, null, {}, 'first', 'killed',
); // biome-ignore format: a table

test('the schema accepts the plans that the parser accepts', async () => {
  const fields = Object.values(faultKinds).flatMap(({ needs, may }) => Object.keys({ ...needs, ...may }));
  const names = [...new Set([...fields, 'name', 'at', 'when', 'after', 'times', 'every', 'within', 'other'])];
  const step = fc.record({
    fault: fc.constantFrom(...faultNames),
    subject: values,
    rest: fc.dictionary(fc.constantFrom(...names), values, { maxKeys: 4 }),
    isWhole: fc.boolean(),
  });
  const whole = { for: '1s', by: '5ms', chance: 0.5, rate: 2 } as const;
  let taken = 0;
  const agrees = ({
    fault,
    subject,
    rest,
    isWhole,
  }: {
    fault: (typeof faultNames)[number];
    subject: unknown;
    rest: object;
    isWhole: boolean;
  }): boolean => {
    const needs = Object.keys(faultKinds[fault].needs) as (keyof typeof whole)[];
    const needed = isWhole ? Object.fromEntries(needs.map((name) => [name, whole[name]])) : {};
    const plan = {
      steps: [
        { name: 'first', kill: 'leader', for: 1 },
        { ...needed, [fault]: subject, ...rest },
      ],
    };
    const isTaken = isParsed(plan);
    if (isTaken) taken += 1;
    // What `after` names is beyond a schema.
    const { after = 'first' } = rest as { after?: unknown };
    return after !== 'first' || fits(plan, schema) === isTaken;
  };
  await fc.assert(fc.property(step, agrees), { numRuns: 5_000, seed: 1 });
  expect(taken).toBeGreaterThan(100);
});

function isParsed(plan: unknown): boolean {
  try {
    parseFaultPlan(plan);
    return true;
  } catch (error) {
    if (error instanceof FaultPlanError) return false;
    throw error;
  }
}

test.each(Object.entries(readyFaultPlans))('the ready plan %s is right', (_name, plan) => {
  expect(parseFaultPlan(plan).steps).toHaveLength(plan.steps.length);
  expect(fits(plan, schema)).toBe(true);
});

test.each<readonly [timing: object, begins: readonly number[], moments: number]>([
  [{}, [0], 1],
  [{ at: '2s' }, [2_000], 1],
  [{ at: 500, every: '1s', times: 3 }, [500, 1_500, 2_500], 1],
  [{ when: 'killed', times: 3, at: '1s' }, [1_000], 3],
  [{ when: 'killed', times: 2, every: '1s' }, [0, 1_000], 1],
])('faults with %j begin after %j ms, at %i moments', (timing, begins, moments) => {
  const step = stepOf({ kill: 'leader', for: '1s', ...timing });
  expect([beginsOf(step, new Random(1)), momentsOf(step)]).toEqual([begins, moments]);
});

test('random times are within their bounds, in order, and the same for equal seeds', () => {
  const step = stepOf({ at: '1s', within: '10s', times: 50, kill: 'leader', for: '1s' });
  const begins = beginsOf(step, new Random(1));
  expect(begins).toEqual(beginsOf(step, new Random(1)));
  expect(begins).not.toEqual(beginsOf(step, new Random(2)));
  expect(begins).toEqual(begins.toSorted((left, right) => left - right));
  expect([Math.min(...begins) >= 1_000, Math.max(...begins) < 11_000, begins.length]).toEqual([true, true, 50]);
});

describe('targets', () => {
  const cast: Membership = {
    masters: ['master-0', 'master-1', 'master-2'],
    nodes: ['node-0', 'node-1', 'node-2', 'node-3'],
    labels: new Map([
      ['node-1', { zone: 'a' }],
      ['node-3', { zone: 'a', 'topology.kubernetes.io/region': 'eu' }],
    ]),
    leaders: { store: 'master-1', controllers: 'master-0', scheduler: null },
  };
  const chosen = (...texts: readonly string[]): unknown => {
    const found = chooseTargets(
      texts.map((text) => readTarget(text) ?? { type: 'name', name: `?${text}` }),
      cast,
      new Random(1),
    );
    return found.type === 'chosen' ? found.names : found.reason;
  };
  test.each<readonly [text: string, want: unknown]>([
    ['master-7', ['master-7']],
    ['leader', ['master-1']],
    ['leader/store', ['master-1/store']],
    ['controllers leader', ['master-0']],
    ['scheduler leader', 'no master leads the scheduler'],
    ['every follower', ['master-0', 'master-2']],
    ['every node/kubelet', ['node-0/kubelet', 'node-1/kubelet', 'node-2/kubelet', 'node-3/kubelet']],
    ['every node with zone=a', ['node-1', 'node-3']],
    ['every node/kubelet with !zone', ['node-0/kubelet', 'node-2/kubelet']],
    ['100% of nodes with zone in (a,b),topology.kubernetes.io/region', ['node-3']],
    ['random node with zone=b', 'there is no node with zone=b to choose from'],
  ])('%s is %j', (text, want) => {
    expect(chosen(text)).toEqual(want);
  });
  test.each(['every node with', 'every node with =a', 'every master with zone=a', 'leader with zone=a'])(
    '%s is no target',
    (text) => {
      expect(readTarget(text)).toBeUndefined();
    },
  );
  test('shares are rounded up, and no member is chosen twice', () => {
    expect(chosen('30% of nodes')).toHaveLength(2);
    expect(chosen('majority of masters')).toHaveLength(2);
    expect(new Set(chosen('random master', 'random master', 'random master') as string[]).size).toBe(3);
    expect(chosen('every master', 'random master')).toBe('there is no master to choose from');
  });
});

test.each(['timeout', 'patience'])('%s says how long a plan waits for its steps', (name) => {
  expect(parseFaultPlan({ [name]: '5s', steps: [{ kill: 'leader', for: '1s' }] }).maxWaitMs).toBe(5_000);
});
