/** The scenarios of `npm run sim`. Each seed draws a trial of the laboratory: a cluster, workloads and a fault plan. */

import { must } from '../../../src/base/assert.ts';
import { Random } from '../../../src/base/random.ts';
import { type Cluster, partsOf, runningOf } from '../../../src/cluster/cluster.ts';
import type { FaultStep } from '../../../src/cluster/core/faults/plan.ts';
import type { FaultReport } from '../../../src/cluster/core/faults/report.ts';
import type { SimulatedFabric } from '../../../src/cluster/fabric/simulated-fabric.ts';
import type { ClusterOptions } from '../../../src/cluster/options/options.ts';
import type { ApiRequest } from '../../../src/kubernetes/protocol/apiserver.ts';
import { raftMessageOf } from '../../../src/lab/core/engine/flood.ts';
import type { Trial } from '../../../src/lab/core/engine/trial.ts';
import { undecidedOf, violationsOf } from '../../../src/lab/core/engine/violation.ts';
import type { FaultChoice } from '../../../src/lab/core/fuzz/draw-faults.ts';
import { drawChoice, drawLasting, drawSteps, faultChoices } from '../../../src/lab/core/fuzz/draw-faults.ts';
import { rareMessage } from '../../../src/lab/core/fuzz/rare-situations.ts';
import { writeFailure } from '../../../src/lab/engine/failure-file.ts';
import { runTrial } from '../../../src/lab/engine/run-trial.ts';
import { bareCluster, paced } from '../../../src/lab/stress/catalog.ts';
import { operation } from '../../../src/runtime/host/envelope.ts';
import type { SentMessage } from '../../../src/runtime/host/inspector.ts';
import type { Scenario, ScenarioResult, Trace } from '../scenario.ts';
import { Tally } from '../tally.ts';

interface Design {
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
export const storeScenario = scenarioOf(
  'store',
  ['a snapshot sent to a follower', 'a refused vote', 'compacted', 'leaseNotFound', 'outcomeUnknown', 'stopped'],
  {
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
  },
);

export const clusterScenario = scenarioOf(
  'cluster',
  ['patch deployments', 'status 504', 'evicted by the node controller'],
  {
    masters: [3],
    nodes: [3, 4, 5],
    workloads: ['apps', 'reads'],
  },
);

/** With these faults, the pods on the last node must not be disturbed. */
export const workloadsScenario = scenarioOf(
  'workloads',
  ['patch deployments', 'patch statefulsets', 'patch daemonsets', 'create pods/eviction', 'create volumeattachments'],
  {
    masters: [3],
    nodes: [3, 4, 5],
    workloads: ['apps', 'service', 'reads'],
    faults: ['kill', 'pause', 'isolate', 'partition'],
  },
);

export const mastersScenario = scenarioOf('masters', ['masterAdded', 'masterRemoved'], {
  masters: [1, 1, 2, 3],
  nodes: [1],
  workloads: ['masters', 'registers', 'counters', 'pods', 'reads'],
  faults: ['kill', 'pause', 'isolate'],
});

export const scenarios: ReadonlyMap<string, Scenario> = new Map(
  [storeScenario, clusterScenario, workloadsScenario, mastersScenario].map((one) => [one.name, one]),
);

function scenarioOf(name: string, expectedMarks: readonly string[], design: Design): Scenario {
  const trial = (seed: number): Trial => drawTrial(design, seed);
  return { name, expectedMarks, trial, run: (seed, trace) => run(name, trial(seed), trace) };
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
  const marks = new Tally();
  let [virtualMs, steps] = [0, 0];
  const onCluster = (cluster: Cluster): void => {
    const { reports } = runningOf(cluster);
    const say = (line: string): void => trace(`${cluster.nowMs().toFixed(1).padStart(9)} ${line}`);
    reports.events$.subscribe(({ type }) => marks.add(type));
    reports.logs$.subscribe(({ actor, level, message, fields }) => {
      if (level !== 'debug') say(`${actor} ${level} ${message} ${JSON.stringify(fields)}`);
    });
    (partsOf(cluster).fabric as SimulatedFabric).universe.messages.listeners.add((message) => {
      [virtualMs, steps] = [message.atMs, message.number];
      for (const mark of marksOf(message)) marks.add(mark);
    });
  };
  const { verdict, trace: traceHash } = await runTrial(trial, { onCluster });
  trace(verdict.text);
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
    marks: marks.toRecord(),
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

/** Names the writes of workloads and of volumes, rare messages, errors of stores and API servers, and evictions. */
function marksOf({ envelope }: SentMessage): readonly string[] {
  const rare = rareMessage(envelope, raftMessageOf(envelope));
  if (rare !== null) return [rare];
  const reply = (envelope[0] === operation.reply && envelope[2]) || {};
  const { status, error } = reply as { status?: unknown; error?: { code: string } };
  if (typeof status === 'number' && status >= 500) return [`status ${status}`];
  if (error !== undefined) return [error.code];
  const request =
    envelope[0] === operation.ask && envelope[6].type === 'call' ? (envelope[6].request as ApiRequest) : null;
  if (request?.type !== 'resource') return [];
  const { verb, resource, subresource, userAgent } = request;
  if (verb === 'delete' && resource === 'pods' && userAgent.includes('node-controller'))
    return ['evicted by the node controller'];
  const mark = `${verb} ${resource}${subresource && `/${subresource}`}`;
  return /^(create|patch) (\w+sets|deployments|jobs|volumeattachments|pods\/eviction)$/.test(mark) ? [mark] : [];
}
