/** `npm run bench [-- NAME...]`: runs the named benchmarks, or all. Prints a table and one line of JSON. */
import { cpus } from 'node:os';
import { benchActors } from './actors.ts';
import { benchApiPeer } from './api-peer.ts';
import { benchCalls } from './calls.ts';
import { benchControllers } from './controllers.ts';
import { benchCounts } from './counts.ts';
import { benchElections } from './elections.ts';
import { benchEnvtest } from './envtest.ts';
import { benchEtcd } from './etcd.ts';
import { benchFailover } from './failover.ts';
import { benchFuzzRate } from './fuzz-rate.ts';
import { benchIdle } from './idle.ts';
import { benchLoads } from './loads.ts';
import { benchLongTurns } from './long-turns.ts';
import { benchDemoMemory, benchMemory, benchMemoryPlateau } from './memory.ts';
import { benchPodConnections } from './pod-connections.ts';
import { benchPodsAgain } from './pods.ts';
import { benchPostgres, benchPostgresMemory } from './postgres.ts';
import { MissingProgramError } from './programs.ts';
import { benchRedis } from './redis.ts';
import { benchIdleNodes, benchManyPods, benchPodCost, benchScale } from './scale.ts';
import { benchSimulatedPods, benchSimulatedPodsMemory } from './simulated-pods.ts';
import { benchSimulation } from './simulation.ts';
import { benchStartup, benchStartupOfCommand, benchWithoutKubernetes } from './startup.ts';
import { type Figure, printFigures } from './statistics.ts';
import { benchStoreLibrary } from './store-library.ts';
import { benchUserBugs, userBugNames } from './user-bugs.ts';

const benchmarks: Readonly<Record<string, () => Promise<Figure[]>>> = {
  counts: benchCounts,
  actors: benchActors,
  controllers: benchControllers,
  startup: () => benchStartup(),
  'without-kubernetes': () => benchWithoutKubernetes(),
  idle: benchIdle,
  'idle-nodes': benchIdleNodes,
  'startup-command': () => benchStartupOfCommand(),
  failover: () => benchFailover(),
  elections: benchElections,
  'api-peer': benchApiPeer,
  envtest: benchEnvtest,
  etcd: () => benchEtcd(true),
  'etcd-memory': () => benchEtcd(false),
  'store-library': benchStoreLibrary,
  'long-turns': benchLongTurns,
  simulation: benchSimulation,
  'simulated-pods': benchSimulatedPods,
  'fuzz-rate': benchFuzzRate,
  memory: () => benchMemory(),
  'memory-demo': () => benchDemoMemory(),
  'pod-cost': benchPodCost,
  'pod-connections': benchPodConnections,
  'pods-again': () => benchPodsAgain(100, 1_000),
};

/** These take long or need other programs, so they run only if they are named. */
const onRequest: typeof benchmarks = {
  calls: benchCalls,
  loads: benchLoads,
  scale: benchScale,
  'many-pods': () => benchManyPods(1),
  'many-deployments': () => benchManyPods(500),
  'memory-plateau': benchMemoryPlateau,
  'simulated-pods-memory': benchSimulatedPodsMemory,
  postgres: benchPostgres,
  'postgres-memory': benchPostgresMemory,
  redis: benchRedis,
  'user-bugs': () => benchUserBugs(names),
};

const all = { ...benchmarks, ...onRequest };
const areNamed = process.argv.length > 2;
const names = areNamed ? process.argv.slice(2) : Object.keys(benchmarks);
const programs = names.includes('user-bugs') ? userBugNames() : [];
const unknown = names.filter((name) => !(name in all || programs.includes(name)));
if (unknown.length > 0) {
  process.stderr.write(`no benchmark ${unknown.join(', ')}; there are ${Object.keys(all).join(', ')}\n`);
  process.exit(2);
}
const results: Record<string, Figure[]> = {};
for (const [name, run] of Object.entries(all)) {
  if (!names.includes(name)) continue;
  try {
    results[name] = await run();
    printFigures(name, results[name] as Figure[]);
  } catch (error) {
    if (!(error instanceof MissingProgramError)) throw error;
    process.stderr.write(`\nThe benchmark ${name} was not run, because ${error.message}\n`);
    if (areNamed) process.exitCode = 1;
  }
}
const machine = { node: process.version, cores: cpus().length, model: cpus()[0]?.model ?? '' };
process.stdout.write(`\n${JSON.stringify({ machine, results })}\n`);
process.exit();
