/**
 * One run of `compare`, which measures one design (a named set of cluster options) with one seed. It counts the
 * messages per write, runs the load while faults happen, and finally kills masters until writes fail.
 */

import type { Subscription } from 'rxjs';
import type { Cluster } from '../../cluster/cluster.ts';
import type { FaultPlan } from '../../cluster/faults/core/plan.ts';
import { storePath } from '../../cluster/topology/names.ts';
import { workingMasters } from '../../cluster/topology/working-masters.ts';
import type { ReachedMark } from '../../runtime/host/host-world.ts';
import { attempt, poll } from '../common/attempt.ts';
import { handOver } from '../common/hand-over.ts';
import { RunRecorder } from '../recorder/run-recorder.ts';
import { isStore } from '../replay/core/participants.ts';
import type { Recording } from '../reports/core/picture/recording.ts';
import { gapsOf, longestOf } from './core/downtime.ts';
import { regionOf } from './core/regions.ts';
import { type DesignRun, masterSites, needlessElections, wasUnsent } from './core/run.ts';
import { faultsOf, hasTurns, type PlanResult, runPlan } from './design-faults.ts';
import { type Layout, Placement, placeMembers } from './layout.ts';
import { type Load, runLoad } from './load.ts';

const retryMs = 20;
const leadMs = 30_000;
/** The writes and the time without writes for which messages are counted. */
const countedWrites = 20;
const idleMs = 1_000;
/** How long writes are tried after a master was killed. Far masters need several seconds for an election. */
const survivalMs = 15_000;
/** With a long election timeout, writes are tried for this many timeouts, because votes can be split. */
const survivalTimeouts = 10;
/** How long a load without a fixed length goes on after its last fault. */
const afterFaultsMs = 10_000;

export interface DesignTask extends Layout, Load, Pick<DesignRun, 'design'> {
  /** The length of the load. Null if it lasts until each master and site has had its turn. */
  readonly lastedMs: number | null;
  readonly faults: readonly FaultPlan[];
  readonly isDrawn: boolean;
}

interface Leader {
  readonly master: string;
  readonly term: number;
}

export interface Measurement {
  readonly run: DesignRun;
  /** The time of the load, if it was to be drawn. */
  readonly recording: Recording | null;
}

/** The cluster must have just started. Its masters are killed at the end. */
export async function measureDesign(cluster: Cluster, task: DesignTask): Promise<Measurement> {
  const { design, seed } = task;
  const { roster, options } = cluster.inspection;
  const [first = ''] = roster.voters();
  // Always start with the same leader, because its region decides how long writes take.
  if (!(await poll(cluster, () => handOver(cluster, first), Boolean, leadMs, 10 * retryMs)))
    throw new Error(`${first} did not become the leader within ${leadMs / 1_000} s`);
  // With slow links, each write would also have a share of the heartbeats.
  const messagesPerWrite = await countMessages(cluster, first);
  const statuses = await cluster.storeStatuses();
  const voters = statuses.filter(({ id, membership }) => membership.voters.includes(id)).map(({ name }) => name);
  const sites = masterSites(task.regions, cluster.masters(), voters, workingMasters(cluster.inspection, 'apiserver'));
  await placeMembers(cluster, task);
  const marks: ReachedMark[] = [];
  const marking = cluster.inspection.marks$.subscribe((mark) => marks.push(mark));
  const leader = { master: first, term: Math.max(...statuses.map(({ term }) => term)) };
  const { recording, ...load } = await measureLoad(cluster, task, leader);
  // A design can be unable to keep a leader on its links. That is a result.
  const isUnusable = (await attempt(() => cluster.ready())).type !== 'done' && !(await canWrite(cluster));
  marking.unsubscribe();
  const damage = damageOf(marks, cluster.nodes().length > 0);
  // The masters that die could also be those with the API servers.
  const spareServers = (workingMasters(cluster.inspection, 'apiserver').length || Infinity) - 1;
  const survives = isUnusable ? 0 : Math.min(await killOneByOne(cluster), spareServers);
  const traits = { messagesPerWrite, survives, isUnusable, sites };
  return { run: { design, seed, profile: options.profile, ...load, ...traits, ...damage }, recording };
}

