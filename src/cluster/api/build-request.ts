/** Builds typed requests to API servers, in the name of the cluster's administrator. */

import { utf8Text } from '../../base/bytes.ts';
import { readForPrograms } from '../../kubernetes/api/json/json-for-programs.ts';
import type { KubernetesObject } from '../../kubernetes/api/kubernetes-object.ts';
import type { Verb } from '../../kubernetes/api/request.ts';
import { type Status, statusErrorOf } from '../../kubernetes/api/status.ts';
import { type RequestSubject, resourceRequest } from '../../kubernetes/client/api-client.ts';
import { namespaceIn } from '../../kubernetes/client/operations.ts';
import type { ResourceInfo } from '../../kubernetes/kinds/registry.ts';
import type { ApiResponse, ResourceRequest } from '../../kubernetes/protocol/apiserver.ts';

/** The sender of requests of user code. */
export const administrator = {
  credentials: { type: 'component', user: 'kubernetes-admin', groups: ['system:masters'] },
  userAgent: 'threemaster',
} as const;

/** The fields that a program can leave out of its own requests. */
export const requestDefaults = {
  subresource: '',
  namespace: '',
  name: '',
  parameters: {},
  output: 'object',
  body: null,
  fence: null,
  ...administrator,
} as const;

export const pathDefaults = {
  parameters: {},
  accept: 'application/json',
  credentials: administrator.credentials,
} as const;

export type RequestDetails = Omit<RequestSubject, 'verb' | 'resource' | 'namespace'>;

/** Builds a request. If there is no namespace and the kind is namespaced, the namespace is `default`. */
export function buildRequest(
  verb: Verb,
  info: Pick<ResourceInfo, 'group' | 'version' | 'resource' | 'isNamespaced'>,
  { namespace }: { readonly namespace?: string },
  details: RequestDetails,
): ResourceRequest {
  return resourceRequest({ verb, resource: info, namespace: namespaceIn(info, namespace), ...details }, administrator);
}

/** Returns the object in a response. Throws StatusError if the response is an error. */
export function objectIn({ status, bytes }: ApiResponse): KubernetesObject {
  const body = readForPrograms(utf8Text(bytes)) as KubernetesObject;
  if (status >= 400) throw statusErrorOf(body as Status);
  return body;
}
