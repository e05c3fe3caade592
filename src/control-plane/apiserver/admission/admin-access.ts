/**
 * Allows ResourceClaims with `adminAccess`, which can use devices that other claims use, only in namespaces that an
 * administrator has labelled for this. Models kubernetes pkg/registry/resource/utils.go AuthorizedForAdmin.
 */

import { type FieldError, forbiddenField } from '../../../kubernetes/api/field-error.ts';
import { type AnyObject, labelsOf, namespaceOf } from '../../../kubernetes/api/object-meta.ts';
import type { ResourceClaim, ResourceClaimTemplate } from '../../../kubernetes/kinds/resourceclaim/types.ts';
import type { Flow } from '../../../runtime/actor/flow.ts';
import { readThrough } from '../objects/storage/read-through.ts';
import type { ServedResource } from '../objects/storage/stored-resource.ts';
import type { AdmissionEnvironment } from './environment.ts';

const adminLabel = 'resource.kubernetes.io/admin-access';
const namespaces = { group: '', version: 'v1', resource: 'namespaces' };

/** Returns the errors of a new object that requests admin access in a namespace without the label. */
export function* adminAccessProblems(
  environment: AdmissionEnvironment,
  { stored }: ServedResource,
  object: AnyObject,
): Flow<readonly FieldError[]> {
  const { group, kind } = stored.info;
  if (group !== 'resource.k8s.io') return [];
  const claim = kind === 'ResourceClaim' ? (object as ResourceClaim).spec : undefined;
  const template = kind === 'ResourceClaimTemplate' ? (object as ResourceClaimTemplate).spec?.spec : undefined;
  const requests = (claim ?? template)?.devices?.requests ?? [];
  const index = requests.findIndex(({ exactly }) => exactly?.adminAccess === true);
  if (index < 0) return [];
  return yield* checkedNamespace(environment, object, `spec.devices.requests[${index}].adminAccess`);
}

/** Returns the errors of a claim that gets devices with admin access in a namespace without the label. */
export function* adminDevicesProblems(
  environment: AdmissionEnvironment,
  next: ResourceClaim,
  old: ResourceClaim,
): Flow<readonly FieldError[]> {
  const indexIn = ({ status }: ResourceClaim): number =>
    (status?.allocation?.devices?.results ?? []).findIndex(({ adminAccess }) => adminAccess === true);
  const index = indexIn(next);
  if (index < 0 || indexIn(old) >= 0) return [];
  return yield* checkedNamespace(environment, next, `status.allocation.devices.results[${index}].adminAccess`);
}

function* checkedNamespace(
  environment: AdmissionEnvironment,
  object: AnyObject,
  path: string,
): Flow<readonly FieldError[]> {
  const namespace = yield* readThrough(environment, namespaces, '', namespaceOf(object));
  if (namespace !== undefined && labelsOf(namespace)[adminLabel] === 'true') return [];
  const detail = `admin access to devices requires the \`${adminLabel}: true\` label on the containing namespace`;
  return [forbiddenField(path, detail)];
}
