/** Checks of pods, from all their changes. Each function returns a check that remembers what it has seen. */
import { findCondition } from '../../../kubernetes/kinds/condition.ts';
import type { Job } from '../../../kubernetes/kinds/job/types.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';

interface SeenPod {
  readonly type: 'put' | 'delete';
  /** For a deletion: the last state of the pod. */
  readonly object: Pod;
  readonly revision: number;
}

/** Returns the violation in a change, or null. */
export type PodCheck = (seen: SeenPod) => string | null;

/** A check that can be decided only when it has seen all changes. */
export interface FinalPodCheck {
  take(seen: SeenPod): void;
  violations(): readonly string[];
}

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

/** Checks that a Job does not count more succeeded pods than it has had. */
export class Successes implements FinalPodCheck {
  /** The uids of succeeded pods, by the uid of their Job. */
  readonly #pods = new Map<string, Set<string>>();
  readonly #counts: { readonly name: string; readonly uid: string; readonly counted: number }[] = [];

  /** Notes the count in the status of a Job. */
  expect({ metadata: { name = '', uid = '' }, status }: Job): void {
    this.#counts.push({ name, uid, counted: status?.succeeded ?? 0 });
  }

  take({ object: { metadata, status } }: SeenPod): void {
    const job = metadata.ownerReferences?.[0]?.uid;
    if (job === undefined || status?.phase !== 'Succeeded') return;
    this.#pods.set(job, (this.#pods.get(job) ?? new Set<string>()).add(metadata.uid ?? ''));
  }

  violations(): readonly string[] {
    return this.#counts.flatMap(({ name, uid, counted }) => {
      const seen = this.#pods.get(uid)?.size ?? 0;
      return counted > seen ? [`${name} counts ${counted} succeeded pods, but it had ${seen}`] : [];
    });
  }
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
