/** Computes the connections that NetworkPolicies allow to the pods of one node, by the pods' addresses. */

import { type KubeObject, labelsOf, nameOf } from '../../../kubernetes/api/object-meta.ts';
import type { NetworkPolicy } from '../../../kubernetes/kinds/networkpolicy/strategy.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { ConnectionLimits } from '../../../kubernetes/ports/routes.ts';
import { ownsAddress, Policies } from './policies.ts';

export interface PolicyState {
  readonly policies: readonly NetworkPolicy[];
  readonly pods: readonly Pod[];
  readonly namespaces: readonly KubeObject[];
}

export function limitsOf({ policies, pods, namespaces }: PolicyState, nodeName: string): ConnectionLimits {
  const labels = new Map(namespaces.map((namespace) => [nameOf(namespace), labelsOf(namespace)]));
  const table = new Policies(policies, pods, (namespace) => labels.get(namespace) ?? {});
  const own = pods.filter((pod) => pod.spec.nodeName === nodeName && ownsAddress(pod));
  return Object.fromEntries(own.map((pod) => [pod.status?.podIP ?? '', table.rulesFor(pod)]));
}
