/** The trials that a search generates, and its report. */

import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random.ts';
import { faultNames } from '../../../src/cluster/faults/core/kinds.ts';
import { parseFaultPlan } from '../../../src/cluster/faults/core/parse-plan.ts';
import { crashGrammar, crashPoints, type RecordedRequests } from '../../../src/lab/controllers/core/crash-point.ts';
import { clusterFaults, type Trial } from '../../../src/lab/engine/core/trial.ts';
import { ControllerGenerator } from '../../../src/lab/fuzz/core/controller-generator.ts';
import { clusterLabels, labelsOfCluster } from '../../../src/lab/fuzz/core/draw-cluster.ts';
import type { Feedback } from '../../../src/lab/fuzz/core/feedback.ts';
import { Fuzzer } from '../../../src/lab/fuzz/core/fuzzer.ts';
import { fuzzReport } from '../../../src/lab/fuzz/core/report.ts';
import { type Setup, sizeLabels, WorkloadGenerator } from '../../../src/lab/fuzz/core/workload-generator.ts';
import { bareVerdict, type Finding, unknownFinding } from '../../../src/lab/stress/core/verdict.ts';

const injectionPoints = ['append', 'vote', 'snapshot'].map((kind, index) => ({
  number: index + 1,
  kind,
  members: ['master-0'],
}));

/** Each run of the setup has this number of messages. */
function setupWith(messages: number): Setup {
  return { module: null, options: { messages }, masters: 3, nodes: 1, parts: ['store'], seconds: 3 };
}

function drawn(setups: readonly Setup[], count: number, seen: Partial<Feedback> = {}): readonly Trial[] {
  const generator = new WorkloadGenerator(setups, new Random(1));
  return Array.from({ length: count }, () => {
    const next = generator.next();
    const messages = Number(next.options['messages']);
    generator.learn(next, {
      messages,
      newPoints: 1,
      hasFailed: false,
      injectionPoints,
      actors: [],
      clients: ['client-0'],
      ...seen,
    });
    return next;
  });
}

test('equal seeds draw equal tests, whose plans are valid', () => {
  const tests = drawn([setupWith(1_000)], 200);
  expect(drawn([setupWith(1_000)], 200)).toEqual(tests);
  for (const each of tests) expect(() => parseFaultPlan(clusterFaults(each))).not.toThrow();
});

test('every kind of fault is drawn early, also for clients, nodes and parts of masters', () => {
  const steps = drawn([setupWith(1_000)], 150).flatMap((each) => each.steps);
  expect(faultNames.filter((name) => !steps.some((step) => name in step))).toEqual(['rollout', 'drain', 'upgrade']);
  for (const target of [{ pause: 'client-0' }, { isolate: 'client-0' }, { kill: 'node-0' }, { kill: 'leader/store' }])
    expect(steps).toContainEqual(expect.objectContaining(target));
});

