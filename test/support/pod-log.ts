import type { Cluster } from '../../src/index.ts';
import { exchange } from '../../src/lab/user-code/client-node/exchange.ts';

/** Resolves with the log of a pod in the namespace `default`, on threads and in simulation. */
export function podLog(cluster: Cluster, name: string): Promise<string> {
  const query = { method: 'GET', target: `/api/v1/namespaces/default/pods/${name}/log`, headers: {}, body: null };
  const parts: Uint8Array[] = [];
  const read = new Promise<void>((end, fail) =>
    exchange(cluster.api, query, { head() {}, write: (bytes) => parts.push(bytes), end, fail }),
  );
  return cluster.inspection.clock.drive(read).then(() => Buffer.concat(parts).toString());
}
