/**
 * The reconcile of the ServiceAccount controller for one namespace. It creates the ServiceAccount `default` and the
 * ConfigMap `kube-root-ca.crt` if they are missing, and restores the CA certificate in that ConfigMap.
 */
import { isBeingDeleted } from '../../../kubernetes/api/object-meta.ts';
import type { ConfigMap } from '../../../kubernetes/kinds/configmap/strategy.ts';
import type { Namespace } from '../../../kubernetes/kinds/namespace/strategy.ts';
import type { ServiceAccount } from '../../../kubernetes/kinds/serviceaccount/types.ts';
import type { Caches } from '../controller.ts';
import { type ApiCall, create, type Plan, plan, update } from '../plan.ts';
import { configMapResource, serviceAccountResource } from '../resources.ts';

export interface ServiceAccountKinds {
  readonly namespaces: Namespace;
  readonly serviceAccounts: ServiceAccount;
  readonly configMaps: ConfigMap;
}

export const rootCertificateName = 'kube-root-ca.crt';

const certificateKey = 'ca.crt';

export interface ServiceAccountObserved {
  readonly namespace: string;
  readonly hasAccount: boolean;
  readonly configMap: ConfigMap | null;
}

/** Nothing is created in a namespace that is being deleted. */
export function observeNamespace(key: string, caches: Caches<ServiceAccountKinds>): ServiceAccountObserved | null {
  const namespace = caches.namespaces.get(key);
  if (namespace === undefined || isBeingDeleted(namespace)) return null;
  return {
    namespace: key,
    hasAccount: caches.serviceAccounts.get(`${key}/default`) !== undefined,
    configMap: caches.configMaps.get(`${key}/${rootCertificateName}`) ?? null,
  };
}

export function reconcileServiceAccount(observed: ServiceAccountObserved, rootCertificate: string): Plan {
  const { namespace, hasAccount, configMap } = observed;
  const writes: ApiCall[] = [];
  if (!hasAccount) {
    const account = { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'default', namespace } };
    // 409: the object exists by now. 403 and 404: the namespace is being deleted, or gone.
    writes.push(create(serviceAccountResource, account, [403, 404, 409]));
  }
  const data = { [certificateKey]: rootCertificate };
  if (configMap === null) {
    const metadata = { name: rootCertificateName, namespace };
    const made: ConfigMap = { apiVersion: 'v1', kind: 'ConfigMap', metadata, data };
    writes.push(create(configMapResource, made, [403, 404, 409]));
  } else if (configMap.data?.[certificateKey] !== rootCertificate) {
    writes.push(update(configMapResource, { ...configMap, data } as ConfigMap));
  }
  return plan([writes]);
}
