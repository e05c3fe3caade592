/**
 * Clients in several regions that all do the same. Each of them uses the nearest master that answers, and its messages
 * travel as long as those between the regions.
 */

import type { Random } from '../../../src/base/random.ts';
import type { SiteLayout } from '../../../src/tools/lab/designs/places.ts';
import type { DesignRun, FailedOperation, Operation } from '../../../src/tools/lab/designs/run.ts';
import type { FaultPlan } from '../../../src/tools/lab/faults/plan.ts';
import { LongestGap } from '../../../src/tools/lab/stress/longest-gap.ts';
import { type Cluster, clientOf, runningOf } from '../../cluster/cluster.ts';
import type { Attempt } from '../attempt.ts';
import { attempt } from '../attempt.ts';
import { runClient } from '../stress/clients.ts';
import type { OwnWorkload } from '../stress/workloads/own.ts';

export interface DesignLoad {
  readonly workload: OwnWorkload;
  /** The number of clients in each region. */
  readonly clients: Readonly<Record<string, number>>;
  /** Operations a second of each client. */
  readonly rate: number;
  readonly timeoutMs: number;
  readonly durationMs: number;
  readonly faults: readonly FaultPlan[];
}

type Measured = Pick<DesignRun, 'lastedMs' | 'operations' | 'failed' | 'failures' | 'withoutServiceMs'>;

/** Resolves when the time is over and all clients have their answers. Rejects with an error that no cluster causes. */
export async function runRegionClients(
  whole: Cluster,
  places: SiteLayout,
  { clients, durationMs, rate, timeoutMs, workload }: DesignLoad,
  source: Random,
  signal: AbortSignal,
): Promise<Measured> {
  const startMs = whole.nowMs();
  const operations = Object.fromEntries(Object.keys(clients).map((region): [string, Operation[]] => [region, []]));
  const [failures, gap] = [[] as FailedOperation[], new LongestGap(startMs)];
  const regions = Object.entries(clients).flatMap(([region, count]) => Array.from({ length: count }, () => region));
  const pace = { endMs: startMs + durationMs, rate: rate * regions.length };
  const work = async (region: string, client: number): Promise<void> => {
    const place = { delayMs: (path: string) => places.delayMs(region, path), number: client, timeoutMs };
    const opened = runningOf(whole).openClient({ place });
    const [cluster, random] = [clientOf(whole, opened.client), source.fork(`client ${client}`)];
    const operate = async (): Promise<Attempt<unknown>> => {
      const beganMs = cluster.nowMs();
      const outcome = await attempt(() => workload({ cluster, client, random, signal, record: (_call, run) => run() }));
      if (outcome.type === 'failed') throw outcome.error;
      const operation = { atMs: beganMs - startMs, ms: cluster.nowMs() - beganMs };
      if (outcome.type === 'done') operations[region]?.push(operation);
      else failures.push({ ...operation, isUnclear: outcome.type === 'unclear' });
      if (outcome.type === 'done' && cluster.nowMs() <= pace.endMs) gap.note(cluster.nowMs());
      return outcome;
    };
    await runClient(cluster, operate, pace, { client, clients: regions.length }).finally(opened.close);
  };
  await Promise.all(regions.map(work));
  return {
    lastedMs: durationMs,
    operations,
    failed: failures.length,
    failures,
    withoutServiceMs: gap.upTo(pace.endMs),
  };
}
