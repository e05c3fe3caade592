/**
 * Corrects the usage in ResourceQuotas. Admission charges the quota before an object is created
 * (src/control-plane/apiserver/admission/quota.ts). The controller raises `used` at once. It lowers `used` only if the
 * quota was not charged for a while, because the object that it was charged for may not exist yet. Models kubernetes
 * pkg/controller/resourcequota.
 */

import { formatGroupResource } from '../../../kubernetes/api/group-version.ts';
import { byNamespace } from '../../../kubernetes/api/object-index.ts';
import { namespaceOf, objectKey } from '../../../kubernetes/api/object-meta.ts';
import { builtInRegistry } from '../../../kubernetes/kinds/registry.ts';
import { anyChangeOf, type CacheChange, type Caches, type Controller, sidesOf, type Watched } from '../controller.ts';
import { keepMeasured } from '../measured-pod.ts';
import { persistentVolumeClaimResource, podResource, resourceQuotaResource, serviceResource } from '../resources.ts';
import { bareResource, customResource, definitionWatch } from '../served-resources.ts';
import { countedResources, deviceClaims } from './counted-resources.ts';
import { observeQuota, type QuotaKinds, QuotaMemory, type QuotaObserved, reconcileQuota } from './reconcile.ts';

const indexes = { namespace: byNamespace };

export function resourceQuotaController(): Controller<QuotaKinds, QuotaObserved, QuotaMemory> {
  const registry = builtInRegistry();
  return {
    name: 'resourcequota-controller',
    watches: {
      quotas: { resource: resourceQuotaResource, output: 'object', indexes },
      pods: { resource: podResource, output: 'object', indexes, keep: keepMeasured, neededBy: 'quotas' },
      services: { resource: serviceResource, output: 'object', indexes },
      claims: { resource: persistentVolumeClaimResource, output: 'object', indexes },
      definitions: definitionWatch({}),
    },
    dynamic: {
      groupsOf: anyChangeOf('quotas'),
      watches: (caches) => {
        const found: Record<string, Watched> = {};
        for (const { group, resource } of countedResources(caches['quotas']?.values() ?? [])) {
          const info =
            registry.preferredResource({ group, resource }) ??
            customResource(caches['definitions']?.get(`${resource}.${group}`));
          if (info === undefined) continue;
          const name = formatGroupResource(info);
          // Other resources are only counted, so their metadata are enough.
          const output = name === deviceClaims ? 'object' : 'metadata';
          found[name] = { resource: bareResource(info), output, indexes };
        }
        return found;
      },
    },
    remember: () => new QuotaMemory(),
    keys: quotaKeys,
    observe: observeQuota,
    reconcile: reconcileQuota,
  };
}

/** Returns the changed quota, and all quotas of the namespace in which an object has changed. */
function quotaKeys(change: CacheChange<QuotaKinds>, { quotas }: Caches<QuotaKinds>): readonly string[] {
  const [object] = sidesOf(change);
  if (object === undefined || change.cache === 'definitions') return [];
  const own = change.cache === 'quotas' && change.object !== null ? [objectKey(change.object)] : [];
  return [...new Set([...own, ...quotas.by('namespace', namespaceOf(object)).map(objectKey)])];
}
