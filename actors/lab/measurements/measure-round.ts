/** Measures one failover of a running cluster: the leading master fails, and the time of each phase is taken. */

import { firstValueFrom, ReplaySubject } from 'rxjs';
import { utf8Text } from '../../../src/base/bytes.ts';
import { registryPrefix } from '../../../src/control-plane/apiserver/objects/storage/storage-prefix.ts';
import { isAlreadyExists } from '../../../src/kubernetes/api/status-errors.ts';
import type { Event } from '../../../src/store/mvcc/event.ts';
import { withPhases } from '../../../src/tools/lab/failover/page.ts';
import type { FailoverFault, FailoverRound } from '../../../src/tools/lab/failover/round.ts';
import type { Recording } from '../../../src/tools/lab/picture/recording.ts';
import { StatusError } from '../../cluster/api/api-client.ts';
import { StoreRequestError } from '../../cluster/api/store-client.ts';
import { type Cluster, partsOf, runningOf } from '../../cluster/cluster.ts';
import { withinTime } from '../../cluster/fabric/deadline.ts';
import { RunRecorder } from '../../cluster/recording/run-recorder.ts';
import type { ReplicaView } from '../../cluster/reports/leadership.ts';
import { replicaViews } from '../../cluster/reports/leadership.ts';
import { Traffic } from './traffic.ts';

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
): Promise<Omit<FailoverRound, 'setup'> & { readonly recording: Recording | null }> {
  const [recorder, recordedFromMs] = [round === 1 ? new RunRecorder(runningOf(cluster)) : null, cluster.nowMs()];
  if (recorder !== null) await cluster.sleep(leadInMs);
  const statuses = await cluster.storeStatuses();
  const { name: victim = '', term = 0 } = statuses.find(({ role }) => role === 'leader') ?? {};
  const others = cluster.masters().filter((name) => name !== victim);
  const isLone = others.length === 0;
  const views$ = replicaViews(partsOf(cluster));
  const isBereft = (view: ReplicaView): boolean =>
    view.master !== victim && (view.role !== 'follower' || view.leader === 0 || view.term > term);
  let noticed: number | null = null;
  const hasLeader = new ReplaySubject<void>(1);
  const watching = views$.subscribe((view) => {
    if (isBereft(view)) noticed ??= cluster.nowMs() - faultAtMs;
    if (view.role === 'leader' && view.term > term) hasLeader.next();
  });
  const traffic = new Traffic(cluster);
  const measured = new Measured(cluster, isLone ? [victim] : others, `failover-${fault}-${round}`);
  const faultAtMs = cluster.nowMs();
  await inject(cluster, fault, victim);
  const outage = isLone ? loneOutage(cluster, fault, victim) : Promise.resolve();
  const within = async (phase: Promise<void>): Promise<number | null> => {
    const isOver = await withinTime(
      partsOf(cluster).fabric,
      phase.then(() => true),
      limitMs,
      false,
    );
    return isOver ? cluster.nowMs() - faultAtMs : null;
  };
  const pod = measured.pod();
  const [elected, written, controlled, scheduled] = await Promise.all([
    // After a pause, the only master still leads in the same term.
    isLone && fault !== 'kill' ? null : within(firstValueFrom(hasLeader)),
    within(measured.written()),
    within(pod.made),
    within(pod.scheduled),
  ]);
  await outage;
  recorder?.close();
  if (!isLone) await undo(cluster, fault, victim);
  const requests = await traffic.end();
  watching.unsubscribe();
  await measured.close();
  await cluster.ready();
  const phases = { noticed, elected, written, controlled, scheduled };
  const recording = recorder && withPhases(recorder.recording(), faultAtMs - recordedFromMs, phases);
  return { fault, round, phases, traffic: requests, recording };
}

