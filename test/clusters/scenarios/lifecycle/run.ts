/**
 * Starts life-cycle calls at random, without waiting for the earlier ones. Then it ends the faults that the status
 * names, and checks that the cluster settles, and that its views agree with each other and with the outcomes of the
 * calls. Some runs stop the cluster in the middle instead.
 */
import { Random } from '../../../../src/base/random.ts';
import { Cluster, type ClusterOptions } from '../../../../src/index.ts';
import type { ScenarioResult, Trace } from '../scenario.ts';
import { callText, drawCall, drawOptions, type Focus } from './calls.ts';
import { History } from './history.ts';

export const lifecycleMarks = [
  'fault during a change',
  'stopped while joining or leaving',
  'effect checked',
  'recovered',
  'refused by the stop',
  'MembershipError',
  'settled',
];

/** The times of a run, which are shorter in real time. */
interface Pace {
  readonly gapsMs: readonly number[];
  /** How long the faults can remain after the last call has begun. */
  readonly faultsMs: readonly number[];
  /** The time in which late requests can do harm. */
  readonly quietMs: number;
  /** A busy machine has no bound. */
  readonly stopMsMax: number;
}

const simulated: Pace = {
  gapsMs: [0, 0, 0.3, 1, 1, 5, 200, 3_000],
  faultsMs: [0, 2_000, 40_000],
  quietMs: 20_000,
  stopMsMax: 5_000,
};
const onThreads: Pace = { gapsMs: [0, 0, 0, 1, 5, 30, 200], faultsMs: [0, 500], quietMs: 0, stopMsMax: Infinity };

const callsPerRun = 12;
const settleMs = 400_000;
const labels = { app: 'web' };
const pod = { terminationGracePeriodSeconds: 1, containers: [{ name: 'web', image: 'web' }] };
const web = {
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'web' },
  spec: { replicas: 3, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: pod } },
};

/** Runs in simulation, unless `real` has the options for a cluster on threads. */
export async function runLifecycle(
  seed: number,
  trace: Trace = () => {},
  real?: ClusterOptions,
): Promise<ScenarioResult> {
  const random = new Random(seed, 'lifecycle');
  const options = drawOptions(random);
  const focus = random.pick<Focus>(['all', 'all', 'newest node', 'newest master']);
  const stopsEarly = seed % 4 === 0;
  const pace = real === undefined ? simulated : onThreads;
  const cluster = await Cluster.start({ ...options, ...(real ?? { simulated: { seed } }) });
  const history = new History(cluster, trace);
  const next = (): Promise<void> => history.start(drawCall(cluster, random, focus, [...history.homes.keys()]));
  observe(cluster, history);
  try {
    await cluster.apply(web);
    await cluster.settled();
    for (const member of cluster.masters()) await history.start({ method: 'spawn', args: [member] });
    for (let step = 0; step < callsPerRun; step += 1) {
      const gapMs = random.pick(pace.gapsMs);
      if (gapMs > 0) await cluster.sleep(gapMs);
      void next();
      const key = `step/${step}`;
      cluster.store.put(key, '').then(
        () => history.acknowledged.push(key),
        () => {},
      );
    }
    if (!stopsEarly) await settle(cluster, history, random.pick(pace.faultsMs), pace.quietMs);
  } catch (error) {
    history.violations.add(`the cluster does not settle: ${error}`);
  }
  const stopMs = cluster.nowMs();
  const stopped = cluster.stop();
  if (stopsEarly) for (let step = 0; step < 3; step += 1) void next();
  await stopped;
  const tookMs = Math.round(cluster.nowMs() - stopMs);
  if (tookMs > pace.stopMsMax) history.violations.add(`the stop takes ${tookMs} ms`);
  await new Promise(setImmediate);
  for (const call of history.pending) history.violations.add(`a call outlives the stop: ${callText(call)}`);
  const { universe } = cluster.inspection;
  if ((universe?.threads().length ?? 0) > 1) history.violations.add('a thread outlives the stop');
  return {
    scenario: 'lifecycle',
    seed,
    options: { ...options, focus, stopsEarly },
    injected: history.calls.toRecord(),
    marks: history.marks.toRecord(),
    operations: { writes: history.acknowledged.length },
    virtualMs: cluster.nowMs(),
    steps: universe?.steps ?? 0,
    traceHash: cluster.traceHash() ?? '',
    violations: [...history.violations],
  };
}

