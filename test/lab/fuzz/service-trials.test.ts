/** The faults that the search draws for a service, from what its runs have shown. */
import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random.ts';
import { parseFaultPlan } from '../../../src/cluster/faults/core/parse-plan.ts';
import { withoutFaults } from '../../../src/lab/engine/core/trial.ts';
import { planText } from '../../../src/lab/fuzz/core/plan-text.ts';
import { msOf, outageMsOf } from '../../../src/lab/fuzz/core/timeouts.ts';
import { generatorOf } from '../../../src/lab/fuzz/setups.ts';

const when = 'any pod sends write /data/state';
const services = {
  pods: [{ name: 'pod/app', node: 'worker-a' }],
  starts: [],
  outcomes: [],
  clients: [],
  requests: [{ when, count: 5, isFileOperation: true, receivers: ['pod/app'], repliesMs: [] }],
  usesApi: false,
  etcdMasters: [],
  leaseMs: 0,
};

function trialsOf(options: object, feedbackOf: (trial) => object = () => ({})) {
  const labTest = { runtime: 'worker', workloads: [{ run() {} }], ...options };
  const generator = generatorOf(labTest as never, { module: null, options: {} }, new Random(1));
  return Array.from({ length: 100 }, () => {
    const trial = generator.next();
    if (trial.steps.length > 0) parseFaultPlan({ steps: trial.steps });
    generator.learn(trial, { services, actors: [], ...feedbackOf(trial) } as never);
    return trial;
  });
}

const plansOf = (options: object) => trialsOf(options).map(planText).join('\n');
const requestOf = (name: string) => ({
  when: `any pod sends ${name}`,
  count: 20,
  receivers: ['pod/app'],
  repliesMs: [7, 9, 40],
});
const timeouts = { ofProgramMs: [15_000], ofClientsMs: [] };
const withRequest = () => ({ services: { ...services, requests: [requestOf('POST /charge')] }, timeouts });

test('a request is first held briefly and beyond the timeouts of the program, in a run that outlasts that', () => {
  const [, { steps, options }] = trialsOf({}, withRequest);
  const hold = { when: 'any pod sends POST /charge', delay: 'that request' };
  expect(steps).toMatchObject(steps.map(() => hold));
  expect(steps[0].skip).toBeUndefined();
  expect(msOf(steps[0].by)).toBeGreaterThan(15_000);
  expect(msOf(steps[1].by)).toBeLessThan(2_000);
  expect(msOf(steps.at(-1).by)).toBeGreaterThan(15_000);
  expect(options.seconds * 1_000).toBeGreaterThan(msOf(steps.at(-1).by));
});

test('in a run of a fixed length, the long hold comes at once', () => {
  const [, { steps }] = trialsOf({ seconds: 8 }, () => ({ ...withRequest(), timeouts: { ofProgramMs: [4_000] } }));
  // The requests between the two steps can overtake the first one.
  expect(steps[1].skip).toBeGreaterThan(steps[0].skip + 1);
  expect(msOf(steps[0].by)).toBeGreaterThan(4_000);
});

test('a sender is paused once even a slow reply has come, for longer than a timeout that has no timer', () => {
  const steps = trialsOf({}, withRequest).flatMap((trial) => trial.steps);
  const pause = steps.find((step) => step.pause === 'that member');
  expect(pause).toMatchObject({ when: 'any pod sends POST /charge', at: '61ms' });
  expect(msOf(pause.for)).toBeGreaterThan(30_000);
});

test('the other pods start again while one is silent for longer than their timeouts', () => {
  const pods = [...services.pods, { name: 'pod/db', node: 'worker-b' }];
  const plans = trialsOf({}, () => ({ services: { ...services, pods }, timeouts })).map(({ steps }) => steps);
  const [pause, kill] = plans.find(([one, other]) => one?.pause === 'pod/db' && `${other?.kill}` === 'pod/app');
  expect(msOf(kill.at)).toBeGreaterThan(msOf(pause.at));
  expect(msOf(pause.at) + msOf(pause.for) - msOf(kill.at) - msOf(kill.for)).toBeGreaterThan(15_000);
});

test('each pod is paused beyond a long timeout, without another fault', () => {
  const alone = trialsOf({}, withRequest)
    .slice(0, 10)
    .flatMap(({ steps }) => (steps.length === 1 ? steps : []));
  expect(msOf(alone.find(({ pause }) => pause === 'pod/app').for)).toBeGreaterThan(15_000);
});

test('excluded faults leave no run empty, and make none longer', () => {
  const trials = trialsOf({ excludeFaults: ['pause', 'kill'] }, withRequest);
  const empty = trials.filter(({ steps }) => steps.length === 0);
  expect(empty.map(({ options }) => options.seconds)).toEqual([8, 8, 8, 8]);
});

test('faults that the test injects itself can be followed up', () => {
  expect(
    trialsOf({}, () => ({ hits: [{ atMs: 2_000 }] }))
      .map(planText)
      .join(),
  ).not.toMatch(/Infinity|NaN/);
});

test('a test that has chosen its length keeps it', () => {
  expect(new Set(trialsOf({ seconds: 5 }, withRequest).map(({ options }) => options.seconds))).toEqual(new Set([5]));
});

test('a test that cannot lose pods gets no outage of a node that would evict them', () => {
  const longestOfNode = (options: object) =>
    Math.max(
      ...trialsOf(options, withRequest)
        .flatMap(({ steps }) => steps.filter((step) => JSON.stringify(step).includes('worker-a')))
        .map((step) => outageMsOf(step)),
    );
  expect(longestOfNode({})).toBeGreaterThan(15_000);
  expect(longestOfNode({ excludeFaults: ['deletePods'] })).toBeLessThan(6_000);
});

test('the requests of a recovery and a replacement pod are aimed at, after the fault that has brought them', () => {
  const replacement = { name: 'pod/new', node: 'worker-b' };
  const recovered = { ...services, starts: [{ ...replacement, atMs: 3_000 }], requests: [requestOf('POST /recover')] };
  const isDeletion = ({ steps }) => steps.some((step) => 'deletePods' in step);
  const trials = trialsOf({}, (trial) => (isDeletion(trial) ? { services: recovered, hits: [{ atMs: 2_000 }] } : {}));
  for (const target of ['POST /recover', 'pod/new']) {
    const aimed = trials.find((trial) => planText(trial).includes(target));
    expect(aimed && isDeletion(aimed), target).toBe(true);
  }
});

test('a write is held while its pod or its node is killed', () => {
  const plans = plansOf({});
  for (const target of ['pod/app', 'worker-a'])
    expect(plans).toMatch(new RegExp(`delay that request .* when ${when}.*kill ${target} .* after ${when}`));
});

test('without power failures, only processes are killed', () => {
  const plans = plansOf({ excludeFaults: ['powerFailure'] });
  expect(plans).toContain('kill pod/app');
  expect(plans).not.toContain('kill worker-a');
  const ofNodes = ['node-0', 'random node', 'every node with zone=a', 'worker-a/runtime', '50% of nodes/runtime'];
  const steps = [...ofNodes, 'pod/node-0', 'every node/kubelet'].map((kill) => ({ kill, for: '1s' }));
  expect(withoutFaults({ steps }, ['powerFailure'], ['worker-a']).steps).toEqual(steps.slice(-2));
});
