/** `npm run bench [-- NAME...]`: runs the named benchmarks, or all. Prints a table and one line of JSON. */
import { cpus } from 'node:os';
import { benchActors } from './actors.ts';
import { benchApiPeer } from './api-peer.ts';
import { benchChurn } from './churn.ts';
import { benchContainers } from './containers.ts';
import { benchContention } from './contention.ts';
import { benchCounts } from './counts.ts';
import { benchDefinitionCount, benchDefinitions } from './definitions.ts';
import { benchDowntime } from './downtime.ts';
import { benchElections } from './elections.ts';
import { benchEnvtest } from './envtest.ts';
import { benchEtcd } from './etcd.ts';
import { benchFailover } from './failover.ts';
import { benchGrowth } from './growth.ts';
import { benchHolders } from './holders.ts';
import { benchHunt, benchHuntRate } from './hunt.ts';
import { benchHuntCost } from './hunt-cost.ts';
import { benchIdle } from './idle.ts';
import { benchLongTurns } from './long-turns.ts';
import { benchDemoMemory, benchMemory } from './memory.ts';
import { benchMessages } from './messages.ts';
import { benchNames } from './names.ts';
import { benchPlayground } from './playground.ts';
import { benchPods, benchPodsAgain } from './pods.ts';
import { benchPrograms } from './programs.ts';
import { benchPodCost, benchScale } from './scale.ts';
import { benchScheduler } from './scheduler.ts';
import { benchSchedulerCluster } from './scheduler-cluster.ts';
import { benchServices } from './services.ts';
import { benchSimulation } from './simulation.ts';
import { benchStartup, benchStartupOfCommand } from './startup.ts';
import { type Figure, printFigures } from './statistics.ts';
import { benchUserBugs, userBugNames } from './user-bugs.ts';
import { benchWebhooks } from './webhooks.ts';

const benchmarks: Readonly<Record<string, () => Promise<Figure[]>>> = {
  counts: benchCounts,
  messages: benchMessages,
  actors: benchActors,
  startup: () => benchStartup(),
  idle: () => benchIdle(1),
  'idle-shared-thread': () => benchIdle(3),
  'startup-command': () => benchStartupOfCommand(),
  failover: () => benchFailover(),
  downtime: benchDowntime,
  elections: benchElections,
  'api-peer': benchApiPeer,
  envtest: benchEnvtest,
  containers: benchContainers,
  contention: benchContention,
  etcd: benchEtcd,
  services: benchServices,
  webhooks: benchWebhooks,
  definitions: benchDefinitions,
  'definition-count': benchDefinitionCount,
  'long-turns': benchLongTurns,
  growth: benchGrowth,
  simulation: benchSimulation,
  hunt: benchHunt,
  'hunt-rate': benchHuntRate,
  memory: () => benchMemory(),
  'memory-demo': () => benchDemoMemory(),
  holders: async () => benchHolders(),
  pods: () => benchPods(100, 1_000),
  'pod-cost': benchPodCost,
  'pods-again': () => benchPodsAgain(100, 1_000),
  'pods-many': () => benchPods(1_000, 10_000),
  programs: benchPrograms,
  names: benchNames,
  scheduler: async () => benchScheduler(),
  'scheduler-cluster': benchSchedulerCluster,
};

/** These take so long that they run only if they are named. */
const onRequest: typeof benchmarks = {
  scale: benchScale,
  churn: benchChurn,
  playground: benchPlayground,
  'hunt-cost': benchHuntCost,
  'user-bugs': () => benchUserBugs(names),
};

const all = { ...benchmarks, ...onRequest };
const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(benchmarks);
const programs = names.includes('user-bugs') ? userBugNames() : [];
const unknown = names.filter((name) => !(name in all || programs.includes(name)));
if (unknown.length > 0) {
  process.stderr.write(`no benchmark ${unknown.join(', ')}; there are ${Object.keys(all).join(', ')}\n`);
  process.exit(2);
}
const results: Record<string, Figure[]> = {};
for (const [name, run] of Object.entries(all)) {
  if (!names.includes(name)) continue;
  results[name] = await run();
  printFigures(name, results[name] as Figure[]);
}
const machine = { node: process.version, cores: cpus().length, model: cpus()[0]?.model ?? '' };
process.stdout.write(`\n${JSON.stringify({ machine, results })}\n`);
process.exit(0);