function observe(cluster: Cluster, history: History): void {
  cluster.inspection.events$.subscribe((event) => {
    if (event.type === 'masterRemoved') history.doomed.add(event.name);
    if (event.type === 'actorFailed' || event.type === 'threadCrashed')
      history.violations.add(`something has crashed: ${JSON.stringify(event)}`);
  });
  cluster.inspection.logs$.subscribe(({ actor, level, message, fields }) => {
    if (level === 'warn' || level === 'error') history.say(`${actor} ${level} ${message} ${JSON.stringify(fields)}`);
    if (actor === 'main/masters' && /^master-\d+ replaces /.test(message)) history.marks.add('recovered');
  });
}

async function settle(cluster: Cluster, history: History, faultsMs: number, quietMs: number): Promise<void> {
  const startMs = cluster.nowMs();
  await history.checkEffects();
  while (history.pending.size > 0 && cluster.nowMs() - startMs < settleMs) {
    if (cluster.nowMs() - startMs >= faultsMs) await endFaults(cluster, history);
    await cluster.sleep(250);
  }
  for (const call of history.pending) history.violations.add(`a call never ends: ${callText(call)}`);
  await endFaults(cluster, history);
  if (cluster.nodes().length === 0 || history.hasRecovered || history.hasHealError) await cluster.addNode();
  await cluster.sleep(quietMs);
  await cluster.ready();
  for (const name of history.halfRemoved) await history.start({ method: 'removeNode', args: [name] });
  await checkNodes(cluster, history);
  await cluster.settled({ timeoutMs: settleMs });
  await checkMembers(cluster, history);
  history.marks.add('settled');
}

/** Does what the status advises, until it has no more advice. */
async function endFaults(cluster: Cluster, history: History): Promise<void> {
  await cluster.resume('cluster');
  await cluster.heal();
  for (let round = 0; round < 3; round += 1) {
    const commands = (await history.status()).problems?.flatMap((problem) => problem.commands) ?? [];
    if (commands.length === 0) return;
    for (const [method, name] of commands.map((command) => command.split(' ')))
      await history.start({ method: method as 'restart' | 'resume', args: [name] });
  }
}

function expectSame({ violations }: History, what: string, left: readonly string[], right: readonly string[]): void {
  if (left.toSorted().join() !== right.toSorted().join()) violations.add(`${what} differ: [${left}] and [${right}]`);
}

async function checkNodes(cluster: Cluster, history: History): Promise<void> {
  const objects = await cluster.api.list<{ metadata: { name: string }; spec?: { unschedulable?: boolean } }>('nodes');
  const names = objects.map(({ metadata }) => metadata.name);
  if (history.hasRecovered) {
    // It can have lost the deletion of a Node object.
    for (const name of names) if (!cluster.nodes().includes(name)) await cluster.api.delete(`node/${name}`);
    return;
  }
  expectSame(history, 'nodes() and the Node objects', cluster.nodes(), names);
  for (const { metadata, spec } of objects)
    if (spec?.unschedulable === true && !history.hasHealError) history.violations.add(`${metadata.name} is cordoned`);
  for (const key of history.acknowledged)
    if ((await cluster.store.get(key)) === undefined) history.violations.add(`an acknowledged write is lost: ${key}`);
}

async function checkMembers(cluster: Cluster, history: History): Promise<void> {
  const { violations } = history;
  // A removal that has timed out continues in the background.
  const { roster, actorPaths } = cluster.inspection;
  const isChanging = (): boolean =>
    actorPaths().some((path) => /^master-\d+\/store$/.test(path) && !roster.members().includes(path.slice(0, -6)));
  for (let waitedMs = 0; isChanging() && waitedMs < 60_000; waitedMs += 250) await cluster.sleep(250);
  const members = [...cluster.masters(), ...cluster.nodes()];
  const replicas = await cluster.storeStatuses();
  expectSame(
    history,
    'masters() and the replicas',
    cluster.masters(),
    replicas.map(({ name }) => name),
  );
  const owners = (await cluster.actors()).map(({ path }) => path.split('/')[0] ?? '');
  expectSame(history, 'the members and their actors', members, [...new Set(owners)].filter(isMember));
  for (const { description } of (await history.status()).problems ?? []) violations.add(`at the end, ${description}`);
  for (const name of history.removed) if (members.includes(name)) violations.add(`${name} is back after its removal`);
  for (const name of history.added)
    if (!members.includes(name) && !history.doomed.has(name)) violations.add(`${name} was added, and is gone`);
  for (const [name, member] of history.homes) {
    if (history.hit.has(member)) continue;
    const isGone = (error: Error): unknown => violations.add(`no fault has hit ${name}, but ${error.message}`);
    await cluster.actor(name).ask('heard').catch(isGone);
  }
}

function isMember(name: string): boolean {
  return /^(master|node)-\d+$/.test(name);
}
