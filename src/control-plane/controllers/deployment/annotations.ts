/**
 * The annotations of Deployments and their ReplicaSets.
 * Models kubernetes pkg/controller/deployment/util/deployment_util.go.
 */
import { annotationsOf, type KubeObject, type StringMap } from '../../../kubernetes/api/object-meta.ts';
import type { Deployment } from '../../../kubernetes/kinds/deployment/strategy.ts';

export const revisionAnnotation = 'deployment.kubernetes.io/revision';
const revisionHistoryAnnotation = 'deployment.kubernetes.io/revision-history';
const desiredReplicasAnnotation = 'deployment.kubernetes.io/desired-replicas';
const maxReplicasAnnotation = 'deployment.kubernetes.io/max-replicas';

/** Annotations of a Deployment that are not copied to its ReplicaSets. */
const notCopied = new Set([
  'kubectl.kubernetes.io/last-applied-configuration',
  revisionAnnotation,
  revisionHistoryAnnotation,
  desiredReplicasAnnotation,
  maxReplicasAnnotation,
  'deprecated.deployment.rollback.to',
]);
const historyLengthMax = 2000;

/**
 * Returns the rollout revision of a ReplicaSet or Deployment; 0 if it has none. It is a bigint, because the annotation
 * can hold any 64-bit number.
 */
export function rolloutRevision(object: KubeObject): bigint {
  return revisionIn(annotationsOf(object));
}

function revisionIn(annotations: StringMap): bigint {
  const text = annotations[revisionAnnotation] ?? '';
  return /^\d{1,19}$/.test(text) ? BigInt(text) : 0n;
}

/** Returns the replicas of the Deployment when it last scaled this ReplicaSet. */
export function desiredReplicas(object: KubeObject): number | undefined {
  return numberIn(object, desiredReplicasAnnotation);
}

export function maxReplicas(object: KubeObject): number | undefined {
  return numberIn(object, maxReplicasAnnotation);
}

export function sizeAnnotations(desired: number, max: number): StringMap {
  return { [desiredReplicasAnnotation]: String(desired), [maxReplicasAnnotation]: String(max) };
}

/** Returns the annotations of the current ReplicaSet: those of the Deployment, and a revision that never decreases. */
export function currentAnnotations(deployment: Deployment, known: StringMap, revision: bigint): StringMap {
  const copied = Object.entries(annotationsOf(deployment)).filter(([key]) => !notCopied.has(key));
  const former = revisionIn(known);
  const annotations: Record<string, string> = { ...known, ...Object.fromEntries(copied) };
  if (former >= revision) return annotations;
  annotations[revisionAnnotation] = String(revision);
  if (former === 0n) return annotations;
  const history = [
    ...(known[revisionHistoryAnnotation] ?? '').split(',').filter((text) => text !== ''),
    String(former),
  ];
  while (history.join().length > historyLengthMax) history.shift();
  annotations[revisionHistoryAnnotation] = history.join();
  return annotations;
}

function numberIn(object: KubeObject, name: string): number | undefined {
  const text = annotationsOf(object)[name];
  return text !== undefined && /^\d+$/.test(text) ? Number(text) : undefined;
}
