/**
 * Finds the nodes and pods that faults select, through the Kubernetes API, and deletes pods for the fault `deletePods`.
 */

import { must } from '../../base/assert.ts';
import type { Random } from '../../base/random.ts';
import { nameOf, type StringMap } from '../../kubernetes/api/object-meta.ts';
import { formatLabelSelector } from '../../kubernetes/api/selectors/label-selector.ts';
import { isNotFound } from '../../kubernetes/api/status-errors.ts';
import type { Node } from '../../kubernetes/kinds/node/strategy.ts';
import type { Pod } from '../../kubernetes/kinds/pod/types.ts';
import type { ApiClient } from '../api/api-client.ts';
import { podTargetName } from '../fabric/core/pod-reach.ts';
import type { PodTarget } from '../fabric/pod-faults.ts';
import { ClusterOptionsError } from '../options/options.ts';
import { describePods, type PodChoice, readPodChoice } from './core/pod-targets.ts';
import { takeShare } from './core/targets.ts';

/** Resolves with the labels of each node. */
export async function nodeLabels(api: Pick<ApiClient, 'list'>): Promise<ReadonlyMap<string, StringMap>> {
  const nodes = await api.list('nodes');
  return new Map(nodes.map((node) => [nameOf(node), node.metadata.labels ?? {}]));
}

/** Resolves with the address and the range of pods of each node that has both. */
export async function nodeAddresses(
  api: Pick<ApiClient, 'list'>,
  timeoutMs: number,
): Promise<ReadonlyMap<string, readonly string[]>> {
  const nodes = await api.list<Node>('nodes', { timeoutMs });
  const addressesOf = ({ status }: Node): readonly string[] =>
    (status?.addresses ?? []).flatMap(({ type, address }) => (type === 'InternalIP' ? [address] : []));
  return new Map(
    nodes.flatMap((node) => (node.spec?.podCIDR ? [[nameOf(node), [node.spec.podCIDR, ...addressesOf(node)]]] : [])),
  );
}

/** Resolves with the pods among which a choice can choose: those that run, or the named one once it has a node. */
export async function findPods(api: Pick<ApiClient, 'list'>, choice: PodChoice): Promise<readonly PodTarget[]> {
  const isCandidate = ({ spec, status, metadata }: Pod): boolean =>
    choice.name === undefined ? status?.phase === 'Running' && !metadata.deletionTimestamp : Boolean(spec.nodeName);
  return (await listPods(api, choice)).filter(isCandidate).map((pod) => ({
    name: podTargetName({ namespace: choice.namespace, name: nameOf(pod) }),
    uid: pod.metadata.uid ?? '',
    node: pod.spec.nodeName ?? '',
    address: pod.spec.hostNetwork === true ? null : (pod.status?.podIP ?? null),
  }));
}

/** Resolves with the pods that a target selects. Rejects with ClusterOptionsError if there are none. */
export async function findPodsNamed(
  api: Pick<ApiClient, 'list'>,
  target: string,
  random: () => Random,
): Promise<readonly PodTarget[]> {
  const choice = must(readPodChoice(target), 'the target selects pods');
  const pods = await findPods(api, choice);
  if (pods.length === 0) throw new ClusterOptionsError(`there are no running ${describePods(choice)}`);
  return choice.share === 1 ? pods : takeShare(pods, choice.share, pods.length, random());
}

export async function listPods(
  api: Pick<ApiClient, 'list'>,
  { namespace, labels, name }: PodChoice,
): Promise<readonly Pod[]> {
  const selector = labels === null ? {} : { selector: formatLabelSelector(labels) };
  const pods = await api.list<Pod>('pods', { namespace, ...selector });
  return pods.filter((pod) => name === undefined || nameOf(pod) === name);
}

/** Deletes pods. Resolves with `namespace/name` of each. Rejects if there is none to choose. */
export async function deletePods(
  api: Pick<ApiClient, 'list' | 'delete'>,
  choice: PodChoice,
  random: Random,
  isGraceful: boolean,
): Promise<readonly string[]> {
  const { namespace } = choice;
  const found = await listPods(api, choice);
  const alive = found.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  if (alive.length === 0) throw new Error(`there are no ${describePods(choice)}`);
  const chosen = takeShare(alive, choice.share, alive.length, random);
  const deleted = chosen.map(async (pod) => {
    const body = { ...(!isGraceful && { gracePeriodSeconds: 0 }), preconditions: { uid: pod.metadata.uid ?? '' } };
    await api.delete(`pod/${nameOf(pod)}`, { namespace, body }).catch((error: unknown) => {
      // The pod is gone already.
      if (!isNotFound(error)) throw error;
    });
  });
  await Promise.all(deleted);
  return chosen.map((pod) => `${namespace}/${nameOf(pod)}`);
}
