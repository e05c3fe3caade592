/**
 * One run of `compare`, which measures one design (a named set of cluster options) with one seed. It counts the
 * messages per write, runs the load while faults happen, and finally kills masters until writes fail.
 */

import type { Subscription } from 'rxjs';
import type { Cluster } from '../../cluster/cluster.ts';
import { parseFaultPlan } from '../../cluster/faults/core/parse-plan.ts';
import type { FaultPlan } from '../../cluster/faults/core/plan.ts';
import type { FaultProgress, FaultReport } from '../../cluster/faults/core/report.ts';
import { storePath } from '../../cluster/topology/names.ts';
import type { ReachedMark } from '../../runtime/host/host-world.ts';
import { attempt, poll } from '../common/attempt.ts';
import { handOver } from '../common/hand-over.ts';
import { RunRecorder } from '../recorder/run-recorder.ts';
import { isStore } from '../replay/core/participants.ts';
import type { Recording } from '../reports/core/picture/recording.ts';
import { type DesignFault, type DesignRun, gapsOf, masterSites, needlessElections } from './core/run.ts';
import { type Layout, placeMembers } from './layout.ts';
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

export interface DesignTask extends Layout, Load, Pick<DesignRun, 'design'> {
  readonly faults: readonly FaultPlan[];
  readonly isDrawn: boolean;
}

export interface Measurement {
  readonly run: DesignRun;
  /** The time of the load, if it was to be drawn. */
  readonly recording: Recording | null;
}

/** The cluster must have just started. Its masters are killed at the end. */
export async function measureDesign(cluster: Cluster, task: DesignTask): Promise<Measurement> {
  const { design, seed, lastedMs } = task;
  const { roster, options } = cluster.inspection;
  const [first = ''] = roster.voters();
  // Always start with the same leader, because its region decides how long writes take.
  if (!(await poll(cluster, () => handOver(cluster, first), Boolean, leadMs, 10 * retryMs)))
    throw new Error(`${first} did not become the leader within ${leadMs / 1_000} s`);
  // With slow links, each write would also have a share of the heartbeats.
  const messagesPerWrite = await countMessages(cluster, first);
  const statuses = await cluster.storeStatuses();
  const voters = statuses.filter(({ id, membership }) => membership.voters.includes(id)).map(({ name }) => name);
  const sites = masterSites(task.regions, cluster.masters(), voters, roster.withPart('apiserver'));
  const deposedMs: number[] = [];
  const leader = { master: first, term: Math.max(...statuses.map(({ term }) => term)) };
  const elections = followElections(cluster, leader, (atMs) => deposedMs.push(atMs));
  await placeMembers(cluster, task);
  const recorder = task.isDrawn ? new RunRecorder(cluster.inspection) : null;
  const marks: ReachedMark[] = [];
  const marking = cluster.inspection.marks$.subscribe((mark) => marks.push(mark));
  const over = new AbortController();
  const startMs = cluster.nowMs();
  const failing = runFaults(cluster, task, over.signal);
  // A wrong plan is refused at once, and its error must not wait for the end of the load.
  const refused = Promise.all(failing).then(() => new Promise<never>(() => {}));
  const { operations, failures } = await Promise.race([runLoad(cluster, task, over.signal), refused]);
  recorder?.close();
  over.abort();
  elections.unsubscribe();
  const reports = await Promise.all(failing);
  const faults = reports.flatMap((report) => faultsOf(report, startMs));
  const prevented = reports.flatMap((report, index) => preventedOf(report, task.faults[index]));
  // A design can be unable to keep a leader on its links. That is a result.
  const isUnusable = (await attempt(() => cluster.ready())).type !== 'done' && !(await canWrite(cluster));
  marking.unsubscribe();
  const damage = damageOf(marks, cluster.nodes().length > 0);
  // The masters that die could also be those with the API servers.
  const spareServers = (roster.withPart('apiserver').length || Infinity) - 1;
  const survives = isUnusable ? 0 : Math.min(await killOneByOne(cluster), spareServers);
  const withoutServiceMs = gapsOf({ operations, lastedMs }).reduce((most, [from, to]) => Math.max(most, to - from), 0);
  const load = { lastedMs, operations, failed: failures.length, failures, withoutServiceMs };
  const sinceStartMs = deposedMs.map((atMs) => atMs - startMs);
  const counts = { messagesPerWrite, survives, needlessElections: needlessElections(sinceStartMs, faults) };
  const run = {
    design,
    seed,
    profile: options.profile,
    ...load,
    ...counts,
    ...damage,
    isUnusable,
    sites,
    faults,
    prevented,
  };
  return { run, recording: recorder?.recording() ?? null };
}

function damageOf(marks: readonly ReachedMark[], hasNodes: boolean): Pick<DesignRun, 'lostLeases' | 'notReadyNodes'> {
  const lostLeases = marks.filter(({ name }) => name === 'roleLost').length;
  const nodes = new Set(marks.flatMap(({ name, member }) => (name === 'nodeLost' ? member : [])));
  return hasNodes ? { lostLeases, notReadyNodes: nodes.size } : { lostLeases };
}

/** Calls back after each election, with the time at which the former leader was first known to lead no more. */
function followElections(
  cluster: Cluster,
  first: { readonly master: string; readonly term: number },
  onElection: (deposedMs: number) => void,
): Subscription {
  let leader = first;
  let deposedMs: number | null = null;
  return cluster.inspection.replicaViews$.subscribe(({ master, role, term }) => {
    if (role !== 'leader' && master === leader.master) deposedMs ??= cluster.nowMs();
    if (role !== 'leader' || term <= leader.term) return;
    onElection(deposedMs ?? cluster.nowMs());
    leader = { master, term };
    deposedMs = null;
  });
}

/**
 * Runs the plans until the signal is aborted. The wait for the last replies takes longer in some designs, which must
 * not give them more faults. So a plan ends with the load, or else with the faults that are active then.
 */
function runFaults(cluster: Cluster, { faults, lastedMs }: DesignTask, signal: AbortSignal): Promise<FaultReport>[] {
  return faults.map((plan) => {
    const over = new AbortController();
    const active = new Set<number>();
    let isLate = false;
    const endIfIdle = (): void => void (isLate && active.size === 0 && over.abort());
    const onFault = ({ number, untilMs }: FaultProgress): void => {
      if (untilMs === null) active.add(number);
      else active.delete(number);
      endIfIdle();
    };
    cluster.inspection.clock.after(lastedMs, () => {
      isLate = true;
      endIfIdle();
    });
    signal.addEventListener('abort', () => over.abort());
    return cluster.faults.run(plan, { signal: over.signal, onFault });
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

function faultsOf({ faults }: FaultReport, startMs: number): readonly DesignFault[] {
  return faults.flatMap(({ fault, targets, fromMs, untilMs, prevented }) =>
    prevented === null ? [{ fault, targets, fromMs: fromMs - startMs, untilMs: untilMs - startMs }] : [],
  );
}

function preventedOf({ faults }: FaultReport, plan: FaultPlan | undefined): readonly string[] {
  const unreached = parseFaultPlan(plan).steps.filter(({ index }) => !faults.some(({ step }) => step === index));
  return [
    ...faults.flatMap(({ fault, prevented }) => (prevented === null ? [] : [`${fault}: ${prevented}`])),
    ...unreached.map(({ fault, index }) => `${fault}: the load ended before steps[${index}] was due`),
  ];
}