/** Runs the load and the faults. */
async function measureLoad(
  cluster: Cluster,
  task: DesignTask,
  first: Leader,
): Promise<Omit<DesignRun, 'design' | 'seed' | 'messagesPerWrite' | 'survives'> & Pick<Measurement, 'recording'>> {
  const startMs = cluster.nowMs();
  const sinceStartMs = (atMs = cluster.nowMs()): number => atMs - startMs;
  const terms = [{ atMs: 0, master: first.master }];
  const deposedMs: number[] = [];
  const elections = followElections(cluster, first, (master, atMs) => {
    terms.push({ atMs: sinceStartMs(), master });
    deposedMs.push(sinceStartMs(atMs));
  });
  using placement = new Placement(cluster, task);
  const recorder = task.isDrawn ? new RunRecorder(cluster.inspection, { clients: false }) : null;
  const late = new AbortController();
  const over = new AbortController();
  let lastedMs = Infinity;
  const endLoadIn = (delayMs: number): void => {
    lastedMs = sinceStartMs() + delayMs;
    cluster.inspection.clock.after(delayMs, () => late.abort());
  };
  if (task.lastedMs !== null) endLoadIn(task.lastedMs);
  const begin = (plan: FaultPlan): Promise<PlanResult> =>
    runPlan(cluster, plan, { late: late.signal, over: over.signal });
  const inTurns = task.faults.filter(hasTurns).map(begin);
  const failing = [...inTurns, ...task.faults.filter((plan) => !hasTurns(plan)).map(begin)];
  if (task.lastedMs === null) void Promise.allSettled(inTurns).then(() => endLoadIn(afterFaultsMs));
  // A wrong plan is refused at once, and its error must not wait for the end of the load.
  const refused = Promise.all(failing).then(() => new Promise<never>(() => {}));
  const loading = runLoad(cluster, task, {
    lastedMs: () => lastedMs,
    regions: () => placement.regions,
    signal: over.signal,
    onOperation: (...operation) => recorder?.noteOperation(...operation),
  });
  const load = { ...(await Promise.race([loading, refused])), lastedMs };
  recorder?.close();
  over.abort();
  elections.unsubscribe();
  const { faults, prevented } = faultsOf(await Promise.all(failing), placement.regions, startMs);
  const leaders = terms.map((term) => {
    const region = regionOf(placement.regions.members, term.master);
    return region === undefined ? term : { ...term, region };
  });
  return {
    ...load,
    failures: load.failures.map((failure) => (wasUnsent(failure, faults) ? { ...failure, isUnclear: false } : failure)),
    failed: load.failures.length,
    withoutServiceMs: longestOf(gapsOf(load)).ms,
    needlessElections: needlessElections(deposedMs, faults),
    faults,
    prevented,
    leaders,
    recording: recorder?.recording() ?? null,
  };
}

function damageOf(marks: readonly ReachedMark[], hasNodes: boolean): Pick<DesignRun, 'lostLeases' | 'notReadyNodes'> {
  const lostLeases = marks.filter(({ name }) => name === 'roleLost').length;
  const nodes = new Set(marks.flatMap(({ name, member }) => (name === 'nodeLost' ? member : [])));
  return hasNodes ? { lostLeases, notReadyNodes: nodes.size } : { lostLeases };
}

/**
 * Calls back after each election, with its winner and the time at which the former leader was first known to lead no
 * more.
 */
function followElections(
  cluster: Cluster,
  first: Leader,
  onElection: (master: string, deposedMs: number) => void,
): Subscription {
  let leader = first;
  let deposedMs: number | null = null;
  return cluster.inspection.replicaViews$.subscribe(({ master, role, term }) => {
    if (role !== 'leader' && master === leader.master) deposedMs ??= cluster.nowMs();
    if (role !== 'leader' || term <= leader.term) return;
    onElection(master, deposedMs ?? cluster.nowMs());
    leader = { master, term };
    deposedMs = null;
  });
}

/** Resolves with the number of messages between stores for each write, without those that are always sent. */
async function countMessages(cluster: Cluster, leader: string): Promise<number> {
  let count = 0;
  const counting = cluster.messages$.subscribe(({ from, to }) => {
    if (isStore(from) && isStore(to)) count += 1;
  });
  await cluster.sleep(idleMs);
  const perMs = count / idleMs;
  count = 0;
  const startMs = cluster.nowMs();
  for (let written = 0; written < countedWrites; written += 1) {
    await cluster.store.put('lab/messages', String(written), { replica: storePath(leader) });
  }
  const extra = count - perMs * (cluster.nowMs() - startMs);
  counting.unsubscribe();
  return Math.max(0, extra / countedWrites);
}

/**
 * Kills masters until writes fail, the leader first, then the others with a vote. Resolves with the number of killed
 * masters with which writes succeeded.
 */
async function killOneByOne(cluster: Cluster): Promise<number> {
  const all = cluster.masters().length;
  for (let killed = 0; killed < all; killed += 1) {
    const statuses = await cluster.storeStatuses();
    const voters = statuses.filter(({ id, membership }) => membership.voters.includes(id));
    const victim = voters.find(({ role }) => role === 'leader') ?? voters[0] ?? statuses[0];
    if (victim === undefined) return killed;
    await cluster.kill(victim.name);
    if (!(await canWrite(cluster))) return killed;
  }
  return all;
}

function canWrite(cluster: Cluster): Promise<boolean> {
  const write = async (): Promise<boolean> =>
    (await attempt(() => cluster.store.put('lab/survives', 'x'))).type === 'done';
  const { tickMs, raft } = cluster.inspection.options.timing;
  return poll(cluster, write, Boolean, Math.max(survivalMs, survivalTimeouts * tickMs * raft.electionTicks), retryMs);
}
