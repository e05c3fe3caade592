/** Waits for all API servers. */

import type { ApiClient } from '../api/api-client.ts';
import type { RunningCluster } from '../lifecycle/running-cluster.ts';

/** Resolves when every API server knows the object `reference`, such as `apiservice/NAME`. */
export async function untilKnown(
  running: RunningCluster,
  apiOf: (master: string) => ApiClient,
  reference: string,
): Promise<void> {
  // A server that returns this object has received all earlier writes, too.
  await Promise.all(running.apiServers().map((path) => apiOf(path.split('/')[0] ?? '').get(reference)));
}
