/**
 * The clients that run during a round of `measureFailover`: one on a node sends requests to a Service, and one writes
 * through the API.
 */

import type { ApiClient } from '../../cluster/api/api-client.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { attempt, poll } from '../common/attempt.ts';
import { ServiceClient } from '../common/service-client.ts';
import { manifest, replicatedSpec, serviceSpec } from '../stress/core/manifests.ts';
import type { FailoverRound } from './core/failover-round.ts';
import { createOnce } from './load.ts';

const name = 'failover-traffic';
/** The pause between a reply and the next request. */
const pauseMs = 20;
/** As in the comparison with the real programs (docs/reference/profiles.md). */
const writeEveryMs = 100;

/** Resolves when the Service responds. */
export async function openService(cluster: Cluster): Promise<void> {
  const pod = { containers: [{ name: 'web', image: 'web', ports: [{ containerPort: 80 }] }] };
  await cluster.api.create(manifest('Deployment', { name }, { spec: replicatedSpec(name, 2, pod) }));
  await cluster.api.create(manifest('Service', { name }, { spec: serviceSpec(name) }));
  await poll(cluster, requesterIn(cluster), Boolean, Infinity, pauseMs);
}

/** Sends requests until the signal is aborted, and resolves with their results. */
export async function sendTraffic(cluster: Cluster, signal: AbortSignal): Promise<FailoverRound['traffic']> {
  const ask = requesterIn(cluster);
  const traffic = { sent: 0, failed: 0, longestGapMs: 0 };
  for (let respondedMs = cluster.nowMs(); !signal.aborted; await cluster.sleep(pauseMs)) {
    traffic.sent += 1;
    const hasResponse = await ask();
    traffic.longestGapMs = Math.max(traffic.longestGapMs, cluster.nowMs() - respondedMs);
    if (hasResponse) respondedMs = cluster.nowMs();
    else traffic.failed += 1;
  }
  return traffic;
}

/**
 * Creates objects at a fixed rate, whether replies come or not, until the signal is aborted. Resolves when all have
 * their replies, with the names of all objects and the number of failures.
 */
export async function sendWrites(
  cluster: Cluster,
  api: ApiClient,
  { prefix, timeoutMs, signal }: { readonly prefix: string; readonly timeoutMs: number; readonly signal: AbortSignal },
): Promise<{ readonly names: readonly string[]; readonly failed: number }> {
  const names: string[] = [];
  const writes: Promise<{ readonly type: string }>[] = [];
  for (; !signal.aborted; await cluster.sleep(writeEveryMs)) {
    const own = `${prefix}-${names.length}`;
    names.push(own);
    writes.push(attempt(() => createOnce(api, manifest('ConfigMap', { name: own }), timeoutMs)));
  }
  return { names, failed: (await Promise.all(writes)).filter(({ type }) => type !== 'done').length };
}

/** Returns a function that sends one request, and resolves with whether it was answered. */
function requesterIn(cluster: Cluster): () => Promise<boolean> {
  const client = new ServiceClient(cluster, cluster.nodes()[0] ?? '');
  return async () => (await client.get(`default/${name}`, 80)).type === 'replied';
}
