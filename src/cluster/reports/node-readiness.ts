/** Explains why nodes are not Ready, for the status of a cluster and for the errors of waits. */
import type { KubernetesObject } from '../../kubernetes/api/kubernetes-object.ts';
import { hasCondition } from '../api/waits.ts';

/** The reason for each node, or null if it is Ready. Null instead of the map if no API server responds. */
export type NodeTroubles = ReadonlyMap<string, string | null> | null;

/** If more nodes are missing, they probably have a common cause. */
const fewNodes = 3;

/** Returns the reason why a cluster waits for these nodes, or null if all are Ready. */
export function missingNodes(names: readonly string[], troubles: NodeTroubles): string | null {
  const absent = names.filter((name) => nodeTrouble(troubles, name) !== null);
  const [first] = absent;
  if (first === undefined) return null;
  if (absent.length <= fewNodes) return `${first} is not Ready`;
  return `${first} is not Ready (${nodeTrouble(troubles, first)}), and neither are ${absent.length - 1} other nodes`;
}

export function nodeTrouble(troubles: NodeTroubles, name: string): string | null {
  if (troubles === null) return 'no API server is responding';
  const trouble = troubles.get(name);
  return trouble === undefined ? 'it has no Node object' : trouble;
}

/** Returns the reason why a node is not Ready, from its conditions, or null if it is Ready. */
export function troubleOf(node: KubernetesObject): string | null {
  if (hasCondition(node, 'Ready')) return null;
  const conditions: readonly { type: string; reason?: string; message?: string }[] = node.status?.conditions ?? [];
  const { reason = 'NotReady', message = '' } = conditions.find(({ type }) => type === 'Ready') ?? {};
  return message === '' ? reason : `${reason}: ${message}`;
}
