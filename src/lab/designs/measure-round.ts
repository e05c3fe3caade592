/**
 * One round of `measureFailover`: makes the leading master of a running cluster fail, and measures the time until each
 * phase of the recovery, such as the election or the first successful write.
 */

import { defer, filter, firstValueFrom, map, type Observable, ReplaySubject, repeat, retry } from 'rxjs';
import { utf8Text } from '../../base/bytes.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { MasterPart } from '../../cluster/options/core/control-plane.ts';
import { neededParts } from '../../cluster/options/master-options.ts';
import type { ReplicaView } from '../../cluster/reports/leadership.ts';
import { storePath } from '../../cluster/topology/names.ts';
import { workingMasters } from '../../cluster/topology/working-masters.ts';
import { registryPrefix } from '../../control-plane/apiserver/objects/storage/storage-prefix.ts';
import type { NewObject } from '../../kubernetes/api/kubernetes-object.ts';
import { withinTime } from '../../runtime/fabric/deadline.ts';
import { attempt } from '../common/attempt.ts';
import { RunRecorder } from '../recorder/run-recorder.ts';
import type { Recording } from '../reports/core/picture/recording.ts';
import { manifest, replicatedSpec } from '../stress/core/manifests.ts';
import { chooseVictim } from './choose-victim.ts';
import {
  type FailoverFault,
  type FailoverRound,
  loneOutageMs,
  phaseLimitMs,
  withPhases,
} from './core/failover-round.ts';
import { createOnce } from './load.ts';
import { sendTraffic, sendWrites } from './traffic.ts';

const retryMs = 1;
/** How many write attempts begin per election timeout, because one that the failed leader took can wait for seconds. */
const attemptsPerElection = 10;
/** A picture begins this long before the fault, so that it shows who led. */
const leadInMs = 100;
const containers = [{ name: 'main', image: 'pause' }];

/**
 * Resolves when all phases have ended or the limit has passed, and the cluster is ready again. The first round is
 * recorded.
 */
export async function measureRound(
  cluster: Cluster,
  fault: FailoverFault,
  earlier: readonly FailoverRound[],
): Promise<Omit<FailoverRound, 'setup'> & { readonly recording: Recording | null }> {
  const round = earlier.length + 1;
  const { victim, moved } = await chooseVictim(cluster, earlier);
  const { options, clock, replicaViews$ } = cluster.inspection;
  const recorder = round === 1 ? new RunRecorder(cluster.inspection) : null;
  const recordedFromMs = cluster.nowMs();
  if (recorder !== null) await cluster.sleep(leadInMs);
  const statuses = await cluster.storeStatuses();
  const { term = 0 } = statuses.find(({ role }) => role === 'leader') ?? {};
  const isOnly = (part: MasterPart): boolean => workingMasters(cluster.inspection, part).join() === victim;
  const survivors = (part: MasterPart) =>
    workingMasters(cluster.inspection, part).filter((name) => name !== victim || isOnly(part));
  const isLone = neededParts(options).some(isOnly);
  const hasLostLeader = (view: ReplicaView): boolean =>
    moved.includes('store') &&
    view.master !== victim &&
    (view.role !== 'follower' || view.leader === 0 || view.term > term);
  let noticed: number | null = null;
  const hasLeader = new ReplaySubject<void>(1);
  const watching = replicaViews$.subscribe((view) => {
    if (hasLostLeader(view)) noticed ??= cluster.nowMs() - faultAtMs;
    if (view.role === 'leader' && view.term > term) hasLeader.next();
  });
  const over = new AbortController();
  const traffic = sendTraffic(cluster, over.signal);
  const name = `failover-${fault}-${round}`;
  const faultAtMs = cluster.nowMs();
  const undo = await inject(cluster, fault, victim);
  const api = options.loadBalancer === null ? cluster.apiOf(survivors('apiserver')[0] ?? victim) : cluster.api;
  const writing = sendWrites(cluster, api, { prefix: name, timeoutMs: phaseLimitMs, signal: over.signal });
  // A supervisor restarts a dead process at once.
  const outage = isLone && (fault === 'kill' ? undo() : cluster.sleep(loneOutageMs).then(undo));
  const within = (phase: Promise<unknown>): Promise<number | null> => {
    const ended = phase.then(() => cluster.nowMs() - faultAtMs);
    return withinTime<number | null>(clock, ended, phaseLimitMs, null);
  };
  const create = (object: NewObject) => createWithRetries(cluster, survivors('apiserver'), over.signal, object);
  const untilPod = (object: NewObject, needsNode: boolean): Promise<unknown> => {
    const isBound = new ReplaySubject<boolean>();
    watching.add(podChanges(cluster, survivors('store')[0] ?? '', object.metadata?.name ?? '').subscribe(isBound));
    void create(object);
    return firstValueFrom(isBound.pipe(filter((hasNode) => hasNode || !needsNode)));
  };
  // After a pause, the only replica still leads in the same term.
  const needsElection = moved.includes('store') && (fault === 'kill' || !isOnly('store'));
  const [elected, written, controlled, scheduled] = await Promise.all([
    needsElection ? within(firstValueFrom(hasLeader)) : null,
    within(create(manifest('ConfigMap', { name }))),
    within(untilPod(manifest('ReplicaSet', { name: `${name}-set` }, { spec: replicatedSpec(name, 1) }), false)),
    // This pod needs no controller.
    within(untilPod(manifest('Pod', { name: `${name}-pod` }, { spec: { containers } }), true)),
  ]);

  await outage;
  recorder?.close();
  if (!isLone) await undo();
  over.abort();
  const [requests, { names, failed }] = await Promise.all([traffic, writing]);
  watching.unsubscribe();
  await cluster.ready();
  await deleteProbes(cluster, name, names);
  const phases = { noticed, elected, written, controlled, scheduled };
  const recording = recorder && withPhases(recorder.recording(), faultAtMs - recordedFromMs, phases);
  return { fault, round, moved, phases, traffic: requests, writes: { sent: names.length, failed }, recording };
}

