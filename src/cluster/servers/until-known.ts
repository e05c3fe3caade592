/**
 * Waits until every API server has seen an object, so that a webhook or extension API server that was just installed is
 * used by all of them.
 */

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
