/**
 * Checks that the node controller waits for the grace period of a node before it marks it as unreachable, and for the
 * toleration of a pod before it evicts it. These are entries of `history-checks.ts`, which sees each change of an
 * object during a stress run.
 */
import { type KubeObject, nameOf } from '../../../kubernetes/api/object-meta.ts';
import { findCondition } from '../../../kubernetes/kinds/condition.ts';
import { type Node } from '../../../kubernetes/kinds/node/strategy.ts';
import type { Taint } from '../../../kubernetes/kinds/pod/scheduling-types.ts';
import { tolerates } from '../../../kubernetes/kinds/pod/toleration.ts';
import { type Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { HistoryCheck } from './history.ts';

/** The clock of a controller may run a little fast. */
const certainPart = 0.8;
const effects = ['wrongClockRate'] as const;

/**
 * Checks that a node's Ready condition becomes Unknown only after its Lease was not renewed for the grace period. The
 * controller's write can arrive late, so any earlier gap of that length justifies it.
 */
export function checkGrace(graceMs: number): HistoryCheck {
  const renewedMs = new Map<string, number>();
  const wereSilent = new Set<string>();
  return ({ resource, object, previous, atMs }) => {
    if (object === null || (resource !== 'leases' && resource !== 'nodes')) return null;
    const node = nameOf(object);
    const silenceMs = atMs - (renewedMs.get(node) ?? atMs);
    if (silenceMs >= graceMs * certainPart) wereSilent.add(node);
    // A Lease from before the history can be one heartbeat old.
    if (resource === 'leases') renewedMs.set(node, previous === null ? atMs - graceMs / 2 : atMs);
    const isLost = (each: Node): boolean => findCondition(each.status?.conditions, 'Ready')?.status === 'Unknown';
    if (previous === null || isLost(previous as Node) || !isLost(object as Node)) return null;
    const text = `${node} was marked unreachable, although it renewed its Lease in time`;
    return wereSilent.has(node) || !renewedMs.has(node) ? null : { text, node, effects, sinceMs: atMs - graceMs };
  };
}

export function noExecuteTaints(node: KubeObject | null): readonly Taint[] {
  return (node as Node | null)?.spec?.taints?.filter(({ effect }) => effect === 'NoExecute') ?? [];
}

/** A toleration counts from the first taint of the node at the earliest. */
export function checkTolerations(): HistoryCheck {
  const tainted = new Map<string, { readonly sinceMs: number; readonly taints: Map<string, Taint> }>();
  return ({ resource, object, previous, atMs }) => {
    for (const taint of noExecuteTaints(resource === 'nodes' ? object : null)) {
      const name = nameOf(object as Node);
      const known = tainted.get(name) ?? { sinceMs: previous === null ? -Infinity : atMs, taints: new Map() };
      known.taints.set(taint.key, taint);
      tainted.set(name, known);
    }
    if (resource !== 'pods' || object === null) return null;
    const {
      spec: { nodeName: node = '', tolerations = [] },
      status,
    } = object as Pod;
    const known = tainted.get(node);
    if (!known || findCondition(status?.conditions, 'DisruptionTarget')?.reason !== 'DeletionByTaintManager')
      return null;
    const isOver = (taint: Taint): boolean => {
      const { tolerationSeconds = Infinity } = tolerations.find((each) => tolerates(each, taint)) ?? {
        tolerationSeconds: 0,
      };
      return atMs - known.sinceMs >= tolerationSeconds * 1_000 * certainPart;
    };
    const text = `${nameOf(object)} was evicted from ${node} before its toleration expired`;
    return [...known.taints.values()].some(isOver) ? null : { text, node, effects, sinceMs: known.sinceMs };
  };
}