async function deleteProbes(cluster: Cluster, name: string, written: readonly string[]): Promise<void> {
  const probes = [`replicaset/${name}-set`, `pod/${name}-pod`, ...[name, ...written].map((own) => `configmap/${own}`)];
  await Promise.all(probes.map((probe) => attempt(() => cluster.api.delete(probe))));
}

/** Resolves with a function that ends the fault. */
async function inject(cluster: Cluster, fault: FailoverFault, victim: string): Promise<() => Promise<void>> {
  const others = [...cluster.masters(), ...cluster.nodes()].filter((name) => name !== victim);
  await (fault === 'partition' ? cluster.partition([victim], others) : cluster[fault](victim));
  if (fault === 'partition') return () => cluster.partition();
  return () => (fault === 'kill' ? cluster.restart(victim) : cluster.resume(victim));
}

/** Tries one of the masters after another until the object exists, or until the signal is aborted. */
async function createWithRetries(
  cluster: Cluster,
  masters: readonly string[],
  signal: AbortSignal,
  object: NewObject,
): Promise<void> {
  const { options, clock } = cluster.inspection;
  const maxWaitMs = (options.timing.tickMs * options.timing.raft.electionTicks) / attemptsPerElection;
  const created$ = new ReplaySubject<true>();
  const tryAt = async (master: string): Promise<false> => {
    const { type } = await attempt(() => createOnce(cluster.apiOf(master), object, phaseLimitMs));
    // An earlier attempt without a reply may have created the object.
    if (type === 'done' || type === 'conflict') created$.next(true);
    await cluster.sleep(retryMs);
    return false;
  };
  for (let turn = 0; !signal.aborted; turn += 1) {
    const isCreated = Promise.race([firstValueFrom(created$), tryAt(masters[turn % masters.length] as string)]);
    if (await withinTime<boolean>(clock, isCreated, maxWaitMs, false)) return;
  }
}

/** Emits whether a pod whose name begins like this has a node, at each change. Starts again if the watch ends. */
function podChanges(cluster: Cluster, master: string, name: string): Observable<boolean> {
  const soon = { delay: () => cluster.sleep(retryMs) };
  const prefix = `${registryPrefix}pods/default/${name}`;
  return defer(() => cluster.store.watch(prefix, 1, { replica: storePath(master) })).pipe(
    retry(soon),
    repeat(soon),
    filter(({ type }) => type === 'put'),
    map(({ keyValue }) => Boolean(JSON.parse(utf8Text(keyValue.value)).spec.nodeName)),
  );
}
