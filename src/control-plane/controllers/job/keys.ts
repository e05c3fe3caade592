/**
 * Finds the Jobs that a change concerns (the Job itself, and the owner of a pod or the Jobs that could adopt it), and
 * the facts for each key.
 */

import { byControllerUid, type IndexFunction } from '../../../kubernetes/api/object-index.ts';
import { controllerOf, labelsOf, namespaceOf, objectKey, uidOf } from '../../../kubernetes/api/object-meta.ts';
import {
  compileLabelSelector,
  formatLabelSelector,
  type LabelSelector,
} from '../../../kubernetes/api/selectors/label-selector.ts';
import { uidLabel } from '../../../kubernetes/kinds/job/defaults.ts';
import type { Job } from '../../../kubernetes/kinds/job/types.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import { type Cache, type CacheChange, type Caches, sidesOf } from '../controller.ts';
import { ownerKeys } from '../owner-keys.ts';
import { claim, controllerIndex } from '../ownership.ts';
import { hasSucceeded, isTracked } from './pods.ts';
import type { JobObserved, JobPods } from './reconcile.ts';

export interface JobKinds {
  readonly jobs: Job;
  readonly pods: Pod;
}

const podPrefix = 'pod ';

export function jobKeys(change: CacheChange<JobKinds>, caches: Caches<JobKinds>): readonly string[] {
  if (change.cache === 'jobs') {
    const [job] = sidesOf(change);
    if (job === undefined) return [];
    if (change.object !== null) return [objectKey(job)];
    const left = caches.pods.by(controllerIndex, uidOf(job)).filter(isTracked);
    return left.map((pod) => `${podPrefix}${objectKey(pod)}`);
  }
  const owners = ownerKeys(change, 'Job', caches.jobs, selectorOf);
  const [pod] = sidesOf(change);
  const isLeftOver =
    change.object !== null && pod !== undefined && isTracked(pod) && ownerOf(pod, caches) === undefined;
  return isLeftOver ? [...owners, `${podPrefix}${objectKey(pod)}`] : owners;
}

export function observeJobKey(key: string, caches: Caches<JobKinds>): JobObserved | null {
  if (key.startsWith(podPrefix)) {
    const pod = caches.pods.get(key.slice(podPrefix.length));
    if (pod === undefined || !isTracked(pod) || ownerOf(pod, caches) !== undefined) return null;
    return { type: 'leftOver', pod };
  }
  const job = caches.jobs.get(key);
  return job === undefined ? null : { type: 'job', job, ...podsOf(job, caches.pods) };
}

/** The index of pods by their controller, without those that are settled. */
export const unsettledIndex = 'unsettled';

export const unsettledByControllerUid: IndexFunction<Pod> = (pod) => (isSettled(pod) ? [] : byControllerUid(pod));

/** Tells whether a pod has succeeded, has been counted, and matches the selector that is generated for its Job. */
function isSettled(pod: Pod): boolean {
  return hasSucceeded(pod) && !isTracked(pod) && labelsOf(pod)[uidLabel] === controllerOf(pod)?.uid;
}

/**
 * Leaves out the settled pods, so that a Job with many completions does not slow down as it advances. With a manual
 * selector they stay, because it may not match them.
 */
function podsOf(job: Job, pods: Cache<Pod>): JobPods {
  const selector = selectorOf(job);
  const isNameTaken = (name: string): boolean => pods.get(`${namespaceOf(job)}/${name}`) !== undefined;
  if (formatLabelSelector(selector) !== `${uidLabel}=${uidOf(job)}`)
    return { claim: claim(job, selector, pods), isNameTaken, settled: () => [] };
  const settled = (): readonly Pod[] => pods.by(controllerIndex, uidOf(job)).filter(isSettled);
  return { claim: claim(job, selector, pods, unsettledIndex), isNameTaken, settled };
}

function ownerOf(pod: Pod, caches: Caches<JobKinds>): Job | undefined {
  const reference = controllerOf(pod);
  if (reference?.kind !== 'Job') return undefined;
  const job = caches.jobs.get(`${namespaceOf(pod)}/${reference.name}`);
  return job !== undefined && uidOf(job) === reference.uid ? job : undefined;
}

function selectorOf({ spec }: Job): LabelSelector {
  return compileLabelSelector(spec.selector);
}
