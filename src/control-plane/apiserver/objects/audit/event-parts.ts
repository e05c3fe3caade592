/** The parts of an Event of audit.k8s.io/v1 that describe a request and its response. Models apiserver pkg/audit. */
import { utf8Text } from '../../../../base/bytes.ts';
import { parseIpAddress } from '../../../../base/ip-address.ts';
import { isJsonObject, type Json, type JsonObject } from '../../../../kubernetes/api/json/json.ts';
import { readJson } from '../../../../kubernetes/api/json/json-text.ts';
import { valuesOf } from '../../../../kubernetes/http/query.ts';
import type { ApiRequest, ResourceRequest } from '../../../../kubernetes/protocol/apiserver.ts';
import { requestedName } from '../calls/requested-name.ts';
import type { User } from '../calls/user.ts';

const balancerIp = '127.0.0.1';

/**
 * Returns the request's path and query. They are rebuilt from the parsed request unless it has kept the original URL.
 */
export function requestUri(request: ApiRequest): string {
  if (request.sent !== undefined) return request.sent.target;
  const query = Object.keys(request.parameters).flatMap((name) =>
    valuesOf(request, name).map((value) => `${encodeURIComponent(name)}=${encodeURIComponent(value)}`),
  );
  const path = request.type === 'resource' ? resourcePath(request) : request.path;
  return query.length === 0 ? path : `${path}?${query.join('&')}`;
}

function resourcePath({ group, version, namespace, resource, name, subresource, subpath }: ResourceRequest): string {
  const root = group === '' ? ['api'] : ['apis', group];
  const scope = namespace === '' || resource === 'namespaces' ? [] : ['namespaces', namespace];
  const parts = [...root, version, ...scope, resource, name, subresource, subpath ?? ''];
  return `/${parts.filter((part) => part !== '').join('/')}`;
}

/** Returns the addresses that proxies have named, and then that of the balancer, through which all clients arrive. */
export function sourceIps({ auditHeaders }: ApiRequest): readonly string[] {
  const { forwardedFor = '', realIp = '' } = auditHeaders ?? {};
  const forwarded = forwardedFor.split(',').map((address) => address.trim());
  const named = forwarded.includes(realIp) ? forwarded : [...forwarded, realIp];
  const valid = named.filter((address) => parseIpAddress(address) !== undefined);
  return valid.at(-1) === balancerIp ? valid : [...valid, balancerIp];
}

export function userInfo(user: User | null): object {
  return user === null ? {} : { username: user.name, uid: user.uid, groups: user.groups, extra: user.extra };
}

/** `sent` is the decoded body, whose metadata complete what the path says. */
export function objectReference(request: ResourceRequest, sent: Json | undefined): object {
  const metadata = isJsonObject(sent) && isJsonObject(sent['metadata']) ? sent['metadata'] : {};
  const { resource, namespace, group, version, subresource } = request;
  return {
    resource,
    namespace: namespace || undefined,
    name: requestedName(request) || metadata['name'],
    uid: metadata['uid'],
    apiGroup: group || undefined,
    apiVersion: version,
    resourceVersion: metadata['resourceVersion'],
    subresource: subresource || undefined,
  };
}

/** Returns the Status of a response without its kind, or only the code if the response is something else. */
export function responseStatus(code: number, body: Json | undefined): object {
  if (!isJsonObject(body) || body['kind'] !== 'Status') return { metadata: {}, code };
  const { status, message, reason, details } = body;
  return { metadata: {}, status, message, reason, details, code };
}

/** Returns undefined if the bytes are not JSON. */
export function readBody(bytes: Uint8Array | undefined): Json | undefined {
  try {
    return bytes === undefined || bytes.length === 0 ? undefined : readJson(utf8Text(bytes));
  } catch {
    return undefined;
  }
}

/** Returns an object or a list without `managedFields`. Does not change its argument. */
export function withoutManagedFields(body: Json): Json {
  if (!isJsonObject(body)) return body;
  const { metadata, items } = body;
  const shown: JsonObject = { ...body };
  if (isJsonObject(metadata)) {
    shown['metadata'] = Object.fromEntries(Object.entries(metadata).filter(([name]) => name !== 'managedFields'));
  }
  if (Array.isArray(items)) shown['items'] = items.map(withoutManagedFields);
  return shown;
}
