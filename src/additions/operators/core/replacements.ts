/**
 * Finds the restarts and deletions that a run of an operator with faults has too many or too few of, compared with the
 * "usual" runs, which are those without faults. The objects can look the same afterwards, so end-state.ts would not
 * notice these from their fields.
 */

import { equalJson, type Json } from '../../../kubernetes/api/json/json.ts';
import { type AnyObject, uidOf } from '../../../kubernetes/api/object-meta.ts';
import { claimNameOf } from '../../../kubernetes/kinds/pod/references.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import { type Changes, type ObjectChange, objectsAfter } from './object-history.ts';

const workloads: ReadonlySet<string> = new Set(['daemonsets', 'deployments', 'statefulsets']);

/** Describes the first step with more deletions than in each usual run, if there is one. */
export function surplusDeletions(
  usual: readonly Changes[],
  found: Changes,
  hasRandomName: boolean,
): string | undefined {
  const step = surplusStep(usual, found, (some) => deletionSteps(some, hasRandomName));
  if (step === undefined) return undefined;
  const isDeletion = (change: ObjectChange): boolean => change.isGone && change.step === step;
  const count = found.filter(isDeletion).length;
  const usualCount = Math.max(...usual.map((changes) => changes.filter(isDeletion).length));
  const isBack = found.slice(found.findLastIndex(isDeletion)).some(({ former }) => former === null);
  const times = count === 1 && usualCount === 0 ? '' : ` ${timesText(count)}`;
  const regular = usualCount === 0 ? 'is not deleted' : `is deleted ${timesText(usualCount)}`;
  return `was deleted${times} in step ${step}${isBack ? ', and created again' : ''}; it ${regular} in that step`;
}

/** Describes the first step with more changes of a workload's template than in each usual run, if there is one. */
export function surplusRollouts(usual: readonly Changes[], found: Changes): string | undefined {
  const step = surplusStep(usual, found, rolloutSteps);
  if (step === undefined) return undefined;
  const countIn = (changes: Changes): number => rolloutSteps(changes).filter((each) => each === step).length;
  const usualCount = Math.max(...usual.map(countIn));
  const regular = usualCount === 0 ? 'gets none' : `gets one ${timesText(usualCount)}`;
  return `got a new pod template ${timesText(countIn(found))} in step ${step}; it ${regular} in that step`;
}

function timesText(count: number): string {
  return ['once', 'twice'][count - 1] ?? `${count} times`;
}

/**
 * Returns the steps in which objects were deleted. Among objects with random names, one that goes in the step of its
 * creation was a duplicate, and its deletion is the repair. Pods count if the operator deletes them: the others go
 * with their workload or its template.
 */
function deletionSteps(changes: Changes, hasRandomName: boolean): readonly number[] {
  const isDuplicate = (change: ObjectChange): boolean => hasRandomName && creationStep(change, changes) === change.step;
  const isDirect = ({ resource, isWritten }: ObjectChange): boolean => isWritten || resource !== 'pods';
  return changes.filter((change) => change.isGone && isDirect(change) && !isDuplicate(change)).map(({ step }) => step);
}

/**
 * Returns the steps in which a workload got another template, so that its pods were restarted. In the step of its
 * creation, the operator is still completing it from caches that fill in any order.
 */
function rolloutSteps(changes: Changes): readonly number[] {
  const template = ({ spec }: AnyObject): Json => (spec as { readonly template?: Json } | undefined)?.template ?? null;
  const isRollout = ({ resource, former, object }: ObjectChange): boolean =>
    workloads.has(resource) && former !== null && !equalJson(template(former), template(object));
  return changes
    .filter((change) => isRollout(change) && creationStep(change, changes) < change.step)
    .map(({ step }) => step);
}

/**
 * Returns the first step that `stepsOf` lists more often than in each usual run, although the object should stay. An
 * event that only comes later than usual does not count.
 */
function surplusStep(
  usual: readonly Changes[],
  found: Changes,
  stepsOf: (changes: Changes) => readonly number[],
): number | undefined {
  const done = stepsOf(found);
  const isSurplus = (last: number, changes: Changes): boolean => {
    const hasMore = (isCounted: (step: number) => boolean): boolean =>
      done.filter(isCounted).length > stepsOf(changes).filter(isCounted).length;
    const shouldExist = objectsAfter(changes.filter(({ step }) => step <= last)).length > 0;
    return shouldExist && hasMore((step) => step === last) && hasMore((step) => step <= last);
  };
  return done.find((step) => usual.every((changes) => isSurplus(step, changes)));
}

/** Returns the step by which each usual run has replaced all of these objects, if an older one is still there. */
export function missedReplacement(usual: readonly Changes[], found: Changes): number | undefined {
  const step = Math.min(...usual.map(oldestStep));
  const isReplaced = (changes: Changes): boolean => {
    const untilThen = changes.filter((change) => change.step <= step);
    return oldestStep(untilThen) === step && untilThen.some((change) => change.step < step);
  };
  return Number.isFinite(step) && oldestStep(found) < step && usual.every(isReplaced) ? step : undefined;
}

/** Whether an object is a claim that only deleted pods have used, as a StatefulSet leaves it when it shrinks. */
export function isRetainedClaim({ resource, object: { metadata } }: ObjectChange, all: Changes): boolean {
  const isUser = (change: ObjectChange): boolean => {
    const pod = change.object as Pod;
    if (change.resource !== 'pods' || pod.metadata.namespace !== metadata.namespace) return false;
    return (pod.spec.volumes ?? []).some((volume) => claimNameOf(pod, volume) === metadata.name);
  };
  return resource === 'persistentvolumeclaims' && all.some(isUser) && !objectsAfter(all).some(isUser);
}

/** Returns the step in which the oldest of the existing objects was created. */
function oldestStep(changes: Changes): number {
  return Math.min(...objectsAfter(changes).map((change) => creationStep(change, changes)));
}

function creationStep(change: ObjectChange, changes: Changes): number {
  return (changes.find(({ object }) => uidOf(object) === uidOf(change.object)) ?? change).step;
}
