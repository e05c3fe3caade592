/**
 * Functions for controllers that create pods from a template: the pod itself, batches that grow, and the events.
 * Models kubernetes pkg/controller/controller_utils.go GetPodFromTemplate, RealPodControl and slowStartBatch.
 */
import { controllerReference, type KubeObject, nameOf, namespaceOf } from '../../kubernetes/api/object-meta.ts';
import type { Pod, PodTemplateSpec } from '../../kubernetes/kinds/pod/types.ts';
import type { ReconcileContext } from './controller.ts';
import { slowStartBatch } from './limits.ts';
import type { ApiCall, EventRecord } from './plan.ts';
import { podResource } from './resources.ts';

/** Returns a pod of `template` that `owner` controls. Its parts are shared with the template. */
export function podFromTemplate(
  owner: KubeObject,
  template: PodTemplateSpec,
  name: string,
  generateName?: string,
): Pod {
  const { metadata = {}, spec } = template;
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name,
      ...(generateName === undefined ? {} : { generateName }),
      namespace: namespaceOf(owner),
      ...(metadata.labels === undefined ? {} : { labels: metadata.labels }),
      ...(metadata.annotations === undefined ? {} : { annotations: metadata.annotations }),
      ...(metadata.finalizers === undefined ? {} : { finalizers: metadata.finalizers }),
      ownerReferences: [controllerReference(owner)],
    },
    spec,
  };
}

/** Groups writes by 1, 2, 4 and so on. If all are refused for the same reason, only few requests are sent. */
export function slowlyStarted(writes: readonly ApiCall[]): readonly (readonly ApiCall[])[] {
  const groups: (readonly ApiCall[])[] = [];
  let batch = slowStartBatch;
  for (let done = 0; done < writes.length; batch *= 2) {
    groups.push(writes.slice(done, done + batch));
    done += batch;
  }
  return groups;
}

export function createdEvent(owner: KubeObject, pod: Pod): EventRecord {
  const write = { verb: 'create', name: nameOf(pod) } as const;
  return { object: owner, type: 'Normal', reason: 'SuccessfulCreate', message: `Created pod: ${write.name}`, write };
}

export function deletedEvent(owner: KubeObject, pod: Pod): EventRecord {
  const write = { verb: 'delete', name: nameOf(pod) } as const;
  return { object: owner, type: 'Normal', reason: 'SuccessfulDelete', message: `Deleted pod: ${write.name}`, write };
}

export interface PodFailure {
  readonly reason: 'FailedCreate' | 'FailedDelete';
  readonly message: string;
}

/**
 * Returns why a pod could not be created or deleted; null for other failures, which the owner's status does not report.
 */
export function podFailure({ failure }: ReconcileContext<unknown>): PodFailure | null {
  if (failure === null || failure.write.resource.resource !== podResource.resource) return null;
  const { verb } = failure.write;
  if (verb !== 'create' && verb !== 'delete') return null;
  return { reason: verb === 'create' ? 'FailedCreate' : 'FailedDelete', message: failure.status.message ?? '' };
}

export function podFailureEvent(owner: KubeObject, { reason, message: cause }: PodFailure): EventRecord {
  const message = `Error ${reason === 'FailedCreate' ? 'creating' : 'deleting'}: ${cause}`;
  return { object: owner, type: 'Warning', reason, message, isOfFailure: true };
}
