/**
 * Translates a method and a URL into a verb and a resource, and back. Only the form of the path matters here. The API
 * server decides whether the resource exists. Models apiserver pkg/endpoints/request/requestinfo.go.
 *
 *   /api/v1/namespaces/default/pods/web/log          get, pods/log, namespace default, name web
 *   /apis/apps/v1/deployments?watch=true             watch, deployments of all namespaces
 *   /api/v1/namespaces/default                       get, namespaces, name and namespace default
 *   /openapi/v2, /openapi/v3                         nonResource
 */
import type { Query, RequestInfo, ResourceRequestInfo, Verb } from '../api/request.ts';
import { badRequest } from '../api/status-errors.ts';
import { flagOf, parseQuery } from './query.ts';

export interface ParsedTarget {
  readonly info: RequestInfo;
  readonly query: Query;
}

const verbsByMethod: Readonly<Record<string, Verb>> = {
  GET: 'get',
  HEAD: 'get',
  POST: 'create',
  PUT: 'update',
  PATCH: 'patch',
  DELETE: 'delete',
  OPTIONS: 'options',
};

export function isKnownMethod(method: string): boolean {
  return Object.hasOwn(verbsByMethod, method);
}

/**
 * Parses a request target such as `/api/v1/pods?limit=5`. Throws StatusError BadRequest for a malformed escape
 * sequence.
 */
export function parseTarget(method: string, target: string): ParsedTarget {
  const mark = target.indexOf('?');
  const path = mark === -1 ? target : target.slice(0, mark);
  const query = parseQuery(mark === -1 ? '' : target.slice(mark + 1));
  return { info: parsePath(method, path, query), query };
}

function parsePath(method: string, path: string, query: Query): RequestInfo {
  const raw = path.split('/').filter((segment) => segment !== '');
  const prefixLength = raw[0] === 'api' ? 2 : 3;
  const verb = verbsByMethod[method];
  if ((raw[0] !== 'api' && raw[0] !== 'apis') || raw.length <= prefixLength || verb === undefined) {
    return nonResource(method, path);
  }
  const group = raw[0] === 'api' ? '' : decode(raw[1] as string);
  const version = decode(raw[prefixLength - 1] as string);
  let rest = raw.slice(prefixLength);
  // /api/v1/watch/pods is the former path of a watch.
  const isWatchPath = rest[0] === 'watch' && rest.length > 1;
  if (isWatchPath) rest = rest.slice(1);
  let namespace = '';
  if (rest[0] === 'namespaces' && rest.length > 1) {
    namespace = decode(rest[1] as string);
    if (rest.length > 2 && !isOfNamespace(group, rest[2] as string)) rest = rest.slice(2);
  }
  const [resource = '', name = '', subresource = '', ...segments] = rest;
  if (verb === 'options' && subresource !== 'proxy') return nonResource(method, path);
  const info: ResourceRequestInfo = {
    type: 'resource',
    verb: isWatchPath ? 'watch' : refineVerb(verb, name, query),
    group,
    version,
    resource: decode(resource),
    subresource: decode(subresource),
    namespace,
    name: decode(name),
  };
  return segments.length === 0 ? info : { ...info, subpath: subpathOf(path, segments) };
}

/** Tells whether the segment after the name of a namespace is read as its subresource, not as a resource in it. */
function isOfNamespace(group: string, segment: string): boolean {
  return segment === 'status' || segment === 'finalize' || (group === '' && segment === 'namespaces');
}

/** Returns the path after `proxy`. Keeps a trailing slash, because it matters to the server behind the proxy. */
function subpathOf(path: string, segments: readonly string[]): string {
  const joined = segments.join('/');
  return path.endsWith('/') ? `${joined}/` : joined;
}

/**
 * Returns the verb. Without a name, a get becomes a list or a watch, and a delete becomes a deletion of the collection.
 */
function refineVerb(verb: Verb, name: string, query: Query): Verb {
  if (name !== '') return verb;
  if (verb === 'get') return flagOf(query, 'watch') ? 'watch' : 'list';
  return verb === 'delete' ? 'deletecollection' : verb;
}

function nonResource(method: string, path: string): RequestInfo {
  return { type: 'nonResource', verb: method.toLowerCase(), path };
}

function decode(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    throw badRequest(`invalid URL escape in ${JSON.stringify(segment)}`);
  }
}
