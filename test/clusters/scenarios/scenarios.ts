/** The scenarios of `npm run sim`. In all but `replicas` and `lifecycle`, a seed draws a trial of the lab. */

import { must } from '../../../src/base/assert.ts';
import { Random } from '../../../src/base/random.ts';
import type { Cluster } from '../../../src/cluster/cluster.ts';
import type { FaultStep } from '../../../src/cluster/faults/core/plan.ts';
import type { FaultReport } from '../../../src/cluster/faults/core/report.ts';
import type { ClusterOptions } from '../../../src/cluster/options/options.ts';
import { convergenceClaims } from '../../../src/lab/checks/core/convergence.ts';
import type { Trial } from '../../../src/lab/engine/core/trial.ts';
import { undecidedOf, violationsOf } from '../../../src/lab/engine/core/violation.ts';
import { writeFailure } from '../../../src/lab/engine/failure-file.ts';
import { runTrial } from '../../../src/lab/engine/run-trial.ts';
import type { FaultChoice } from '../../../src/lab/fuzz/core/draw-faults.ts';
import { drawChoice, drawLasting, drawSteps, faultChoices } from '../../../src/lab/fuzz/core/draw-faults.ts';
import { bareCluster, paced } from '../../../src/lab/stress/catalog.ts';
import { lifecycleMarks, runLifecycle } from './lifecycle/run.ts';
import { ClusterMarks } from './marks.ts';
import { replicaMarks, runReplicas } from './replicas/run.ts';
import type { Scenario, ScenarioResult, Trace } from './scenario.ts';
import { Tally } from './tally.ts';

interface TrialScenario extends Scenario {
  trial(seed: number): Trial;
}

interface Design extends Omit<Scenario, 'run'> {
  readonly masters: readonly number[];
  readonly nodes: readonly number[];
  readonly workloads: Parameters<typeof paced>[0];
  /** Default: all kinds. */
  readonly faults?: readonly string[];
  /** Default: a cluster with all its parts. */
  readonly cluster?: (random: Random) => ClusterOptions;
}

const majorityChance = 0.3;
const lastingChance = 0.4;

/** Sizes are small, so that snapshots, compactions and new segments are frequent. */
export const storeScenario = trialScenario({
  name: 'store',
  searchSeeds: 60,
  expectedMarks: [
    'leader killed',
    'majority killed',
    'a snapshot sent to a follower',
    'a refused vote',
    'compacted',
    'leaseNotFound',
    'outcomeUnknown',
    'stopped',
  ],
  masters: [1, 3, 3, 3, 3, 5],
  nodes: [0],
  workloads: ['registers', 'transfers', 'leases', 'elections', 'handovers', 'ranges'],
  cluster: (random) => ({
    ...bareCluster,
    store: {
      snapshotEveryEntries: random.integer(10, 80),
      catchUpEntries: random.pick([0, 5, 20, 100]),
      segmentBytesMax: random.pick([500, 2_000, 20_000]),
      requestTimeoutMs: random.pick([500, 1_500]),
      leaseCheckpointMs: random.pick([150, 700, 60_000]),
      historyMs: random.pick([800, 60_000]),
    },
  }),
});

export const clusterScenario = trialScenario({
  name: 'cluster',
  searchSeeds: 60,
  expectedMarks: [
    'leader killed',
    'majority killed',
    'rolled deployments',
    'evicted by the node controller',
    'status 504',
    'converged',
  ],
  masters: [3],
  nodes: [3, 4, 5],
  workloads: ['apps', 'reads'],
});

/** With these faults, the pods on the last node must not be disturbed. */
const workloadsScenario = trialScenario({
  name: 'workloads',
  searchSeeds: 40,
  expectedMarks: [
    'leader killed',
    'rolled deployments',
    'rolled statefulsets',
    'rolled daemonsets',
    'evicted by request',
    'drained',
    'disk attachment requested',
    'evicted by the node controller',
    'converged',
  ],
  masters: [3],
  nodes: [3, 4, 5],
  workloads: ['apps', 'service', 'reads'],
  faults: ['kill', 'pause', 'isolate', 'partition'],
});

export const mastersScenario = trialScenario({
  name: 'masters',
  searchSeeds: 30,
  expectedMarks: ['masterAdded', 'masterRemoved', 'leader removed', 'converged'],
  masters: [1, 1, 2, 3],
  nodes: [1],
  workloads: ['masters', 'registers', 'counters', 'pods', 'reads'],
  faults: ['kill', 'pause', 'isolate'],
});

/** The workload draws the faults of its actors itself. These hit the store, which has their locks. */
const actorsScenario = trialScenario({
  name: 'actors',
  searchSeeds: 60,
  expectedMarks: ['leader killed'],
  masters: [1, 1, 3],
  nodes: [0],
  workloads: ['actors'],
  faults: ['kill', 'pause', 'isolate'],
  cluster: () => ({ kubernetes: false }),
});

const replicasScenario: Scenario = {
  name: 'replicas',
  searchSeeds: 300,
  expectedMarks: replicaMarks,
  run: async (seed, trace) => runReplicas(seed, trace),
};

