/**
 * Translates HTTP requests into the messages that the API server actor takes, or into an immediate error response. It
 * is called by the gateway, which is the actor that serves HTTPS in front of each API server.
 */

import type { RequestInfo, ResourceRequestInfo } from '../../../../kubernetes/api/request.ts';
import { type Status, StatusError } from '../../../../kubernetes/api/status.ts';
import { badRequest, methodNotServed } from '../../../../kubernetes/api/status-errors.ts';
import { encodingOf, patchTypeOf } from '../../../../kubernetes/http/content-type.ts';
import { negotiate, plainObject } from '../../../../kubernetes/http/negotiation.ts';
import { isKnownMethod, type ParsedTarget, parseTarget } from '../../../../kubernetes/http/path.ts';
import {
  chooseLogUpgrade,
  chooseUpgrade,
  chooseWatchUpgrade,
  type StreamUpgrade,
  type Upgrade,
} from '../../../../kubernetes/http/upgrade.ts';
import type { HttpRequest } from '../../../../kubernetes/ports/listener-port.ts';
import type {
  ApiRequest,
  ApiResponse,
  RequestBody,
  ResourceRequest,
} from '../../../../kubernetes/protocol/apiserver.ts';
import { statusResponse } from '../../objects/calls/handler-result.ts';
import { isStreamed } from '../extensions/forwarded-request.ts';
import { isExtensible } from '../extensions/registered-extensions.ts';
import { isReview } from '../handlers/review-kinds.ts';
import { type Identity, identityOf } from './identity.ts';

export interface Refused {
  readonly type: 'refuse';
  readonly response: ApiResponse;
}

/**
 * `call`: the request has one response. `open`: the response is a stream. `refuse`: the gateway responds to the request
 * itself.
 */
export type Translation =
  | { readonly type: 'call'; readonly request: ApiRequest; readonly isYaml: boolean }
  | { readonly type: 'open'; readonly request: ResourceRequest }
  | Refused;

export type UpgradeTranslation =
  | { readonly type: 'session'; readonly request: ResourceRequest; readonly upgrade: Upgrade }
  /** The response is a stream, which is sent as messages of a WebSocket. */
  | { readonly type: 'stream'; readonly request: ResourceRequest; readonly upgrade: StreamUpgrade }
  /** This API server has no upgrade for the request, but an extension API server may have one. */
  | { readonly type: 'elsewhere'; readonly request: ResourceRequest }
  | Refused;

const upgradable: ReadonlySet<string> = new Set(['pods/exec', 'pods/attach', 'pods/portforward']);

function leadsToPod(subresource: string): boolean {
  return subresource === 'log' || upgradable.has(`pods/${subresource}`);
}

/** Translates an HTTP request into a request to the API server. */
export function translateRequest(http: HttpRequest): Translation {
  return orRefused(() => translate(http));
}

/** Calls `translate`; returns a refusal if it throws a StatusError. */
export function orRefused<Translated>(translate: () => Translated): Translated | Refused {
  try {
    return translate();
  } catch (error) {
    if (error instanceof StatusError) return { type: 'refuse', response: statusResponse(error.status) };
    throw error;
  }
}

/** Parses method, target and identity of a request. Throws StatusError. */
export function readRequest(http: HttpRequest): ParsedTarget & { readonly identity: Identity } {
  if (!isKnownMethod(http.method)) throw methodNotServed();
  const { info, query } = parseTarget(http.method, http.target);
  if (info.type === 'nonResource' && info.verb === 'options') throw methodNotServed();
  return { info, query, identity: identityOf(http) };
}

/** Returns a request without parameters and body. The response is an object. */
export function bareRequest(info: ResourceRequestInfo, http: HttpRequest, identity: Identity): ResourceRequest {
  return {
    parameters: {},
    output: 'object',
    body: null,
    userAgent: http.headers['user-agent'] ?? '',
    fence: null,
    ...info,
    ...identity,
  };
}

