/** Finds the workloads whose rollout is not complete, for the status of a cluster. */
import type { KubeObject } from '../../kubernetes/api/object-meta.ts';
import { allUnsettled } from '../../kubernetes/kinds/unsettled.ts';
import type { ApiClient } from './api-client.ts';

const workloads = ['deployments', 'statefulsets', 'daemonsets'] as const;
/** How many rollouts are returned for each kind. */
const countMax = 5;

/** Resolves with a short description of each rollout in progress. The list is empty if no API server responds. */
export async function rolloutsOf(api: ApiClient): Promise<readonly string[]> {
  const lists = await Promise.all(workloads.map((resource) => api.list(resource, { namespace: '' }).catch(() => [])));
  return rolloutsIn((resource) => lists[workloads.indexOf(resource)] as readonly KubeObject[]);
}

/** Does the same as `rolloutsOf` for objects that the caller has already listed. */
export function rolloutsIn(listed: (resource: (typeof workloads)[number]) => readonly KubeObject[]): readonly string[] {
  return workloads.flatMap((resource) => allUnsettled(resource, listed(resource), countMax));
}
