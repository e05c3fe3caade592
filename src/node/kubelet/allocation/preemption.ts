/**
 * Chooses the pods that are killed so that a critical pod gets the resources it needs: those of the lowest quality of
 * service first and, within a class, those whose requests come closest to what is missing. Models kubernetes
 * pkg/kubelet/preemption/preemption.go.
 */
import { assert } from '../../../base/assert.ts';
import { qosClassOf } from '../../../kubernetes/kinds/pod/qos.ts';
import { podRequests } from '../../../kubernetes/kinds/pod/requests.ts';
import type { Pod, PodQosClass } from '../../../kubernetes/kinds/pod/types.ts';
import { isCritical } from '../context/critical-pod.ts';
import { displayUnitOf, nanosPerUnit } from './resource-units.ts';

/** How much of a resource is missing, in billionths of a unit; more than 0. The resource `pods` counts pods. */
export interface MissingResource {
  readonly resource: string;
  readonly nanos: bigint;
}

export type PreemptionPlan =
  | { readonly type: 'victims'; readonly pods: readonly Pod[] }
  /** `left`: what is missing even without all the pods that may be killed. */
  | { readonly type: 'insufficient'; readonly left: readonly MissingResource[] };

export const preemptionFailure = {
  reason: 'Preempting',
  message: 'Preempted in order to admit critical pod',
  disruption: 'Pod was preempted by Kubelet to accommodate a critical pod.',
} as const;

interface Candidate {
  readonly pod: Pod;
  readonly requests: ReadonlyMap<string, bigint>;
}

/** `pods` are the active pods of the node. Together the victims request at least what is missing. */
export function planPreemption(
  preemptor: Pod,
  pods: readonly Pod[],
  needs: readonly MissingResource[],
): PreemptionPlan {
  const candidates = pods
    .filter((pod) => isPreemptable(preemptor, pod))
    .map((pod): Candidate => ({ pod, requests: requestsOf(pod) }));
  const left = subtract(needs, candidates);
  if (left.length > 0) return { type: 'insufficient', left };
  const of = (quality: PodQosClass): readonly Candidate[] =>
    candidates.filter(({ pod }) => qosClassOf(pod) === quality);
  const bestEffort = of('BestEffort');
  const burstable = of('Burstable');
  // Victims of a class are only chosen for what all pods of the lower classes, and the victims already chosen, do not
  // cover.
  const fromGuaranteed = closest(of('Guaranteed'), subtract(needs, [...bestEffort, ...burstable]));
  const fromBurstable = closest(burstable, subtract(needs, [...bestEffort, ...fromGuaranteed]));
  const fromBestEffort = closest(bestEffort, subtract(needs, [...fromBurstable, ...fromGuaranteed]));
  const victims = [...fromBestEffort, ...fromBurstable, ...fromGuaranteed];
  assert(subtract(needs, victims).length === 0, 'the victims request what is missing', { victims: victims.length });
  return { type: 'victims', pods: victims.map(({ pod }) => pod) };
}

/** Returns the message for a critical pod that is refused because preemption would not help. */
export function insufficientMessage(left: readonly MissingResource[]): string {
  const texts = left.map(({ resource, nanos }) => {
    const unit = displayUnitOf(resource);
    return `(res: ${resource}, q: ${(nanos + unit - 1n) / unit}), `;
  });
  return (
    'Unexpected error while attempting to recover from admission failure: preemption: error finding a set of pods to preempt: ' +
    `no set of running pods found to reclaim resources: [${texts.join('')}]`
  );
}

/** Models kubernetes pkg/kubelet/types Preemptable. */
export function isPreemptable(preemptor: Pod, pod: Pod): boolean {
  if (isCritical(preemptor) && !isCritical(pod)) return true;
  const own = preemptor.spec.priority;
  const other = pod.spec.priority;
  return own !== undefined && other !== undefined && own > other;
}

function requestsOf(pod: Pod): ReadonlyMap<string, bigint> {
  return new Map(podRequests(pod)).set('pods', nanosPerUnit);
}

function subtract(needs: readonly MissingResource[], candidates: readonly Candidate[]): readonly MissingResource[] {
  return needs.flatMap(({ resource, nanos }) => {
    const left = candidates.reduce((sum, { requests }) => sum - (requests.get(resource) ?? 0n), nanos);
    return left > 0n ? [{ resource, nanos: left }] : [];
  });
}

/**
 * Chooses candidates one by one until nothing is missing: each time the closest, and of several the one that requests
 * less. All together must suffice.
 */
function closest(candidates: readonly Candidate[], needs: readonly MissingResource[]): readonly Candidate[] {
  const chosen: Candidate[] = [];
  let rest = candidates;
  let left = needs;
  while (left.length > 0) {
    const [first, ...others] = rest;
    if (first === undefined) break;
    const best = others.reduce((winner, candidate) => (isCloser(candidate, winner, left) ? candidate : winner), first);
    chosen.push(best);
    rest = rest.filter((candidate) => candidate !== best);
    left = subtract(left, [best]);
  }
  return chosen;
}

function isCloser(candidate: Candidate, winner: Candidate, needs: readonly MissingResource[]): boolean {
  const difference = distanceOf(candidate, needs) - distanceOf(winner, needs);
  if (difference !== 0) return difference < 0;
  for (const resource of ['memory', 'cpu']) {
    const own = candidate.requests.get(resource) ?? 0n;
    const other = winner.requests.get(resource) ?? 0n;
    if (own !== other) return own < other;
  }
  return true;
}

/**
 * Returns how far a candidate is from covering what is missing: the sum over all resources of the squared share that it
 * does not cover.
 */
function distanceOf({ requests }: Candidate, needs: readonly MissingResource[]): number {
  return needs.reduce((sum, { resource, nanos }) => {
    const missing = nanos - (requests.get(resource) ?? 0n);
    return missing > 0n ? sum + (Number(missing) / Number(nanos)) ** 2 : sum;
  }, 0);
}
