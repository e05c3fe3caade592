/** Nodes and pods that faults choose by their labels. */

import type { Random } from '../../base/random.ts';
import { nameOf, type StringMap } from '../../kubernetes/api/object-meta.ts';
import { formatLabelSelector } from '../../kubernetes/api/selectors/label-selector.ts';
import { isNotFound } from '../../kubernetes/api/status-errors.ts';
import type { ApiClient } from '../api/api-client.ts';
import { describePods, type PodChoice } from './core/pod-targets.ts';
import { takeShare } from './core/targets.ts';

/** Resolves with the labels of each node. */
export async function nodeLabels(api: Pick<ApiClient, 'list'>): Promise<ReadonlyMap<string, StringMap>> {
  const nodes = await api.list('nodes');
  return new Map(nodes.map((node) => [nameOf(node), node.metadata.labels ?? {}]));
}

/** Deletes pods without a grace period. Resolves with `namespace/name` of each. Rejects if there is none to choose. */
export async function deletePods(
  api: Pick<ApiClient, 'list' | 'delete'>,
  choice: PodChoice,
  random: Random,
): Promise<readonly string[]> {
  const { namespace, labels } = choice;
  const selector = labels === null ? {} : { selector: formatLabelSelector(labels) };
  const found = await api.list('pods', { namespace, ...selector });
  const alive = found.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  if (alive.length === 0) throw new Error(`there are no ${describePods(choice)}`);
  const chosen = takeShare(alive, choice.share, alive.length, random);
  const deleted = chosen.map(async (pod) => {
    const body = { gracePeriodSeconds: 0, preconditions: { uid: pod.metadata.uid ?? '' } };
    await api.delete(`pod/${nameOf(pod)}`, { namespace, body }).catch((error: unknown) => {
      // The pod is gone already.
      if (!isNotFound(error)) throw error;
    });
  });
  await Promise.all(deleted);
  return chosen.map((pod) => `${namespace}/${nameOf(pod)}`);
}
