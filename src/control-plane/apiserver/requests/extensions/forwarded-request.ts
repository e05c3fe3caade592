/**
 * Creates the request for an extension API server from the request of the client. Headers of the front proxy name the
 * user. Models kube-aggregator pkg/apiserver/handler_proxy.go and client-go transport/round_trippers.go
 * SetAuthProxyHeaders.
 */

import { emptyBytes, utf8 } from '../../../../base/bytes.ts';
import type { Verb } from '../../../../kubernetes/api/request.ts';
import type { ApiRequest, ResourceRequest, SentRequest } from '../../../../kubernetes/protocol/apiserver.ts';
import type { User } from '../../objects/calls/user.ts';

export type ForwardedHeaders = Readonly<Record<string, string | readonly string[]>>;

export interface ForwardedRequest {
  readonly method: string;
  readonly target: string;
  readonly headers: ForwardedHeaders;
  readonly body: Uint8Array;
}

/** These headers are meant for the API server, or belong to the client's connection with it. */
const ownHeaders =
  /^(host|authorization|cookie|connection|keep-alive|transfer-encoding|content-length|accept-encoding|upgrade|te|trailer|expect|proxy-.*|impersonate-.*|x-remote-.*|x-forwarded-.*|sec-websocket-.*)$/;

const methods: Readonly<Record<Verb, string>> = {
  get: 'GET',
  list: 'GET',
  watch: 'GET',
  create: 'POST',
  update: 'PUT',
  patch: 'PATCH',
  delete: 'DELETE',
  deletecollection: 'DELETE',
  options: 'OPTIONS',
};

const patchTypes = {
  json: 'application/json-patch+json',
  merge: 'application/merge-patch+json',
  strategic: 'application/strategic-merge-patch+json',
  apply: 'application/apply-patch+yaml',
} as const;

/** Returns whether the response to a request is a stream. The gateway opens a stream for such requests. */
export function isStreamed({ verb, subresource }: Pick<ResourceRequest, 'verb' | 'subresource'>): boolean {
  return verb === 'watch' || subresource === 'log';
}

/** Returns the request for another server. The names of the headers with the user begin with `prefix`. */
export function forwardedRequest(request: ApiRequest, user: User, prefix = 'x-remote'): ForwardedRequest {
  const { method, target, headers } = request.sent ?? sentByActor(request);
  const body = request.type === 'resource' ? (request.body?.bytes ?? emptyBytes) : emptyBytes;
  return { method, target, headers: { ...clientHeaders(headers), ...userHeaders(user, prefix) }, body };
}

/**
 * Returns the client's headers for the server. Many servers treat an underscore in a header name as a hyphen, so both
 * spellings count as the same header.
 */
function clientHeaders(headers: Readonly<Record<string, string>>): ForwardedHeaders {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !ownHeaders.test(name.replaceAll('_', '-'))));
}

export function userHeaders({ name, uid = '', groups, extra = {} }: User, prefix = 'x-remote'): ForwardedHeaders {
  const extras = Object.entries(extra).map(([key, values]) => [
    `${prefix}-extra-${escapedKey(key)}`,
    values.map(headerText),
  ]);
  return {
    [`${prefix}-user`]: headerText(name),
    ...(uid === '' ? {} : { [`${prefix}-uid`]: headerText(uid) }),
    ...(groups.length === 0 ? {} : { [`${prefix}-group`]: groups.map(headerText) }),
    ...Object.fromEntries(extras),
  };
}

/** Returns a string as a header value. Headers consist of bytes, so the text is encoded as UTF-8. */
function headerText(text: string): string {
  return [...utf8(text)].map((byte) => String.fromCharCode(byte)).join('');
}

/** Percent-encodes the characters that are not allowed in the name of a header. */
function escapedKey(key: string): string {
  const isPlain = (byte: number): boolean => /^[\w!#$&'*+.^`|~-]$/.test(String.fromCharCode(byte));
  return [...utf8(key)]
    .map((byte) => (isPlain(byte) ? String.fromCharCode(byte) : `%${byte.toString(16).toUpperCase().padStart(2, '0')}`))
    .join('');
}

/** Returns the HTTP request for a request of one of the cluster's own actors. */
function sentByActor(request: ApiRequest): SentRequest {
  if (request.type === 'nonResource') {
    const { verb = 'get', path, accept } = request;
    return { method: verb.toUpperCase(), target: path, headers: accept === '' ? {} : { accept } };
  }
  const { body, userAgent } = request;
  const patch = body?.patch ?? null;
  const contentType = patch === null ? `application/${body?.encoding ?? 'json'}` : patchTypes[patch];
  return {
    method: methods[request.verb],
    target: targetOf(request),
    headers: {
      accept: acceptOf(request),
      ...(userAgent === '' ? {} : { 'user-agent': userAgent }),
      ...(body === null ? {} : { 'content-type': contentType }),
    },
  };
}

function acceptOf({ output, verb }: ResourceRequest): string {
  if (output === 'object' || output === 'lean') return 'application/json';
  const metadataKind = verb === 'list' ? 'PartialObjectMetadataList' : 'PartialObjectMetadata';
  return `application/json;as=${output === 'table' ? 'Table' : metadataKind};v=v1;g=meta.k8s.io,application/json`;
}

function targetOf(request: ResourceRequest): string {
  const { group, version, namespace, resource, name, subresource, subpath, verb } = request;
  const segments = [
    ...(namespace === '' ? [] : ['namespaces', namespace]),
    ...[resource, name, subresource].filter((each) => each !== ''),
  ].map(encodeURIComponent);
  const root = group === '' ? ['/api'] : ['/apis', group];
  const path = [...root, version, ...segments, ...(subpath === undefined ? [] : [subpath])].join('/');
  const parameters = Object.entries({ ...request.parameters, ...(verb === 'watch' ? { watch: 'true' } : {}) });
  const query = parameters.map(([key, value]) => `${encodeURIComponent(key)}=${encodeURIComponent(value)}`).join('&');
  return query === '' ? path : `${path}?${query}`;
}
