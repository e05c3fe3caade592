/**
 * Refuses new objects in namespaces that do not exist or are being deleted. Refuses to delete the namespaces that the
 * cluster needs. Models apiserver pkg/admission/plugin/namespace/lifecycle.
 */

import { StatusError } from '../../../kubernetes/api/status.ts';
import { forbidden, notFound, terminatingReason } from '../../../kubernetes/api/status-errors.ts';
import type { Flow } from '../../../runtime/actor/flow.ts';
import { isAdmissionOn } from '../objects/flag-settings.ts';
import { readThrough } from '../objects/storage/read-through.ts';
import type { ServedResource } from '../objects/storage/stored-resource.ts';
import type { AdmissionEnvironment } from './environment.ts';

const namespaceName = { group: '', version: 'v1', resource: 'namespaces' };
const immortal: ReadonlySet<string> = new Set(['default', 'kube-system', 'kube-public']);

/** Returns whether the cache has the namespace, and it is not being deleted. */
export function isOpenNamespace({ cache, catalog }: AdmissionEnvironment, namespace: string): boolean {
  const entry = cache.get(catalog.mustServe(namespaceName).stored, '', namespace);
  return entry !== undefined && entry.facts.deletionTimestamp === undefined;
}

/** Throws StatusError NotFound or Forbidden unless objects may be created in `namespace`. */
export function* admitContent(
  environment: AdmissionEnvironment,
  served: ServedResource,
  namespace: string,
  name: string,
): Flow<void> {
  if (served.custom?.version.isTerminating === true) {
    throw forbidden(served.info, name, 'create not allowed while custom resource definition is terminating');
  }
  if (!served.info.isNamespaced || !isAdmissionOn(environment, 'NamespaceLifecycle')) return;
  const found = yield* readThrough(environment, namespaceName, '', namespace);
  if (found === undefined) throw notFound(namespaceName, namespace);
  if (found.metadata.deletionTimestamp === undefined) return;
  const { status } = forbidden(
    served.info,
    name,
    `unable to create new content in namespace ${namespace} because it is being terminated`,
  );
  const cause = {
    reason: terminatingReason,
    message: `namespace ${namespace} is being terminated`,
    field: 'metadata.namespace',
  };
  throw new StatusError(403, 'Forbidden', status.message ?? '', { ...status.details, causes: [cause] });
}

/** Throws StatusError Forbidden for a namespace that must not be deleted. */
export function admitNamespaceDeletion(served: ServedResource, name: string): void {
  if (served.info.group !== '' || served.info.resource !== 'namespaces' || !immortal.has(name)) return;
  throw forbidden(namespaceName, name, 'this namespace may not be deleted');
}
