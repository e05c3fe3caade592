/** The trials that the search draws from its table, for places that runs are said to have shown. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random.ts';
import { faultNames } from '../../../src/cluster/faults/core/kinds.ts';
import { parseFaultPlan } from '../../../src/cluster/faults/core/parse-plan.ts';
import { withoutFaults } from '../../../src/lab/engine/core/trial.ts';
import { placeOf } from '../../../src/lab/fuzz/core/places.ts';
import { planText } from '../../../src/lab/fuzz/core/plan-text.ts';
import { msOf, outageMsOf } from '../../../src/lab/fuzz/core/timeouts.ts';
import { generatorOf } from '../../../src/lab/fuzz/setups.ts';

const onApp = { members: ['pod/app'], nodes: ['worker-a'] };
const onDatabase = { members: ['pod/db'], nodes: ['worker-b'], isServer: true };
const request = (name: string, details = {}) =>
  placeOf('socket', `any pod sends ${name}`, { ...onDatabase, count: 20, repliesMs: [7, 9, 40], ...details });
const charge = request('POST /charge');
const write = placeOf('file', 'any pod sends write /data/state', { ...onApp, count: 5 });
const service = [
  charge,
  write,
  placeOf('pod', 'pod/app', { ...onApp, others: ['pod/db'] }),
  placeOf('pod', 'pod/db', { ...onDatabase, others: ['pod/app'] }),
  placeOf('workload', 'pod/app-*', onApp),
  placeOf('workload', 'pod/db-*', onDatabase),
  placeOf('node', 'worker-a', { nodes: ['worker-a'] }),
  placeOf('node', 'worker-b', { nodes: ['worker-b'], isServer: true }),
];
const withEtcd = ['leader', 'every master'].map((name) =>
  placeOf('master', name, { servers: ['every master/store'], others: ['pod/app'] }),
);
const everyFaultHappens = ({ steps }) =>
  steps.map((step, index) => ({ step: index, fromMs: index * 100_000, lastedMs: outageMsOf(step) }));

function search(
  options = {},
  {
    runs = 100,
    placesOf = (_) => service,
    happenedIn = everyFaultHappens,
    seed = 1,
    ttlsMs = [],
    breaks = (_) => false,
  } = {},
) {
  const labTest = { runtime: 'worker', nodes: 2, workloads: [{ run() {} }], ...options };
  const generator = generatorOf(labTest as never, { module: null, options: {} }, new Random(seed));
  const timeouts = { ofProgramMs: [2_000, 3_000, 15_000], ofClientsMs: [] };
  const trials = Array.from({ length: runs }, () => {
    const trial = generator.next();
    if (trial.steps.length > 0) parseFaultPlan({ steps: trial.steps });
    const seen = { places: placesOf(trial), ttlsMs, isTruncated: false };
    const ofCluster = { messages: 1, injectionPoints: [], clients: [], actors: [], newPoints: 0, hasFailed: false };
    // A run that ends at a violation has no report of its faults.
    const result = breaks(trial) ? { hasFailed: true, isBrokenByFault: true } : { happened: happenedIn(trial) };
    generator.learn(trial, { ...ofCluster, seen, timeouts, ...result });
    return trial;
  });
  const steps = trials.flatMap((trial) => trial.steps);
  return { generator, trials, steps, plans: trials.map(planText).join('\n'), ...generator.covered() };
}

const untriedOf = ({ singleFaults }) => singleFaults.filter(({ runs }) => runs === 0);

test('the first run has no faults, and so has one in 32, even if faults are excluded', () => {
  const { trials } = search({ excludeFaults: ['pause', 'kill'] });
  expect(trials.flatMap(({ steps }, index) => (steps.length === 0 ? [index] : []))).toEqual([0, 32, 64, 96]);
});

test('a request is held briefly, and beyond the longest of each group of similar timeouts', () => {
  const holds = search().singleFaults.filter(({ place, fault }) => place === charge.name && fault === 'hold');
  expect(holds.map(({ duration }) => duration)).toEqual(['brief', 'beyond 15s', 'beyond 3s']);
});

test('the runs that a search says are left try all single faults', () => {
  const early = search({}, { runs: 10 });
  expect(untriedOf(early).length).toBeGreaterThan(20);
  expect(untriedOf(search({}, { runs: 10 + early.runsLeft + 1 }))).toEqual([]);
  expect(untriedOf(search({}, { runs: 10 + early.runsLeft - 5 }))).not.toEqual([]);
});

test('the first long pause of a pod is that of every pod, with any seed', () => {
  const everyPod = placeOf('pod', 'every pod', { members: ['pod/app', 'pod/db'] });
  const placesOf = () => [...service.filter(({ type }) => type === 'pod'), everyPod];
  const isLongPause = ({ fault, duration, runs }) => fault === 'pause' && duration !== 'brief' && runs > 0;
  for (let seed = 1; seed <= 10; seed += 1) {
    const { singleFaults } = search({}, { runs: 4, placesOf, seed });
    expect(singleFaults.filter(isLongPause).map(({ place }) => place)).toEqual(['every pod']);
  }
});

test('no single fault is repeated while another is untried', () => {
  const { singleFaults } = search({}, { runs: 25 });
  expect(new Set(singleFaults.map(({ runs }) => runs))).toEqual(new Set([0, 1]));
});

test.each([
  ['never begins', () => []],
  ['ends too early', ({ steps }) => steps.map((_, step) => ({ step, fromMs: step * 10, lastedMs: 1 }))],
])('a fault that %s does not count as tried, and does not hold up the others', (_, happenedIn) => {
  const { singleFaults, plans } = search({}, { runs: 250, happenedIn });
  expect(singleFaults.filter(({ duration, runs }) => duration.startsWith('beyond') && runs > 0)).toEqual([]);
  expect(plans).toMatch(/rollout pod\/app/);
});

test('faults that overlap in a shared run are tried again, each alone', () => {
  const happenedIn = (trial) => everyFaultHappens(trial).map((fault) => ({ ...fault, fromMs: 0 }));
  const placesOf = () => [charge, request('POST /refund')];
  const holdsOf = ({ singleFaults }) => singleFaults.filter(({ fault }) => fault === 'hold').map(({ runs }) => runs);
  const early = search({}, { runs: 3, placesOf, happenedIn });
  expect(early.plans).toMatch(/charge.*refund|refund.*charge/);
  expect(holdsOf(early)).toEqual([0, 0, 0, 0, 0, 0]);
  expect(holdsOf(search({}, { placesOf, happenedIn }))).not.toContain(0);
});

const failingOf = ({ singleFaults }) =>
  singleFaults.filter(({ failures }) => failures > 0).map(({ fault, place, runs }) => [fault, place, runs > 0]);
const losesCharge = ({ steps }) => steps.some(({ when, drop }) => when === charge.name && drop === 'that request');

test('a fault that breaks the test counts as tried and failing, unlike those that shared its run', () => {
  const result = search({}, { placesOf: () => [charge, request('POST /refund')], breaks: losesCharge, runs: 150 });
  expect(failingOf(result)).toEqual([['lose the request', charge.name, true]]);
  expect(untriedOf(result)).toEqual([]);
});

test('shrinking tells which fault of a shared run broke the test, or that none did', () => {
  const { generator, trials } = search({}, { placesOf: () => [charge, request('POST /refund')], runs: 30 });
  const { steps } = trials.find(losesCharge);
  const needed = steps.filter(({ when }) => when === charge.name).slice(0, 1);
  expect(new Set(steps.map(({ when }) => when)).size).toBe(2);
  generator.blame(steps, [{ ...needed[0], skip: 99 }]);
  expect(failingOf(generator.covered())).toEqual([['lose the request', charge.name, true]]);
  generator.blame(steps, []);
  expect(failingOf(generator.covered())).toEqual([]);
});

test.each([
  ['20ms', 'brief'],
  ['20s', 'beyond 15s'],
])('a plan of no row that shrinks to a kill for %s marks that single fault', (lasts, duration) => {
  const { generator } = search({}, { placesOf: () => [placeOf('node', 'node-0', { nodes: ['node-0'] })], runs: 1 });
  const failing = () => generator.covered().singleFaults.filter(({ failures }) => failures > 0);
  const planned = [
    { at: '1s', pause: 'master-0', for: '1s' },
    { at: '2s', kill: 'node-0', for: lasts },
  ];
  generator.blame(planned, planned);
  expect(failing()).toEqual([]);
  generator.blame(planned, planned.slice(1));
  expect(failing()).toEqual([{ place: 'node-0', fault: 'kill the node', duration, runs: 1, failures: 1 }]);
  generator.blame(planned, []);
  expect(failing()).toEqual([]);
});

test('a fault of two steps does not count if only one has happened', () => {
  const happenedIn = (trial) => everyFaultHappens(trial).filter(({ step }) => !('delay' in trial.steps[step]));
  const { singleFaults } = search({}, { runs: 150, happenedIn });
  const runsOf = (name: string) =>
    singleFaults.find(({ place, fault }) => place === charge.name && fault === name).runs;
  expect(runsOf('hold, and kill the sender')).toBe(0);
  expect(runsOf('kill the sender')).toBeGreaterThan(0);
});

test('a request that has not come under a new seed is tried under the seed that has shown it', () => {
  const [first, ...rest] = search({}, { happenedIn: () => [] }).trials;
  const resets = rest.filter(({ steps }) => steps.length > 0 && steps.every(({ drop }) => drop === 'that request'));
  expect(resets.slice(0, 2).map(({ seed }) => seed === first.seed)).toEqual([false, true]);
});

test('with a lease, the run without faults is repeated at full length, and each holder is paused before its rivals', () => {
  const holder = placeOf('holder', 'pod/app', { ...onApp, others: ['pod/db'] });
  const { trials } = search({}, { placesOf: () => [holder], ttlsMs: [15_000] });
  expect(trials.slice(0, 2).map(({ steps, options }) => [steps.length, options.seconds])).toEqual([
    [0, 8],
    [0, 55],
  ]);
  const [first, second] = trials.find(({ steps }) => `${steps[1]?.pause}` === 'pod/db').steps;
  expect(msOf(first.for)).toBeGreaterThan(15_000);
  expect(msOf(second.at)).toBeGreaterThan(msOf(first.at) + msOf(first.for));
});

test('a run outlasts its long fault, unless the test has chosen its length', () => {
  for (const { steps, options } of search().trials)
    expect(options.seconds * 1_000).toBeGreaterThan(Math.max(0, ...steps.map((step) => outageMsOf(step))));
  expect(new Set(search({ seconds: 5 }).trials.map(({ options }) => options.seconds))).toEqual(new Set([5]));
});

test('a sender is paused once even a slow reply has come, for longer than a timeout that has no timer', () => {
  const pause = search().steps.find((step) => step.pause === 'that member' && msOf(step.for) > 30_000);
  expect(pause).toMatchObject({ when: charge.name, at: '61.0ms', overlap: false });
});

test('a write is held while its pod or its node is killed', () => {
  for (const target of ['that member', 'worker-a'])
    expect(search().plans).toMatch(new RegExp(`delay that request .*when ${write.name}.*kill ${target} `));
});

test('a plan keeps the seed of the first run only if it names a pod or a node', () => {
  const [first, ...rest] = search().trials;
  const named = rest.map((trial) => /pod\/|worker-/.test(JSON.stringify(trial.steps)));
  expect(rest.map(({ seed }) => seed === first.seed)).toEqual(named);
  expect(new Set(named).size).toBe(2);
});

test('a place that only a fault reveals is tried with that run as its prefix, and is no single fault', () => {
  const revealed = [request('POST /recover'), placeOf('start', 'start of pod/new', { ...onApp, members: ['pod/new'] })];
  const isDeletion = ({ steps }) => steps.length === 1 && 'deletePods' in steps[0];
  const placesOf = (trial) => (isDeletion(trial) ? [...service, ...revealed] : service);
  const { trials, singleFaults } = search({}, { runs: 200, placesOf });
  const deletion = trials.find(isDeletion);
  for (const target of ['POST /recover', 'pod/new']) {
    const index = trials.findIndex((trial) => planText(trial).includes(target));
    expect(trials[index], target).toMatchObject({ seed: deletion.seed });
    expect(trials[index].steps[0]).toEqual(deletion.steps[0]);
  }
  expect(singleFaults.map(({ place }) => place).join()).not.toMatch(/recover|new/);
});

test('a test that cannot lose pods gets no outage of a node that would evict them', () => {
  const longestOfNode = (options: object) => {
    const { steps } = search(options, { runs: 200 });
    return Math.max(...steps.filter((step) => /worker-/.test(JSON.stringify(step))).map((step) => outageMsOf(step)));
  };
  expect(longestOfNode({})).toBeGreaterThan(15_000);
  expect(longestOfNode({ excludeFaults: ['deletePods'], seconds: 20 })).toBeLessThan(5_000);
});

test('without power failures, only processes are killed', () => {
  const { plans } = search({ excludeFaults: ['powerFailure'] }, { placesOf: () => [...service, ...withEtcd] });
  expect(plans).toContain('kill pod/app');
  expect(plans).not.toMatch(/kill (worker-|every master )/);
  const ofNodes = ['node-0', 'random node', 'every node with zone=a', 'worker-a/runtime', '50% of nodes/runtime'];
  const steps = [...ofNodes, 'pod/node-0', 'every node/kubelet'].map((kill) => ({ kill, for: '1s' }));
  expect(withoutFaults({ steps }, ['powerFailure'], ['worker-a']).steps).toEqual(steps.slice(-2));
});

test('the masters of a service with etcd are killed, paused and isolated, also all at once', () => {
  const { steps } = search({ masters: 3 }, { placesOf: () => withEtcd });
  for (const fault of ['kill', 'pause', 'isolate'])
    expect(steps.map((step) => `${step[fault]}`)).toEqual(expect.arrayContaining(['leader', 'every master']));
});

test('with zeroDowntime, every second run is a rollout or a drain alone, and spares the database', () => {
  const { trials, plans } = search({ zeroDowntime: true });
  const odd = trials
    .filter((_, index) => index % 2 === 1)
    .map((trial) => planText(trial).replace(/ (at|for) .*|\W*\(.*/, ''));
  expect(new Set(odd)).toEqual(new Set(['rollout pod/app', 'drain worker-a']));
  expect(plans).not.toMatch(/rollout pod\/db|drain worker-b/);
});

