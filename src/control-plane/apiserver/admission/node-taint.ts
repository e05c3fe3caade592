/**
 * Keeps pods away from a new node until the node lifecycle controller has seen that it is ready. Models kubernetes
 * plugin/pkg/admission/nodetaint, the plugin TaintNodesByCondition.
 */
import type { Mutable } from '../../../kubernetes/api/json/json.ts';
import type { Node } from '../../../kubernetes/kinds/node/strategy.ts';

const notReady = { key: 'node.kubernetes.io/not-ready', effect: 'NoSchedule' } as const;

export function taintNewNode(node: Mutable<Node>): void {
  const taints = node.spec?.taints ?? [];
  if (taints.some(({ key, effect }) => key === notReady.key && effect === notReady.effect)) return;
  node.spec = { ...node.spec, taints: [...taints, { ...notReady }] };
}
