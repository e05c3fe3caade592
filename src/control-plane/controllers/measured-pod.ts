/**
 * Trims pods for the caches of the quota controller and the pod autoscaler, to save memory. They need only metadata,
 * resource requests and limits, a few scheduling fields, and the phase and conditions.
 */
import type { Mutable } from '../../kubernetes/api/json/json.ts';
import type { KubeObject, ObjectMeta } from '../../kubernetes/api/object-meta.ts';
import type { Container, Pod, PodStatus } from '../../kubernetes/kinds/pod/types.ts';

/** Leaves out volumes, probes, environment variables and managed fields. */
function measuredPart({ apiVersion, kind, metadata, spec, status }: Pod): Pod {
  const { containers, initContainers, ...rest } = spec;
  const { activeDeadlineSeconds, affinity, overhead, nodeName } = rest;
  const { priorityClassName } = rest as { readonly priorityClassName?: string };
  const reported: PodStatus | undefined =
    status === undefined
      ? undefined
      : defined({ phase: status.phase, conditions: status.conditions, startTime: status.startTime });
  return {
    ...defined({ apiVersion, kind }),
    metadata: withoutManagedFields(metadata),
    spec: defined({
      containers: containers.map(resourcesAlone),
      initContainers: initContainers?.map(resourcesAlone),
      activeDeadlineSeconds,
      affinity,
      overhead,
      nodeName,
      priorityClassName,
    }),
    ...defined({ status: reported }),
  } as Pod;
}

/** `measuredPart` with the type that caches need. */
export const keepMeasured = measuredPart as (object: never) => KubeObject;

function resourcesAlone({ name, resources, restartPolicy }: Container): Container {
  return defined({ name, resources, restartPolicy }) as Container;
}

function withoutManagedFields(metadata: ObjectMeta): ObjectMeta {
  const kept: Mutable<ObjectMeta> = { ...metadata };
  delete kept.managedFields;
  return kept;
}

/** Leaves out fields that are undefined. */
function defined<T extends object>(object: T): Partial<T> {
  return Object.fromEntries(Object.entries(object).filter(([, value]) => value !== undefined)) as Partial<T>;
}