const lifecycleScenario: Scenario = {
  name: 'lifecycle',
  searchSeeds: 60,
  expectedMarks: lifecycleMarks,
  run: runLifecycle,
};

export const scenarios: ReadonlyMap<string, Scenario> = new Map(
  [
    replicasScenario,
    storeScenario,
    clusterScenario,
    workloadsScenario,
    mastersScenario,
    actorsScenario,
    lifecycleScenario,
  ].map((one) => [one.name, one]),
);

function trialScenario(design: Design): TrialScenario {
  const { name, searchSeeds, expectedMarks } = design;
  const trial = (seed: number): Trial => drawTrial(design, seed);
  return { name, searchSeeds, expectedMarks, trial, run: (seed, trace) => run(name, trial(seed), trace) };
}

function drawTrial(design: Design, seed: number): Trial {
  const random = new Random(seed, 'scenario');
  const [masters, nodes, seconds] = [random.pick(design.masters), random.pick(design.nodes), random.integer(4, 9)];
  const threadsPerMaster = random.pick([1, 2, 3]);
  const threads = { threadsPerMaster, mastersPerThread: threadsPerMaster === 1 ? random.pick([1, 2, 3]) : 1 };
  const store = { snapshotEveryEntries: random.pick([20, 100, 10_000]), catchUpEntries: 10 };
  const cluster = { store, ...design.cluster?.(random), masters, nodes, ...threads };
  const names = {
    master: ['random master'],
    node: Array.from({ length: nodes - 2 }, (_, index) => `node-${index}`),
    part: nodes === 0 ? ['store'] : ['store', 'apiserver', 'controllers', 'scheduler'],
    actor: [],
    controller: [],
    child: [],
    client: design.workloads?.includes('elections') ? ['random client'] : [],
  };
  const allowed = faultChoices.filter(({ fault }) => design.faults?.includes(fault) ?? true);
  const choose = (): FaultChoice => must(drawChoice(names, random, allowed), 'a scenario has faults of masters');
  // One of the kinds is drawn without its weight, so that rare ones come, too.
  const chosen = [choose(), choose(), random.pick(allowed.filter(({ target }) => names[target].length > 0))] as const;
  const at = (): string => `${random.integer(0, seconds * 800)}ms`;
  const outages: FaultStep[] = [
    { at: at(), kill: `majority of masters${random.pick(['', '/store'])}`, for: random.pick(['500ms', '2s', '7s']) },
    { at: at(), pause: 'cluster', for: random.pick(['200ms', '4s']) },
  ];
  const lasting = [names.master, names.node.slice(0, 1)].flat().filter(() => random.chance(lastingChance));
  const steps = [
    ...drawSteps(chosen, names, seconds, random),
    ...outages.filter(() => random.chance(majorityChance)),
    ...lasting.map((target) => drawLasting(target, seconds, random)),
  ];
  const options = { ...cluster, seconds, liveness: true, workloads: paced(design.workloads) };
  return { seed, subject: 'workloads', module: null, options, steps };
}

async function run(scenario: string, trial: Trial, trace: Trace = () => {}): Promise<ScenarioResult> {
  const marks = new ClusterMarks();
  let [virtualMs, steps] = [0, 0];
  const onCluster = (cluster: Cluster): void => {
    const { events$, logs$ } = cluster.inspection;
    const say = (line: string): void => trace(`${cluster.nowMs().toFixed(1).padStart(9)} ${line}`);
    events$.subscribe((event) => marks.takeEvent(event, cluster.masters()));
    logs$.subscribe(({ actor, level, message, fields }) => {
      if (level !== 'debug') say(`${actor} ${level} ${message} ${JSON.stringify(fields)}`);
    });
    must(cluster.inspection.universe, 'it is simulated').messages.listeners.add((message) => {
      [virtualMs, steps] = [message.atMs, message.number];
      marks.takeMessage(message);
    });
  };
  const { verdict, trace: traceHash } = await runTrial(trial, { onCluster });
  trace(verdict.text);
  if (verdict.findings.some(({ claim, outcome }) => claim === convergenceClaims.pods && outcome === 'holds'))
    marks.reached.add('converged');
  const found = [...violationsOf(verdict), ...undecidedOf(verdict)];
  const [violation] = found;
  const file = violation && writeFailure(`${scenario}-${trial.seed}.json`, { trial, trace: traceHash, violation });
  const injected = new Tally();
  for (const { fault } of (verdict.faults as FaultReport | undefined)?.faults ?? []) injected.add(fault);
  return {
    scenario,
    seed: trial.seed ?? 0,
    options: trial.options,
    injected: injected.toRecord(),
    marks: marks.reached.toRecord(),
    operations: Object.fromEntries(
      verdict.workloads.map(({ workload, outcomes }) => [workload, outcomes.done?.count ?? 0]),
    ),
    virtualMs,
    steps,
    traceHash: traceHash ?? '',
    violations: found.map(({ claim, text }) => `${claim}: ${text}`),
    ...(file === undefined ? {} : { file }),
  };
}
