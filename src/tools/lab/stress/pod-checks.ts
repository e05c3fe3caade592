/** Checks of pods, from all their changes. Each function returns a check that remembers what it has seen. */
import { findCondition } from '../../../kubernetes/kinds/condition.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';

interface SeenPod {
  readonly type: 'put' | 'delete';
  /** For a deletion: the last state of the pod. */
  readonly object: Pod;
  readonly revision: number;
}

/** Returns the violation in a change, or null. */
export type PodCheck = (seen: SeenPod) => string | null;

/** Checks that no owner, such as a ReplicaSet, has more than `max` pods, without those that end. */
export function activeAtMost(max: number): PodCheck {
  return atMost(max, 'pods', (pod) => (hasEnded(pod) ? undefined : ownerOf(pod)));
}

/** Checks that a Job starts no pod that it does not need: at most `completions` pods run or have succeeded. */
export function usefulAtMost(completions: number): PodCheck {
  const what = 'running or succeeded pods';
  return atMost(completions, what, (pod) => (pod.status?.phase === 'Failed' ? undefined : ownerOf(pod)));
}

/** Checks that no node has more than `max` pods. A pod that is being deleted still needs its room. */
export function placedAtMost(max: number): PodCheck {
  return atMost(max, 'pods', (pod) => (hasEnded(pod) ? undefined : pod.spec.nodeName || undefined));
}

/** Checks that a StatefulSet creates a pod only after the pod with the ordinal before it has been ready. */
export function startedInOrder(): PodCheck {
  const wereReady = new Set<string>();
  return ({ object: { metadata, status }, revision }) => {
    const name = metadata.name ?? '';
    if (findCondition(status?.conditions, 'Ready')?.status === 'True') wereReady.add(name);
    const former = name.replace(/\d+$/, (ordinal) => String(Number(ordinal) - 1));
    if (name.endsWith('-0') || wereReady.has(former)) return null;
    return `${name} exists at revision ${revision}, but ${former} has not been ready`;
  };
}

/** `groupOf` returns the group in which a pod counts, or undefined if it does not count. */
function atMost(max: number, what: string, groupOf: (pod: Pod) => string | undefined): PodCheck {
  const groups = new Map<string, string>();
  return ({ type, object, revision }) => {
    const name = object.metadata.name ?? '';
    const group = type === 'delete' ? undefined : groupOf(object);
    if (group === groups.get(name)) return null;
    if (group === undefined) {
      groups.delete(name);
      return null;
    }
    groups.set(name, group);
    const count = [...groups.values()].filter((each) => each === group).length;
    if (count <= max) return null;
    return `${group} got ${count} ${what} instead of ${max}, the last one at revision ${revision}`;
  };
}

/** A pod that is being deleted does not count for its owner any more. */
function ownerOf({ metadata }: Pod): string | undefined {
  return metadata.deletionTimestamp === undefined ? metadata.ownerReferences?.[0]?.name : undefined;
}

function hasEnded({ status }: Pod): boolean {
  return status?.phase === 'Failed' || status?.phase === 'Succeeded';
}