function inject(cluster: Cluster, fault: FailoverFault, victim: string): Promise<void> {
  if (fault === 'kill') return cluster.kill(victim);
  if (fault === 'pause') return cluster.pause(victim);
  return cluster.partition(
    [victim],
    [...cluster.masters(), ...cluster.nodes()].filter((name) => name !== victim),
  );
}

function undo(cluster: Cluster, fault: FailoverFault, victim: string): Promise<void> {
  if (fault === 'kill') return cluster.restart(victim);
  return fault === 'pause' ? cluster.resume(victim) : cluster.partition();
}

async function loneOutage(cluster: Cluster, fault: FailoverFault, victim: string): Promise<void> {
  // A supervisor restarts a dead process at once.
  if (fault !== 'kill') await cluster.sleep(loneOutageMs);
  await undo(cluster, fault, victim);
}

/** The operations of a client and a controller during the failover, through the remaining masters. */
class Measured {
  readonly #cluster: Cluster;
  readonly #survivors: readonly string[];
  readonly #name: string;
  #isOver = false;
  #attempts = 0;

  constructor(cluster: Cluster, survivors: readonly string[], name: string) {
    this.#cluster = cluster;
    this.#survivors = survivors;
    this.#name = name;
  }

  async written(): Promise<void> {
    await this.#insist((master) =>
      this.#cluster.store.put(`/lab/${this.#name}`, 'x', { replica: `${master}/store`, timeoutMs: attemptMs }),
    );
  }

  /**
   * Creates a ReplicaSet with one pod. The promises resolve when the controller has created the pod, and when the pod
   * has a node.
   */
  pod(): { readonly made: Promise<void>; readonly scheduled: Promise<void> } {
    const [made, scheduled] = [new ReplaySubject<void>(1), new ReplaySubject<void>(1)];
    void this.#watch(({ type, keyValue }) => {
      if (type !== 'put') return;
      made.next();
      const { spec } = JSON.parse(utf8Text(keyValue.value)) as { readonly spec: { readonly nodeName?: string } };
      if ((spec.nodeName ?? '') !== '') scheduled.next();
    });
    void this.#insist((master) => this.#create(master));
    return { made: firstValueFrom(made), scheduled: firstValueFrom(scheduled) };
  }

  async close(): Promise<void> {
    this.#isOver = true;
    await this.#cluster.api.delete(`replicaset/${this.#name}`).catch(() => {});
  }

  async #create(master: string): Promise<void> {
    const labels = { app: this.#name };
    const containers = [{ name: 'web', image: 'web' }];
    const spec = {
      replicas: 1,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers } },
    };
    const object = { apiVersion: 'apps/v1', kind: 'ReplicaSet', metadata: { name: this.#name }, spec };
    await this.#cluster
      .apiOf(master)
      .create(object)
      .catch((error: unknown) => {
        // An earlier attempt without an answer may have created it.
        if (!isAlreadyExists(error)) throw error;
      });
  }

  /** Watches the pods of this round through a remaining master. Starts again if the watch ends. */
  async #watch(take: (event: Event) => void): Promise<void> {
    const prefix = `${registryPrefix}pods/default/${this.#name}-`;
    while (!this.#isOver) {
      await new Promise<void>((resolve) => {
        this.#cluster.store
          .watch(prefix, 1, { replica: `${this.#survivors[0]}/store` })
          .subscribe({ next: take, error: () => resolve(), complete: resolve });
      });
      if (!this.#isOver) await this.#cluster.sleep(retryMs);
    }
  }

  /** Tries one master after another until an attempt succeeds. */
  async #insist(attempt: (master: string) => Promise<unknown>): Promise<void> {
    while (!this.#isOver) {
      const master = this.#survivors[this.#attempts % this.#survivors.length] as string;
      this.#attempts += 1;
      try {
        await attempt(master);
        return;
      } catch (error) {
        if (!(error instanceof StoreRequestError || error instanceof StatusError)) throw error;
        await this.#cluster.sleep(retryMs);
      }
    }
  }
}
