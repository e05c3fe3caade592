/**
 * Forwards requests to extension API servers. The requests have been authenticated and authorized. Models
 * kube-aggregator pkg/apiserver/handler_proxy.go, which responds to some errors with plain text. This API server
 * responds to them with a Status.
 */

import { emptyBytes } from '../../../../base/bytes.ts';
import { apiVersionOf } from '../../../../kubernetes/api/group-version.ts';
import { isMetadataForm } from '../../../../kubernetes/api/request.ts';
import { StatusError } from '../../../../kubernetes/api/status.ts';
import { serviceUnavailable } from '../../../../kubernetes/api/status-errors.ts';
import type {
  ExtensionFailure,
  ExtensionResponse,
  ProxyRequest,
} from '../../../../kubernetes/ports/extensions-port.ts';
import type { ApiRequest, NonResourceRequest, ResourceRequest } from '../../../../kubernetes/protocol/apiserver.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { identify } from '../../access/impersonation.ts';
import { completeJson, errorResponse, type HandlerResult } from '../../objects/calls/handler-result.ts';
import type { User } from '../../objects/calls/user.ts';
import type { RequestEnvironment } from '../environment.ts';
import { aggregatorUser } from './availability-check.ts';
import { initialEventsIn, isOfCache, keepOf, listOf, startsWithList, watchBehind } from './cache-watch.ts';
import { cleanRefusal, cleanResponse } from './clean-response.ts';
import { fetchSchemas } from './fetch-schemas.ts';
import { forwardedRequest, isStreamed } from './forwarded-request.ts';
import { extensionTimeoutMs } from './limits.ts';
import { orderOf } from './order.ts';
import { refusalOf, unreachable } from './refused-response.ts';
import type { Extension } from './registered-extensions.ts';

type Forwarded = HandlerResult & { readonly type: 'complete' };

const controllersUser = 'system:kube-controller-manager';

/** The discovery document and the OpenAPI document of a group version. */
const documentPath = /^(?<openapi>\/openapi\/v3)?\/apis\/(?<group>[^/]+)\/(?<version>[^/]+)\/?$/;
/** The OpenAPI v2 document, which contains all kinds. */
const schemasPath = /^\/openapi\/v2\/?$/;
/** The index of the OpenAPI v3 documents. */
const indexPath = /^\/openapi\/v3\/?$/;
/** Documents that list all groups, or all versions of one group. */
const mergedPath = /^\/(apis(\/[^/]+)?|openapi\/v3)\/?$/;

export function* handleExtension(
  environment: RequestEnvironment,
  request: ResourceRequest,
  user: User,
  extension: Extension,
): Flow<HandlerResult> {
  if (request.resource === '') return whatItServes(environment, extension);
  if (isOfCache(request)) return yield* watchForCache(environment, request, user, extension);
  const order = orderFor(environment, request, user, extension);
  if ('type' in order) return order;
  if (isStreamed(request)) return { type: 'extension', order, isWatch: request.verb === 'watch', cache: null };
  return forPart(request, user, yield* forward(environment, order));
}

/**
 * Responds to a discovery request of one of the cluster's own actors from the last known state, without a request to
 * the server. Refuses if that state is unknown or stale.
 */
function whatItServes(environment: RequestEnvironment, extension: Extension): HandlerResult {
  const { resources, isStale } = environment.extensions.discovered.of(extension);
  if (isStale) return refused(serviceUnavailable(`stale GroupVersion discovery: ${apiVersionOf(extension)}`));
  return completeJson(200, { kind: 'APIResourceList', apiVersion: 'v1', resources });
}

function* watchForCache(
  environment: RequestEnvironment,
  request: ResourceRequest,
  user: User,
  extension: Extension,
): Flow<HandlerResult> {
  let initial = emptyBytes;
  let watch = request;
  if (startsWithList(request)) {
    const list = orderFor(environment, listOf(request), user, extension);
    const reply = 'type' in list ? list : yield* forward(environment, list);
    if (reply.type !== 'complete' || reply.response.status !== 200) return reply;
    const events = initialEventsIn(reply.response.bytes, keepOf(request));
    if (events === null) return refused(unreachable('the response is not a list'));
    [initial, watch] = [events.events, watchBehind(request, events.resourceVersion)];
  }
  const order = orderFor(environment, watch, user, extension);
  return 'type' in order
    ? order
    : { type: 'extension', order, isWatch: true, cache: { initial, keep: keepOf(request) } };
}

