/**
 * Runs the client load with which `compare` measures a design (a named set of cluster options), and records the latency
 * or failure of each operation. The clients know nothing of the injected faults.
 */

import { Random } from '../../base/random.ts';
import type { ApiClient } from '../../cluster/api/api-client.ts';
import { buildRequest } from '../../cluster/api/build-request.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { NewObject } from '../../kubernetes/api/kubernetes-object.ts';
import { findKindOf } from '../../kubernetes/client/find-kind.ts';
import { builtInRegistry } from '../../kubernetes/kinds/registry.ts';
import { type Attempt, attempt } from '../common/attempt.ts';
import { shortened } from '../reports/core/format.ts';
import type { OperationListener } from '../reports/core/picture/recording.ts';
import { runClient } from '../stress/clients.ts';
import type { OwnWorkload } from '../stress/workloads/own.ts';
import { delayBetween, inRegion, type Regions } from './core/regions.ts';
import { type DesignRun, type FailedOperation, missedOperations, type Operation } from './core/run.ts';

export interface Load extends Pick<DesignRun, 'seed'> {
  readonly workload: OwnWorkload | undefined;
  /** The region of each client. */
  readonly clients: readonly string[];
  /** Operations a second of each client. */
  readonly rate: number;
  readonly timeoutMs: number;
}

export interface LoadControl {
  /** Returns the length of the load, or Infinity while it is not known. */
  readonly lastedMs: () => number;
  readonly regions: () => Regions;
  readonly signal: AbortSignal;
  readonly onOperation: OperationListener;
}

/** After the load, clients wait this long for the service to return. */
const overtimeMs = 60_000;

const note = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { generateName: 'load-' } };

/** Creates an object of a built-in kind, in one attempt. */
export function createOnce(api: ApiClient, body: NewObject, timeoutMs: number): Promise<unknown> {
  const info = findKindOf(builtInRegistry(), body);
  return api.requestOnce(buildRequest('create', info, {}, { body }), timeoutMs);
}

/**
 * Runs each client until the time is over, one of its operations that began after that has succeeded, and it has all
 * its replies. So an outage is measured to its end. A client uses the nearest master that responds, and its messages
 * travel as long as those between the regions. Rejects with an error that no cluster causes.
 *
 * The default load keeps its rate, whether replies come or not. A workload does one operation after another, so the
 * operations that an outage keeps it from count as failed. Otherwise the longest waits would give the fewest failures.
 */
export async function runLoad(
  whole: Cluster,
  load: Load,
  { lastedMs, regions, signal, onOperation }: LoadControl,
): Promise<Required<Pick<DesignRun, 'operations' | 'failures' | 'untilMs'>>> {
  const { clients, seed, rate, timeoutMs, workload } = load;
  const startMs = whole.nowMs();
  const source = new Random(seed, 'clients');
  const operations = Object.fromEntries(clients.map((region): [string, Operation[]] => [region, []]));
  const failures: FailedOperation[] = [];
  const servedAtMs = new Map<number, number>();
  const measure = async (region: string, client: number, run: () => Promise<unknown>): Promise<Attempt<unknown>> => {
    const beganMs = whole.nowMs();
    const outcome = await attempt(run);
    if (outcome.type === 'failed') throw outcome.error;
    const operation = { client, atMs: beganMs - startMs, ms: whole.nowMs() - beganMs };
    const isDone = outcome.type === 'done';
    if (isDone) operations[region]?.push(operation);
    else failures.push({ ...operation, isUnclear: outcome.type === 'unclear', region });
    if (isDone && operation.atMs >= lastedMs()) servedAtMs.set(client, whole.nowMs());
    for (const missed of workload === undefined ? [] : missedOperations(operation, isDone, load))
      failures.push({ ...missed, isUnclear: false, region });
    onOperation(`clients${inRegion(region)}`, operation.ms, drawnEnd(outcome));
    return outcome;
  };
  const work = async (region: string, client: number): Promise<void> => {
    const delayMs = (path: string): number => delayBetween(regions(), region, whole.inspection.homeOf(path));
    const location = { site: region, delayMs, number: client, timeoutMs };
    const { cluster, close } = whole.inspection.openClient({ location });
    const endMs = (): number => servedAtMs.get(client) ?? startMs + lastedMs() + overtimeMs;
    const random = source.fork(`client ${client}`);
    const writes: Promise<unknown>[] = [];
    const operate = async (): Promise<Pick<Attempt<unknown>, 'type'>> => {
      if (workload)
        return measure(region, client, () =>
          workload({
            cluster,
            client,
            random,
            signal,
            record: <Reply>(_call: object, run: () => Promise<Reply>) => run(),
          }),
        );
      const write = measure(region, client, () => createOnce(cluster.api, note, timeoutMs));
      writes.push(write);
      if (rate === Infinity) await write;
      return { type: 'done' };
    };
    await runClient(cluster, operate, { endMs, rate: rate * clients.length }, { client, clients: clients.length })
      .then(() => Promise.all(writes))
      .finally(close);
  };
  await Promise.all(clients.map(work));
  return { operations, failures, untilMs: whole.nowMs() - startMs };
}

function drawnEnd(outcome: Attempt<unknown>): Parameters<OperationListener>[2] {
  if (outcome.type === 'done') return { text: 'succeeded', result: 'done' };
  return { text: shortened(outcome.error.message, 100), result: outcome.type === 'unclear' ? 'unclear' : 'failed' };
}