test('the plans for any places are valid, and have no excluded fault', async () => {
  const watcher = placeOf('watcher', 'pod/app', { ...onApp, servers: ['every master/apiserver'] });
  const vote = placeOf('tell', 'any actor sends tell vote', {
    count: 1_000,
    members: ['actor a'],
    senders: ['actor b'],
  });
  const ofClient = placeOf('socket', 'any client sends GET /', { members: [], count: 1 });
  const places = fc.subarray([...service, ...withEtcd, watcher, vote, ofClient, placeOf('actor', 'actor a')]);
  const excluded = fc.subarray([...faultNames], { maxLength: 5 });
  const seconds = fc.constantFrom(undefined, 0.2, 100);
  const isSound = (seen, excludeFaults, length, seed) => {
    const { steps, trials } = search({ excludeFaults, seconds: length }, { runs: 60, placesOf: () => seen, seed });
    expect(steps.filter((step) => excludeFaults.some((fault) => fault in step))).toEqual([]);
    const duplicatesOf = (trial) => trial.steps.filter((step) => step.duplicate === 'that request');
    for (const trial of trials) expect(duplicatesOf(trial).reduce((sum, { times }) => sum + times, 0)).toBeLessThan(13);
  };
  await fc.assert(fc.property(places, excluded, seconds, fc.integer({ min: 1 }), isSound), { numRuns: 30 });
});