/**
 * Responds to a request for a document of an extension API server. Returns null if this API server responds to the
 * request itself.
 */
export function* handleExtensionPath(
  environment: RequestEnvironment,
  request: NonResourceRequest,
): Flow<HandlerResult | null> {
  const { registered, discovered } = environment.extensions;
  const isConverted = (extension: Extension): boolean => discovered.of(extension).openapiUrl === '';
  if (schemasPath.test(request.path)) yield* fetchSchemas(environment, registered.all());
  if (mergedPath.test(request.path)) yield* discovered.settled();
  if (indexPath.test(request.path)) yield* fetchSchemas(environment, registered.all().filter(isConverted));
  const { openapi, group = '', version = '' } = documentPath.exec(request.path)?.groups ?? {};
  const extension = group === '' ? undefined : registered.find({ group, version });
  if (extension === undefined) return null;
  if (openapi !== undefined && isConverted(extension)) {
    yield* fetchSchemas(environment, [extension]);
    return null;
  }
  const user = openapi === undefined ? yield* identify(environment, request) : aggregatorUser;
  const order = orderFor(environment, request, user, extension);
  return 'type' in order ? order : yield* forward(environment, order);
}

/** Returns the request for the extension API server, or an immediate reply if the server cannot be used. */
export function orderFor(
  environment: RequestEnvironment,
  request: ApiRequest,
  user: User,
  extension: Extension,
): ProxyRequest | HandlerResult {
  if (!extension.isAvailable) return refused(serviceUnavailable('service unavailable'));
  const order = orderOf(environment, extension, forwardedRequest(request, user), extensionTimeoutMs);
  if (typeof order === 'string') return refused(unreachable(order));
  const isSilent = environment.extensions.silences.isSilent(order.origin, environment.stamp.monotonicMs);
  return isSilent && user.name === controllersUser ? refused(unreachable('it does not respond')) : order;
}

function* forward(environment: RequestEnvironment, order: ProxyRequest): Flow<Forwarded> {
  const reply = yield* ask(environment, order);
  if (reply.type === 'failed') return refused(unreachable(reply.message));
  const { status, bytes } = reply;
  const refusal = refusalOf(status, reply.headers);
  if (refusal !== null) return refused(refusal);
  const { 'content-type': contentType = '', ...headers } = reply.headers;
  return { type: 'complete', response: { status, contentType, bytes, warnings: [], headers, isForwarded: true } };
}

function* ask(environment: RequestEnvironment, order: ProxyRequest): Flow<ExtensionResponse | ExtensionFailure> {
  const { client, silences } = environment.extensions;
  silences.asked(order.origin, environment.stamp.monotonicMs);
  let hasResponded = false;
  try {
    const reply = yield* client.ask(order);
    hasResponded = true;
    return reply;
  } finally {
    if (hasResponded) silences.heard(order.origin);
    else silences.left(order.origin, environment.stamp.monotonicMs);
  }
}

/** Checks a response for one of the cluster's own actors. External clients receive the response unchanged. */
function forPart(request: ResourceRequest, user: User, reply: Forwarded): HandlerResult {
  const { response } = reply;
  if (request.sent !== undefined) return reply;
  if (response.status >= 400) {
    const refusal = cleanRefusal(response);
    return refusal === null ? reply : refused(refusal);
  }
  const isRead = request.verb === 'get' || request.verb === 'list';
  if (user.name !== controllersUser || (isRead && !isMetadataForm(request.output))) return reply;
  try {
    return { type: 'complete', response: cleanResponse(request.verb, response) };
  } catch (error: unknown) {
    if (error instanceof StatusError) return refused(error);
    throw error;
  }
}

function refused(error: StatusError): Forwarded {
  return { type: 'complete', response: { ...errorResponse(error), isForwarded: true } };
}
