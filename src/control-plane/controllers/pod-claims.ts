/**
 * Helpers for the storage controllers: they find the PersistentVolumeClaims that a pod uses, and trim cached pods to
 * the fields that these controllers need.
 */
import type { IndexFunction } from '../../kubernetes/api/object-index.ts';
import { nameOf, namespaceOf } from '../../kubernetes/api/object-meta.ts';
import type { Pod } from '../../kubernetes/kinds/pod/types.ts';

/** Returns the names of the claims in the pod's namespace, including those of its ephemeral volumes. */
export function claimNamesOf(pod: Pod): readonly string[] {
  return (pod.spec.volumes ?? []).flatMap((volume) => {
    if (volume.ephemeral !== undefined) return [`${nameOf(pod)}-${volume.name}`];
    return volume.persistentVolumeClaim === undefined ? [] : [volume.persistentVolumeClaim.claimName];
  });
}

/** Indexes pods by the `namespace/name` of the claims that they use. */
export const byClaim: IndexFunction<Pod> = (pod) => claimNamesOf(pod).map((name) => `${namespaceOf(pod)}/${name}`);

/** Returns the part of a pod that a cache of all pods keeps: its node, its phase, and its volumes with claims. */
export function withClaimsOnly({ apiVersion, kind, metadata, spec, status }: Pod): Pod {
  const { nodeName, volumes = [] } = spec;
  const claimed = volumes.filter(
    (volume) => volume.ephemeral !== undefined || volume.persistentVolumeClaim !== undefined,
  );
  return {
    apiVersion,
    kind,
    metadata: { ...metadata, managedFields: [] },
    spec: { containers: [], ...(nodeName === undefined ? {} : { nodeName }), volumes: claimed },
    ...(status?.phase === undefined ? {} : { status: { phase: status.phase } }),
  };
}