test('controllers that have written, and children once there were some, get each of their faults', () => {
  const trials = drawn([setupWith(1_000)], 250, {
    actors: ['chat'],
    hasChildren: true,
    controllers: ['job-controller'],
  });
  for (const each of trials) expect(() => parseFaultPlan(clusterFaults(each))).not.toThrow();
  const steps = trials.flatMap((each) => each.steps);
  for (const target of ['controllers leader/controllers/job-controller', 'random child'])
    for (const fault of ['kill', 'pause', 'slow', 'isolate'])
      expect(steps).toContainEqual(expect.objectContaining({ [fault]: target }));
  expect(JSON.stringify(drawn([setupWith(1_000)], 150))).not.toMatch(/child|controllers\//);
});

test('a setup without a number of masters gets one to five, and learners', () => {
  const sizes = drawn([{ ...setupWith(1_000), masters: null }], 150).flatMap(({ options }) => sizeLabels(options));
  expect(new Set(sizes)).toEqual(new Set(['1 master', '2 masters', '3 masters', '4 masters', '5 masters', 'learners']));
});

test('it also gets no shortcuts, other control planes, a load balancer and upgrades', () => {
  const trials = drawn([{ ...setupWith(1_000), masters: null }], 400);
  expect(new Set(trials.flatMap(({ options }) => labelsOfCluster(options)))).toEqual(new Set(clusterLabels));
  expect(trials.some(({ steps }) => steps.some((step) => 'upgrade' in step))).toBe(true);
  for (const each of trials) expect(() => parseFaultPlan(clusterFaults(each))).not.toThrow();
});

test('short runs come first', () => {
  expect(drawn([setupWith(1_000)], 3).map(({ options }) => options['seconds'])).toEqual([0.4, 1.5, 3]);
});

test('a setup whose runs cost nine times as much gets a ninth of the runs', () => {
  const tests = drawn([setupWith(1_000), setupWith(9_000)], 100);
  expect(tests.filter(({ options }) => options['messages'] === 9_000)).toHaveLength(10);
});

test('earlier runs get one more fault, at kinds of messages that had none yet', () => {
  const tests = drawn([setupWith(1_000)], 50);
  const messageOf = (trial: Trial) => clusterFaults(trial)?.steps.at(-1)?.message;
  const continued = tests.filter((each) => messageOf(each) !== undefined);
  const [first, second] = continued.map(messageOf);
  expect(second).toBeDefined();
  expect(second).not.toBe(first);
  for (const each of continued) expect(tests).toContainEqual({ ...each, steps: each.steps.slice(0, -1) });
});

test('runs that have not ended count, so that several threads do not all take the same setup', () => {
  const generator = new WorkloadGenerator([setupWith(1), setupWith(2)], new Random(1));
  expect([generator.next(), generator.next()].map(({ options }) => options['messages'])).toEqual([1, 2]);
});

const plain: RecordedRequests = { requests: ['list', 'create', 'update'], watches: ['pods'] };
/** After a crash, the controller lists again, and can then get an old reply. */
const restarted: RecordedRequests = {
  requests: [...plain.requests, 'list'],
  behind: [0, 0, 0, 1],
  watches: ['pods', 'pods'],
};

const crashesOf = (trial: Trial): string => crashGrammar.text(crashGrammar.faultsOf(trial));

function drawnForController(count: number, fails: (crashes: string) => boolean = () => false): readonly Trial[] {
  const generator = new ControllerGenerator({ module: 'operator.mjs', options: {} }, new Random(1));
  return Array.from({ length: count }, () => {
    const next = generator.next();
    const crashes = crashesOf(next);
    const requests = crashes.includes('crash') ? restarted : plain;
    generator.learn(next, {
      messages: 1,
      newPoints: 0,
      hasFailed: fails(crashes),
      injectionPoints: [],
      actors: [],
      clients: [],
      requests,
    });
    return next;
  });
}

test('a controller runs without faults first, then with each single fault', () => {
  const singles = crashPoints(plain).map((point) => crashGrammar.text([point]));
  const [first, ...others] = drawnForController(singles.length + 1).map(crashesOf);
  expect(first).toBe('');
  expect(others.toSorted()).toEqual(singles.toSorted());
});

test('a fault that only another one makes possible is in the first pair', () => {
  const pair = drawnForController(100).find(
    (each) => crashGrammar.faultsOf(each).length === 2 && !/conflict|late/.test(crashesOf(each)),
  );
  expect(pair && crashesOf(pair)).toMatch(/^crash .*, then stale answer to request 4 by 1$/);
});

test('no test of a controller comes twice, and each extends a run that has passed', () => {
  const fails = (crashes: string): boolean => crashes.includes('refusal');
  const tests = drawnForController(500, fails);
  const seen = new Set<string>();
  for (const each of tests) {
    const points = crashGrammar.faultsOf(each);
    const earlier = crashGrammar.text(points.slice(0, -1));
    if (points.length > 0) expect(seen.has(`${each.seed} ${earlier}`) && !fails(earlier)).toBe(true);
    seen.add(`${each.seed} ${crashesOf(each)}`);
  }
  expect(seen.size).toBe(tests.length);
  expect(new Set(tests.map((each) => crashGrammar.faultsOf(each).length))).toEqual(new Set([0, 1, 2, 3]));
  expect(new Set(tests.map(({ seed }) => seed)).size).toBeGreaterThan(1);
});

const progress = { seconds: 60, threads: 2, runs: 1_240, endless: 0, situations: 3, quietSeconds: 12, failures: 0 };
const ran = { messages: 1, points: [], rare: [], faults: [], injectionPoints: [], actors: [], clients: [] };

function reportAfter(...runs: readonly { faults: readonly string[]; findings?: readonly Finding[] }[]) {
  const fuzzer = new Fuzzer(new WorkloadGenerator([setupWith(1)], new Random(1)));
  for (const { faults, findings = [] } of runs) {
    const verdict = {
      ...bareVerdict(findings, 1, 0),
      workloads: [{ workload: 'pods', clients: 1, rate: 1, outcomes: {} }],
    };
    fuzzer.learn(fuzzer.next(), { verdict, coverage: { ...ran, faults } });
  }
  return fuzzReport([], [], { ...progress, rare: fuzzer.rare }, fuzzer.gaps());
}

test('a report names what no run has tried or reached', () => {
  const { text, neverTried, ok } = reportAfter({ faults: ['kill of a master', 'compact'] });
  expect(ok).toBe(true);
  expect(neverTried).toContain('pause of a client');
  expect(neverTried).not.toContain('compact');
  expect(text).toMatch(
    /^60 s, 2 threads: 1,240 runs; coverage last grew 12 s ago\nFaults and setups never tried: .*\nRecovery paths never reached .*\nNo failure found.$/,
  );
});

test('a search proves nothing without a fault, or if a workload was never served', () => {
  const unserved = { faults: ['compact'], findings: [unknownFinding('pods', 'it was tested', 'nothing succeeded')] };
  expect(reportAfter({ faults: [] })).toMatchObject({ outcome: 'unknown', doubts: ['no fault was injected'] });
  expect(reportAfter(unserved)).toMatchObject({ ok: false, text: expect.not.stringContaining('No failure') });
  expect(reportAfter(unserved, { faults: [] }).ok).toBe(true);
});

test('an undecided run makes the search undecided', () => {
  const run = {
    claim: 'cluster: a run ends',
    runs: 2,
    firstRun: 1,
    story: [],
    placed: null,
    wrong: 'A loop.',
    file: 'a.json',
  };
  const gaps = { neverTried: [], neverReached: [], checks: [], warnings: [], doubts: [] };
  const { outcome, text } = fuzzReport([], [run], { ...progress, rare: new Set() }, gaps);
  expect(outcome).toBe('unknown');
  expect(text.split('\n').slice(1)).toEqual([
    'UNKNOWN  cluster: a run ends (2 runs). A loop.',
    'Run it again: threemaster lab replay a.json',
  ]);
});
