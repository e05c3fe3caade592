/**
 * Creates the pods of a Job, and interprets how they finished.
 * Models kubernetes pkg/controller/job/{job_controller,indexed_job_utils}.go.
 */

import type { WallMs } from '../../../base/brand.ts';
import { parseTimestamp } from '../../../base/time.ts';
import { annotationsOf, hasFinalizer, isBeingDeleted, nameOf, uidOf } from '../../../kubernetes/api/object-meta.ts';
import type { Job } from '../../../kubernetes/kinds/job/types.ts';
import type { Container, Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { NameSource } from '../generated-name.ts';
import { type ApiCall, patch } from '../plan.ts';
import { podFromTemplate } from '../pod-control.ts';
import { podResource } from '../resources.ts';

export const trackingFinalizer = 'batch.kubernetes.io/job-tracking';
const indexKey = 'batch.kubernetes.io/job-completion-index';
const failureCountKey = 'batch.kubernetes.io/job-index-failure-count';
const ignoredCountKey = 'batch.kubernetes.io/job-index-ignored-failure-count';
const indexVariable = 'JOB_COMPLETION_INDEX';

/** Tells whether a pod has the finalizer that keeps it until it is counted. */
export function isTracked(pod: Pod): boolean {
  return hasFinalizer(pod, trackingFinalizer);
}

/** How often the pods of one index have failed so far. */
export interface IndexFailures {
  /** Failures that count against backoffLimitPerIndex. */
  readonly counted: number;
  readonly ignored: number;
}

export const noFailures: IndexFailures = { counted: 0, ignored: 0 };

/** Returns the number of failures before this pod, from its annotations. */
export function indexFailuresOf(pod: Pod): IndexFailures {
  return { counted: countIn(pod, failureCountKey), ignored: countIn(pod, ignoredCountKey) };
}

/** Returns the completion index of a pod; undefined if it has none. */
export function indexOf(pod: Pod): number | undefined {
  const text = annotationsOf(pod)[indexKey];
  return text !== undefined && /^\d{1,10}$/.test(text) ? Number(text) : undefined;
}

export function isIndexed({ spec }: Job): boolean {
  return spec.completionMode === 'Indexed';
}

/** Tells whether a pod's index is one of the Job's; true for all pods of a Job without indexes. */
export function hasValidIndex(job: Job, pod: Pod): boolean {
  if (!isIndexed(job)) return true;
  const index = indexOf(pod);
  return index !== undefined && index < (job.spec.completions ?? 0);
}

/**
 * Tells whether the pod counts as failed. A pod that is being deleted does, because it may never report how it
 * finished. With podReplacementPolicy Failed it does not.
 */
export function hasFailed(job: Job, pod: Pod): boolean {
  if (pod.status?.phase === 'Failed') return true;
  if (job.spec.podReplacementPolicy === 'Failed') return false;
  return isBeingDeleted(pod) && pod.status?.phase !== 'Succeeded';
}

export function hasSucceeded({ status }: Pod): boolean {
  return status?.phase === 'Succeeded';
}

/** Returns when the last container of a pod finished, or the closest known time. */
export function finishedAt(pod: Pod): WallMs | undefined {
  const ends = (pod.status?.containerStatuses ?? []).map(({ state }) =>
    parseTimestamp(state?.terminated?.finishedAt ?? ''),
  );
  const known = ends.filter((end) => end !== undefined);
  if (known.length > 0) return Math.max(...known) as WallMs;
  const { deletionTimestamp, deletionGracePeriodSeconds = 0 } = pod.metadata;
  const askedMs = parseTimestamp(deletionTimestamp ?? '');
  if (askedMs !== undefined) return (askedMs - deletionGracePeriodSeconds * 1000) as WallMs;
  const changed = (pod.status?.conditions ?? []).map(({ lastTransitionTime }) =>
    parseTimestamp(lastTransitionTime ?? ''),
  );
  const latest = changed.filter((time) => time !== undefined);
  return latest.length > 0 ? (Math.max(...latest) as WallMs) : parseTimestamp(pod.metadata.creationTimestamp ?? '');
}

/** Returns a pod without an index, with the tracking finalizer. */
export function plainPod(job: Job, nameFrom: NameSource): Pod {
  const generateName = `${nameOf(job)}-`;
  return tracked(podFromTemplate(job, job.spec.template, nameFrom(generateName), generateName));
}

/**
 * Returns the pod of an index. `failures` are those of its earlier pods; null if failures are not counted for each
 * index.
 */
export function indexedPod(job: Job, index: number, failures: IndexFailures | null, nameFrom: NameSource): Pod {
  const generateName = `${nameOf(job)}-${index}-`;
  const pod = tracked(podFromTemplate(job, job.spec.template, nameFrom(generateName), generateName));
  const text = String(index);
  const counts =
    failures === null
      ? {}
      : {
          [failureCountKey]: String(failures.counted),
          ...(failures.ignored === 0 ? {} : { [ignoredCountKey]: String(failures.ignored) }),
        };
  const { initContainers } = pod.spec;
  return {
    ...pod,
    metadata: {
      ...pod.metadata,
      labels: { ...pod.metadata.labels, [indexKey]: text },
      annotations: { ...pod.metadata.annotations, [indexKey]: text, ...counts },
    },
    spec: {
      ...pod.spec,
      hostname: `${nameOf(job)}-${index}`,
      containers: pod.spec.containers.map(withIndexVariable),
      ...(initContainers === undefined ? {} : { initContainers: initContainers.map(withIndexVariable) }),
    },
  };
}

/** Removes the finalizer of a pod that is recorded in the status, or that does not have to be counted. */
export function untrack(pod: Pod): ApiCall {
  const body = { metadata: { uid: uidOf(pod), '$deleteFromPrimitiveList/finalizers': [trackingFinalizer] } };
  return patch(podResource, pod, body, { type: 'strategic', accepts: [404, 409] });
}

/** Removes the finalizer of a pod that must not be counted, provided that the pod has not finished since. */
export function untrackUnchanged(pod: Pod): ApiCall {
  const { uid, resourceVersion } = pod.metadata;
  const body = { metadata: { uid, resourceVersion, '$deleteFromPrimitiveList/finalizers': [trackingFinalizer] } };
  return patch(podResource, pod, body, { type: 'strategic', accepts: [404] });
}

function tracked(pod: Pod): Pod {
  const { finalizers = [] } = pod.metadata;
  return { ...pod, metadata: { ...pod.metadata, finalizers: [...finalizers, trackingFinalizer] } };
}

function withIndexVariable(container: Container): Container {
  const { env = [] } = container;
  if (env.some(({ name }) => name === indexVariable)) return container;
  const valueFrom = { fieldRef: { fieldPath: `metadata.labels['${indexKey}']` } };
  return { ...container, env: [...env, { name: indexVariable, valueFrom }] };
}

function countIn(pod: Pod, key: string): number {
  const text = annotationsOf(pod)[key] ?? '';
  return /^\d{1,10}$/.test(text) ? Number(text) : 0;
}
