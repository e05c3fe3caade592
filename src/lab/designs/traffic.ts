/** A Service with two pods, and a client on a node that sends it one request after another. */

import type { Cluster } from '../../cluster/cluster.ts';
import { poll } from '../common/attempt.ts';
import { ServiceClient } from '../common/service-client.ts';
import { manifest, replicatedSpec, serviceSpec } from '../stress/core/manifests.ts';
import type { FailoverRound } from './core/failover-round.ts';

const name = 'failover-traffic';
/** The pause between a reply and the next request. */
const pauseMs = 20;

/** Resolves when the Service answers. */
export async function openService(cluster: Cluster): Promise<void> {
  const pod = { containers: [{ name: 'web', image: 'web', ports: [{ containerPort: 80 }] }] };
  await cluster.api.create(manifest('Deployment', { name }, { spec: replicatedSpec(name, 2, pod) }));
  await cluster.api.create(manifest('Service', { name }, { spec: serviceSpec(name) }));
  await poll(cluster, askerIn(cluster), Boolean, Infinity, pauseMs);
}

/** Sends requests until the signal is aborted, and resolves with their results. */
export async function sendTraffic(cluster: Cluster, signal: AbortSignal): Promise<FailoverRound['traffic']> {
  const ask = askerIn(cluster);
  const traffic = { sent: 0, failed: 0, longestGapMs: 0 };
  for (let answeredMs = cluster.nowMs(); !signal.aborted; await cluster.sleep(pauseMs)) {
    traffic.sent += 1;
    if (await ask()) {
      traffic.longestGapMs = Math.max(traffic.longestGapMs, cluster.nowMs() - answeredMs);
      answeredMs = cluster.nowMs();
    } else traffic.failed += 1;
  }
  return traffic;
}

/** Returns a function that sends one request, and resolves with whether it was answered. */
function askerIn(cluster: Cluster): () => Promise<boolean> {
  const client = new ServiceClient(cluster, cluster.nodes()[0] ?? '');
  return async () => (await client.get(`default/${name}`, 80)).type === 'answered';
}
