/**
 * Finds the API objects that a pod refers to. Models kubernetes pkg/api/v1/pod VisitPodConfigmapNames and
 * VisitPodSecretNames.
 */
import { nameOf } from '../../api/object-meta.ts';
import type { Container, ContainerStatus, Pod } from './types.ts';
import type { Volume } from './volume-types.ts';

/** Names in the pod's namespace, without duplicates. */
export interface PodReferences {
  readonly configMaps: ReadonlySet<string>;
  readonly secrets: ReadonlySet<string>;
  readonly claims: ReadonlySet<string>;
}

export function referencesOf(pod: Pod): PodReferences {
  const configMaps = new Set<string>();
  const secrets = new Set<string>();
  const add = (names: Set<string>, name: string | undefined): void => {
    if (name !== undefined && name !== '') names.add(name);
  };
  for (const { env = [], envFrom = [] } of containersOf(pod)) {
    for (const { configMapRef, secretRef } of envFrom) {
      add(configMaps, configMapRef?.name);
      add(secrets, secretRef?.name);
    }
    for (const { valueFrom } of env) {
      add(configMaps, valueFrom?.configMapKeyRef?.name);
      add(secrets, valueFrom?.secretKeyRef?.name);
    }
  }
  for (const { configMap, secret, projected } of pod.spec.volumes ?? []) {
    add(configMaps, configMap?.name);
    add(secrets, secret?.secretName);
    for (const source of projected?.sources ?? []) {
      add(configMaps, source.configMap?.name);
      add(secrets, source.secret?.name);
    }
  }
  for (const { name } of pod.spec.imagePullSecrets ?? []) add(secrets, name);
  const claims = (pod.spec.volumes ?? []).flatMap((volume) => claimNameOf(pod, volume) ?? []);
  return { configMaps, secrets, claims: new Set(claims) };
}

/** Returns all containers of a pod, including init containers and ephemeral containers. */
export function containersOf({ spec }: Pod): readonly Container[] {
  return [...(spec.initContainers ?? []), ...spec.containers, ...(spec.ephemeralContainers ?? [])];
}

/** Returns the statuses of the init containers, and then those of the regular ones. */
export function statusesOf({ status }: Pod): readonly ContainerStatus[] {
  return [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
}

/**
 * Returns the name of the claim that a volume uses, or undefined if it uses none. A generic ephemeral volume has its
 * own claim.
 */
export function claimNameOf(pod: Pod, volume: Volume): string | undefined {
  if (volume.ephemeral !== undefined) return `${nameOf(pod)}-${volume.name}`;
  return volume.persistentVolumeClaim?.claimName;
}
