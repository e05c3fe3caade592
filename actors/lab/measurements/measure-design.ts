/** Measures one design with one seed: writes under load while faults happen, messages, and how many masters can die. */

import { filter } from 'rxjs';
import { Random } from '../../../src/base/random.ts';
import type { SiteLayout } from '../../../src/tools/lab/designs/places.ts';
import { masterSites } from '../../../src/tools/lab/designs/places.ts';
import type { DesignFault, DesignRun } from '../../../src/tools/lab/designs/run.ts';
import { needlessElections } from '../../../src/tools/lab/designs/run.ts';
import type { FaultReport } from '../../../src/tools/lab/faults/report.ts';
import type { Recording } from '../../../src/tools/lab/picture/recording.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { runningOf } from '../../cluster/cluster.ts';
import { RunRecorder } from '../../cluster/recording/run-recorder.ts';
import { storePath } from '../../cluster/topology/names.ts';
import { attempt, poll } from '../attempt.ts';
import { handOver } from '../hand-over.ts';
import { type DesignLoad, runRegionClients } from './region-clients.ts';
import { placeMembers } from './run-measurement.ts';

const pollMs = 20;
const leadMs = 30_000;
/** The writes and the time without writes for which messages are counted. */
const countedWrites = 20;
const idleMs = 1_000;
/** How long writes are tried after a master was killed. Far masters need several seconds for an election. */
const survivalMs = 15_000;

export interface Measurement {
  readonly run: Omit<DesignRun, 'design'>;
  /** The time of the load, if it was to be recorded. */
  readonly recording: Recording | null;
}

/** The cluster must have just started. Its masters are killed at the end. */
export async function measureDesign(
  cluster: Cluster,
  places: SiteLayout,
  load: DesignLoad,
  { seed, isRecorded }: { readonly seed: number; readonly isRecorded: boolean },
): Promise<Measurement> {
  const [first = ''] = cluster.masters();
  await leadBy(cluster, first);
  // With slow links, each write would also have a share of the heartbeats.
  const messagesPerWrite = await countMessages(cluster, first);
  const statuses = await cluster.storeStatuses();
  const voters = statuses.filter(({ id, membership }) => membership.voters.includes(id)).map(({ name }) => name);
  const sites = masterSites(places, cluster.masters(), voters);
  const electedMs: number[] = [];
  const elections = cluster.leadership$
    .pipe(filter(({ term }) => statuses.every((status) => term > status.term)))
    .subscribe(() => electedMs.push(cluster.nowMs() - startMs));
  await placeMembers(cluster, places);
  const recorder = isRecorded ? new RunRecorder(runningOf(cluster)) : null;
  const over = new AbortController();
  const startMs = cluster.nowMs();
  const failing = load.faults.map((plan) => cluster.faults.run(plan, { signal: over.signal }));
  // A wrong plan is refused at once, and its error must not wait for the end of the load.
  const refused = Promise.all(failing).then(() => new Promise<never>(() => {}));
  const measured = await Promise.race([
    runRegionClients(cluster, places, load, new Random(seed, 'clients'), over.signal),
    refused,
  ]);
  recorder?.close();
  over.abort();
  elections.unsubscribe();
  const faults = (await Promise.all(failing)).flatMap((report) => faultsOf(report, startMs));
  // A design can be unable to keep a leader on its links. That is a result.
  const isUnusable = (await attempt(() => cluster.ready())).type !== 'done' && !(await canWrite(cluster));
  const survives = isUnusable ? 0 : await killOneByOne(cluster);
  const counts = { messagesPerWrite, survives, needlessElections: needlessElections(electedMs, faults) };
  const run = { seed, ...measured, ...counts, isUnusable, sites, faults };
  return { run, recording: recorder?.recording() ?? null };
}

/** Waits until a given master leads the store. The place of the leader decides how long writes take. */
async function leadBy(cluster: Cluster, master: string): Promise<void> {
  const isLeader = await poll(cluster, () => handOver(cluster, master), Boolean, leadMs, pollMs * 10);
  if (!isLeader) throw new Error(`${master} did not become the leader within ${leadMs / 1_000} s`);
}

/** Resolves with the number of messages between stores for each write, without those that are always sent. */
async function countMessages(cluster: Cluster, leader: string): Promise<number> {
  let count = 0;
  const isStore = (path: string): boolean => path.endsWith('/store');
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
  return poll(cluster, write, Boolean, survivalMs, pollMs);
}

function faultsOf({ faults }: FaultReport, startMs: number): readonly DesignFault[] {
  return faults.flatMap(({ fault, targets, fromMs, untilMs, prevented }) =>
    prevented === null ? [{ fault, targets, fromMs: fromMs - startMs, untilMs: untilMs - startMs }] : [],
  );
}
