/** A run of a simulated cluster with faults and a fork. It works on any platform. */
import type { Cluster, ClusterOptions } from '../../../src/index.ts';

const deployment = (replicas: number): string => `
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  replicas: ${replicas}
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec: { containers: [{ name: web, image: nginx }] }
`;

/** Resolves with the trace hashes of two seeds, and those of their forks. */
export async function traceHashes(start: (options: ClusterOptions) => Promise<Cluster>): Promise<(string | null)[]> {
  const hashes = [];
  for (const seed of [1, 2]) {
    const cluster = await start({ masters: 3, nodes: 3, simulated: { seed } });
    await cluster.apply(deployment(3));
    await cluster.settled();
    const leader = await cluster.leader();
    await leader.kill();
    await cluster.apply(deployment(8));
    await cluster.settled();
    const fork = await cluster.fork({ seed: 7 });
    await fork.restart(leader.name);
    await fork.disturb({ from: 'master-0', to: 'master-1', delayMinMs: 5, drop: 0.1 });
    await fork.sleep(1_000);
    hashes.push(cluster.traceHash(), fork.traceHash());
    await fork.stop();
    await cluster.stop();
  }
  return hashes;
}
