/** Finds workloads whose rollout is not complete. */
import type { KubeObject } from '../../kubernetes/api/object-meta.ts';
import { allUnsettled } from '../../kubernetes/kinds/unsettled.ts';
import type { ApiClient } from './api-client.ts';

const workloads = ['deployments', 'statefulsets', 'daemonsets'] as const;
/** How many rollouts are returned for each kind. */
const countMax = 5;

/** Resolves with a short description of each rollout in progress. The list is empty if no API server answers. */
export async function rolloutsOf(api: ApiClient): Promise<readonly string[]> {
  const found = await Promise.all(
    workloads.map(async (resource) => {
      const objects = await api.list(resource, { namespace: '' }).catch(() => []);
      return allUnsettled(resource, objects as readonly KubeObject[], countMax);
    }),
  );
  return found.flat();
}
