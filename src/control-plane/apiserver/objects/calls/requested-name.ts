/** The name by which RBAC and audit rules know a request. Models apiserver pkg/endpoints/request/requestinfo.go. */
import { checkPathSegment } from '../../../../kubernetes/api/names.ts';
import { pinnedField, readFieldSelector } from '../../../../kubernetes/api/selectors/field-selector.ts';
import type { ResourceRequest } from '../../../../kubernetes/protocol/apiserver.ts';

/** Returns the name in the path. A list or watch that selects one name counts as a request for that name. */
export function requestedName({ name, verb, parameters }: ResourceRequest): string {
  const selector = parameters['fieldSelector'];
  if (name !== '' || selector === undefined || (verb !== 'list' && verb !== 'watch')) return name;
  const selected = pinnedField(readFieldSelector(selector), 'metadata.name') ?? '';
  return checkPathSegment(selected).length === 0 ? selected : '';
}
