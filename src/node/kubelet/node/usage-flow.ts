/** Computes the usage of a node and its pods. The runtime measures containers; here they are grouped by pod. */

import { nameOf, namespaceOf } from '../../../kubernetes/api/object-meta.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { PodUsage, UsageSummary } from '../../../kubernetes/protocol/kubelet.ts';
import type { ContainerUsage, RuntimeRef, RuntimeUsage } from '../../../kubernetes/protocol/runtime.ts';
import { runtimeCallTimeoutMs } from '../../../kubernetes/protocol/runtime.ts';
import { ask, type Flow } from '../../../runtime/actor/flow.ts';

/** `podOf` finds a pod of the node by its uid. */
export function* summarize(runtime: RuntimeRef, podOf: (uid: string) => Pod | undefined): Flow<UsageSummary> {
  const outcome = yield* ask(runtime, 'stats', null, runtimeCallTimeoutMs);
  if (outcome.type === 'failed') return { type: 'unknown', message: 'the container runtime does not respond' };
  const { reply } = outcome;
  if (reply.type === 'failed') return { type: 'unknown', message: reply.message };
  const { measuredAtMs, windowMs, node, containers } = reply;
  return { type: 'measured', measuredAtMs, windowMs, node, pods: usageByPod(containers, podOf) };
}

function usageByPod(
  containers: RuntimeUsage['containers'],
  podOf: (uid: string) => Pod | undefined,
): readonly PodUsage[] {
  const byPod = new Map<string, ContainerUsage[]>();
  for (const usage of containers) byPod.set(usage.podUid, [...(byPod.get(usage.podUid) ?? []), usage]);
  return [...byPod].flatMap(([uid, usages]) => {
    const pod = podOf(uid);
    if (pod === undefined) return [];
    const measured = usages.map(({ name, cpuNanocores, cpuNanoseconds, workingSetBytes }) => ({
      name,
      cpuNanocores,
      cpuNanoseconds,
      workingSetBytes,
    }));
    return [{ namespace: namespaceOf(pod), name: nameOf(pod), uid, containers: measured }];
  });
}

/** Returns how much memory each pod uses, in bytes by uid. */
export function memoryByPod({ pods }: Extract<UsageSummary, { type: 'measured' }>): ReadonlyMap<string, number> {
  return new Map(
    pods.map(({ uid, containers }) => [uid, containers.reduce((sum, usage) => sum + usage.workingSetBytes, 0)]),
  );
}