function translate(http: HttpRequest): Exclude<Translation, Refused> {
  const { info, query, identity } = readRequest(http);
  if (info.type === 'nonResource') {
    const accept = (info.path.startsWith('/api') ? acceptOf(http) : http.headers['accept']) ?? '';
    const userAgent = http.headers['user-agent'] ?? '';
    const ifNoneMatch = http.headers['if-none-match'];
    const condition = ifNoneMatch === undefined ? {} : { ifNoneMatch };
    return {
      type: 'call',
      isYaml: accept.startsWith('application/yaml'),
      request: { ...info, ...query, accept, userAgent, ...identity, ...condition, ...sentOf(info, http) },
    };
  }
  // Only the API server knows whether the path exists at all.
  const objections: Status[] = fitsPath(info) ? [] : [methodNotServed().status];
  /**
   * Runs a check. If the check fails, the request may still be for an extension API server that allows it. So the error
   * is sent along as an objection, and the API server decides.
   */
  const tolerant = <T>(read: () => T, otherwise: T): T => {
    try {
      return read();
    } catch (error) {
      if (!(error instanceof StatusError) || (objections.length === 0 && !isExtensible(info.group))) throw error;
      objections.push(error.status);
      return otherwise;
    }
  };
  const isProxied = info.subresource === 'proxy';
  // Proxies and sessions do not respond with objects, so the Accept header does not concern the API server.
  const accept = isProxied || upgradable.has(`${info.resource}/${info.subresource}`) ? undefined : acceptOf(http);
  const context = isReview(info.group, info.resource) ? 'review' : 'resource';
  const encodings = info.verb === 'watch' ? (['json'] as const) : undefined;
  const response = tolerant(() => negotiate(accept, context, encodings), plainObject);
  const opaque: RequestBody = { encoding: 'json', patch: null, bytes: http.body };
  const body = isProxied ? null : tolerant(() => bodyOf(http), opaque);
  const [objection] = objections;
  const request: ResourceRequest = {
    ...bareRequest(info, http, identity),
    ...query,
    output: response.form,
    body,
    ...sentOf(info, http),
    ...(objection === undefined ? {} : { objection }),
  };
  if (isStreamed(info)) return { type: 'open', request };
  return { type: 'call', request, isYaml: response.encoding === 'yaml' };
}

/** Keeps the original request, which an extension API server or another machine may need. */
function sentOf(info: RequestInfo, { method, target, headers }: HttpRequest): Pick<ResourceRequest, 'sent'> {
  const isOwn =
    info.type === 'resource'
      ? !isExtensible(info.group) && !leadsToPod(info.subresource)
      : !info.path.includes('/apis/');
  return isOwn ? {} : { sent: { method, target, headers } };
}

/** Returns false if a collection is updated or patched, or an object is the target of a create. */
function fitsPath({ verb, name, subresource }: ResourceRequestInfo): boolean {
  return name === '' ? verb !== 'update' && verb !== 'patch' : verb !== 'create' || subresource !== '';
}

/**
 * Returns the accepted types. Typed clients name only protobuf in the Accept header, but can also read JSON, so they
 * receive JSON.
 */
function acceptOf(http: HttpRequest): string | undefined {
  const accept = http.headers['accept'];
  return accept?.includes('application/vnd.kubernetes.protobuf') === true && !accept.includes('json')
    ? `${accept},*/*`
    : accept;
}

function bodyOf(http: HttpRequest): RequestBody | null {
  const contentType = http.headers['content-type'];
  if (http.method === 'PATCH') {
    const patch = patchTypeOf(contentType);
    return { encoding: patch === 'apply' ? 'yaml' : 'json', patch, bytes: http.body };
  }
  if (http.body.length === 0) return null;
  return { encoding: encodingOf(contentType), patch: null, bytes: http.body };
}

/** Translates the request for an upgrade into a request for a session, and chooses the protocol of the connection. */
export function translateUpgrade(http: HttpRequest): UpgradeTranslation {
  return orRefused(() => {
    const { info, identity } = readRequest(http);
    if (info.type === 'resource' && info.verb !== 'watch' && isExtensible(info.group)) {
      return { type: 'elsewhere', request: { ...bareRequest(info, http, identity), ...sentOf(info, http) } };
    }
    const translation = translate(http);
    if (translation.type === 'open') {
      const choose = translation.request.verb === 'watch' ? chooseWatchUpgrade : chooseLogUpgrade;
      return { type: 'stream', request: translation.request, upgrade: choose(http.headers) };
    }
    if (translation.request.type !== 'resource') throw badRequest('no upgrade is possible');
    const { request } = translation;
    if (!upgradable.has(`${request.resource}/${request.subresource}`)) throw badRequest('no upgrade is possible');
    return { type: 'session', request, upgrade: chooseUpgrade(http.headers, request.subresource, request) };
  });
}
