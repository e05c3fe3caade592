/** Measures one failover of a running cluster: the leading master fails, and the time of each phase is taken. */

import { defer, filter, firstValueFrom, map, type Observable, ReplaySubject, repeat, retry } from 'rxjs';
import { utf8Text } from '../../base/bytes.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { withinTime } from '../../cluster/fabric/deadline.ts';
import type { ReplicaView } from '../../cluster/reports/leadership.ts';
import { storePath } from '../../cluster/topology/names.ts';
import { registryPrefix } from '../../control-plane/apiserver/objects/storage/storage-prefix.ts';
import { pictureOnPage, RunRecorder } from '../../dashboard/run-recorder.ts';
import { attempt } from '../attempt.ts';
import { type FailoverFault, type FailoverRound, withPhases } from '../core/failover/round.ts';
import { manifest, replicatedSpec } from '../core/stress/manifests.ts';
import { sendTraffic } from './traffic.ts';

/** The limit for a phase. A longer phase counts as not happened. */
const limitMs = 60_000;
/** How long the only master is down. No other master can take over. */
const loneOutageMs = 1_000;
const retryMs = 1;
const attemptMs = 1_000;
/** A picture begins this long before the fault, so that it shows who led. */
const leadInMs = 100;

/**
 * Resolves when all phases have ended or the limit has passed, and the cluster is ready again. The first round is
 * recorded.
 */
export async function measureRound(
  cluster: Cluster,
  fault: FailoverFault,
  round: number,
): Promise<Omit<FailoverRound, 'setup'> & { readonly picture: string | null }> {
  const recorder = round === 1 ? new RunRecorder(cluster.inspection) : null;
  const recordedFromMs = cluster.nowMs();
  if (recorder !== null) await cluster.sleep(leadInMs);
  const statuses = await cluster.storeStatuses();
  const { name: victim = '', term = 0 } = statuses.find(({ role }) => role === 'leader') ?? {};
  const others = cluster.masters().filter((name) => name !== victim);
  const isLone = others.length === 0;
  const views$ = cluster.inspection.replicaViews$;
  const isBereft = (view: ReplicaView): boolean =>
    view.master !== victim && (view.role !== 'follower' || view.leader === 0 || view.term > term);
  let noticed: number | null = null;
  const hasLeader = new ReplaySubject<void>(1);
  const isBound = new ReplaySubject<boolean>();
  const watching = views$.subscribe((view) => {
    if (isBereft(view)) noticed ??= cluster.nowMs() - faultAtMs;
    if (view.role === 'leader' && view.term > term) hasLeader.next();
  });
  const over = new AbortController();
  const traffic = sendTraffic(cluster, over.signal);
  const name = `failover-${fault}-${round}`;
  const survivors = isLone ? [victim] : others;
  const faultAtMs = cluster.nowMs();
  const undo = await inject(cluster, fault, victim);
  // A supervisor restarts a dead process at once.
  const outage = isLone && (fault === 'kill' ? undo() : cluster.sleep(loneOutageMs).then(undo));
  const within = (phase: Promise<unknown>): Promise<number | null> => {
    const ended = phase.then(() => cluster.nowMs() - faultAtMs);
    return withinTime<number | null>(cluster.inspection.clock, ended, limitMs, null);
  };
  watching.add(podChanges(cluster, survivors[0] ?? '', name).subscribe(isBound));
  const set = manifest('ReplicaSet', { name }, { spec: replicatedSpec(name, 1) });
  void insist(cluster, survivors, over.signal, (master) => cluster.apiOf(master).create(set));
  const write = (master: string) =>
    cluster.store.put(`/lab/${name}`, 'x', { replica: storePath(master), timeoutMs: attemptMs });
  const [elected, written, controlled, scheduled] = await Promise.all([
    // After a pause, the only master still leads in the same term.
    isLone && fault !== 'kill' ? null : within(firstValueFrom(hasLeader)),
    within(insist(cluster, survivors.toReversed(), over.signal, write)),
    within(firstValueFrom(isBound)),
    within(firstValueFrom(isBound.pipe(filter(Boolean)))),
  ]);

  await outage;
  recorder?.close();
  if (!isLone) await undo();
  over.abort();
  const requests = await traffic;
  watching.unsubscribe();
  await attempt(() => cluster.api.delete(`replicaset/${name}`));
  await cluster.ready();
  const phases = { noticed, elected, written, controlled, scheduled };
  const picture = recorder && pictureOnPage(withPhases(recorder.recording(), faultAtMs - recordedFromMs, phases));
  return { fault, round, phases, traffic: requests, picture };
}

/** Resolves with a function that ends the fault. */
async function inject(cluster: Cluster, fault: FailoverFault, victim: string): Promise<() => Promise<void>> {
  const others = [...cluster.masters(), ...cluster.nodes()].filter((name) => name !== victim);
  await (fault === 'partition' ? cluster.partition([victim], others) : cluster[fault](victim));
  if (fault === 'partition') return () => cluster.partition();
  return () => (fault === 'kill' ? cluster.restart(victim) : cluster.resume(victim));
}

/** Tries one of the masters after another until an attempt succeeds, or until the signal is aborted. */
async function insist(
  cluster: Cluster,
  masters: readonly string[],
  signal: AbortSignal,
  run: (master: string) => Promise<unknown>,
): Promise<void> {
  for (let turn = 0; !signal.aborted; turn += 1) {
    const outcome = await attempt(() => run(masters[turn % masters.length] as string));
    if (outcome.type === 'failed') throw outcome.error;
    // An earlier attempt without an answer may have created the object.
    if (outcome.type === 'done' || outcome.type === 'conflict') return;
    await cluster.sleep(retryMs);
  }
}

/** Emits whether the pod of a ReplicaSet has a node, at each change. Starts again if the watch ends. */
function podChanges(cluster: Cluster, master: string, name: string): Observable<boolean> {
  const soon = { delay: () => cluster.sleep(retryMs) };
  const prefix = `${registryPrefix}pods/default/${name}-`;
  return defer(() => cluster.store.watch(prefix, 1, { replica: storePath(master) })).pipe(
    retry(soon),
    repeat(soon),
    filter(({ type }) => type === 'put'),
    map(({ keyValue }) => Boolean(JSON.parse(utf8Text(keyValue.value)).spec.nodeName)),
  );
}
