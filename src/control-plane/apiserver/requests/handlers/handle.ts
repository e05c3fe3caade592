/**
 * The entry point for resource requests: authenticates and authorizes a request, then finds and runs its handler.
 * Handlers refuse a request by throwing a StatusError, which the request loop converts into a response.
 */

import { hasConfidentialValues, withoutPatchedObject } from '../../../../kubernetes/api/redaction.ts';
import { StatusError, statusErrorOf } from '../../../../kubernetes/api/status.ts';
import { notFound, notServed } from '../../../../kubernetes/api/status-errors.ts';
import { isOutcomeUnknown } from '../../../../kubernetes/api/store-failures.ts';
import { deprecationWarning, removedIn } from '../../../../kubernetes/kinds/features/lifecycle.ts';
import { subresourceOf } from '../../../../kubernetes/kinds/registry.ts';
import type { ResourceRequest } from '../../../../kubernetes/protocol/apiserver.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { authorizeRequest } from '../../access/authorization.ts';
import { identify } from '../../access/impersonation.ts';
import { isInternal, isSystemComponent } from '../../access/internal.ts';
import { asSigner } from '../../access/signer-permissions.ts';
import { type Call, isApply } from '../../objects/calls/call.ts';
import { type HandlerResult, statusResponse } from '../../objects/calls/handler-result.ts';
import type { Part } from '../../objects/changes/field-ownership.ts';
import { awaitBootstrap } from '../../objects/storage/await-bootstrap.ts';
import { awaitBarrier } from '../../objects/storage/store-client.ts';
import type { ServedResource } from '../../objects/storage/stored-resource.ts';
import type { RequestEnvironment } from '../environment.ts';
import { handleExtension } from '../extensions/handle.ts';
import type { Extension } from '../extensions/registered-extensions.ts';
import { whereItRuns } from '../machines/distant-pod.ts';
import { handlePublished, isPublished } from '../metrics/published-metrics.ts';
import { handleMetricsGet, handleMetricsList } from '../metrics/resource-metrics.ts';
import { handlePodAttach, handlePodExec, handlePodPortForward } from '../sessions/pod-session.ts';
import { authorizeWhy, handleWhy, whySubresource } from '../why/handle-why.ts';
import { handleApply } from './apply.ts';
import { handleBinding, handleBindingByBody } from './binding.ts';
import { handleCreate } from './create.ts';
import { handleCreateEvent } from './create-event.ts';
import { handleDelete } from './delete.ts';
import { handleDeleteCollection } from './delete-collection.ts';
import { handleEviction } from './eviction.ts';
import { handleFinalize } from './finalize.ts';
import { handleGet } from './get.ts';
import { handleList } from './list.ts';
import { handlePodLog } from './pod-log.ts';
import { containerResources, ephemeralContainers, handlePatchPart, handleUpdatePart } from './pod-parts.ts';
import { handleNodeProxy, handlePodProxy, handleServiceProxy } from './proxy.ts';
import { isReview } from './review-kinds.ts';
import { handleReview } from './reviews.ts';
import { checkPath, checkVerb, isWrite } from './routes.ts';
import { handleGetScale, handlePatchScale, handleUpdateScale } from './scale.ts';
import { handleTokenRequest } from './token-request.ts';
import { handlePatch, handleUpdate } from './update.ts';
import { handleWatch } from './watch.ts';

/** The target of a request: an extension API server, a resource of this server, or the published metrics. */
type Served = Extension | ServedResource | 'publishedMetrics';

type Handler = (environment: RequestEnvironment, call: Call) => Flow<HandlerResult>;

/** The proxy subresources accept all these verbs. */
const connectVerbs = ['get', 'create', 'update', 'patch', 'delete', 'options'];

/** Refusals that say nothing about the object: it is missing, has changed, or the store does not respond. */
const passing: ReadonlySet<number> = new Set([404, 409, 503]);

const requests = 'certificates.k8s.io/certificatesigningrequests';

/**
 * The keys are `verb` or `SUBRESOURCE verb`. Subresources with a handler for one resource only have the key
 * `GROUP/RESOURCE/SUBRESOURCE verb`.
 */
const handlers: ReadonlyMap<string, Handler> = new Map<string, Handler>([
  [' get', handleGet],
  [' list', handleList],
  [' watch', handleWatch],
  [' create', handleCreate],
  [' update', (environment, call) => handleUpdate(environment, call, 'object')],
  [' patch', (environment, call) => handleAnyPatch(environment, call, 'object')],
  [' delete', handleDelete],
  [' deletecollection', handleDeleteCollection],
  ['status get', handleGet],
  ['status update', (environment, call) => handleUpdate(environment, call, 'status')],
  ['status patch', (environment, call) => handleAnyPatch(environment, call, 'status')],
  ['scale get', handleGetScale],
  ['scale update', handleUpdateScale],
  ['scale patch', handlePatchScale],
  ['approval get', handleGet],
  ['approval update', asSigner('approve', (environment, call) => handleUpdate(environment, call, 'approval'))],
  ['approval patch', asSigner('approve', (environment, call) => handleAnyPatch(environment, call, 'approval'))],
  [`${requests}/status update`, asSigner('sign', (environment, call) => handleUpdate(environment, call, 'status'))],
  [`${requests}/status patch`, asSigner('sign', (environment, call) => handleAnyPatch(environment, call, 'status'))],
  ['/events/ create', handleCreateEvent],
  ['/bindings/ create', handleBindingByBody],
  ['/pods/binding create', handleBinding],
  ['/pods/ephemeralcontainers get', handleGet],
  ['/pods/ephemeralcontainers update', (environment, call) => handleUpdatePart(environment, call, ephemeralContainers)],
  ['/pods/ephemeralcontainers patch', (environment, call) => handlePatchPart(environment, call, ephemeralContainers)],
  ['/pods/resize get', handleGet],
  ['/pods/resize update', (environment, call) => handleUpdatePart(environment, call, containerResources)],
  ['/pods/resize patch', (environment, call) => handlePatchPart(environment, call, containerResources)],
  ['/pods/eviction create', handleEviction],
  ['/pods/log get', handlePodLog],
  ['/pods/exec get', handlePodExec],
  ['/pods/exec create', handlePodExec],
  ['/pods/attach get', handlePodAttach],
  ['/pods/attach create', handlePodAttach],
  ['/pods/portforward get', handlePodPortForward],
  ['/pods/portforward create', handlePodPortForward],
  ...connectVerbs.flatMap((verb): [string, Handler][] => [
    [`/pods/proxy ${verb}`, handlePodProxy],
    [`/services/proxy ${verb}`, handleServiceProxy],
    [`/nodes/proxy ${verb}`, handleNodeProxy],
  ]),
  ['/serviceaccounts/token create', handleTokenRequest],
  ['/namespaces/finalize update', handleFinalize],
  ['metrics.k8s.io/nodes/ get', handleMetricsGet],
  ['metrics.k8s.io/nodes/ list', handleMetricsList],
  ['metrics.k8s.io/pods/ get', handleMetricsGet],
  ['metrics.k8s.io/pods/ list', handleMetricsList],
]);

function handleAnyPatch(environment: RequestEnvironment, call: Call, part: Part): Flow<HandlerResult> {
  return isApply(call) ? handleApply(environment, call, part) : handlePatch(environment, call, part);
}

/** Responds to a resource request. Throws StatusError. */
export function* handleResource(environment: RequestEnvironment, request: ResourceRequest): Flow<HandlerResult> {
  const user = yield* identify(environment, request);
  const isWhy = request.subresource === whySubresource && request.verb === 'get';
  yield* isWhy ? authorizeWhy(environment, user, request) : authorizeRequest(environment, user, request);
  const served = yield* findServed(environment, request);
  if (served !== 'publishedMetrics' && 'service' in served) {
    return yield* handleExtension(environment, request, user, served);
  }
  if (served !== 'publishedMetrics') checkPath(request, served);
  unobjectionable(request);
  if (served === 'publishedMetrics') return yield* handlePublished(environment, request);
  const { verb } = request;
  if (isWhy) return yield* handleWhy(environment, user, request, served);
  const handler = handlerOf(served, request);
  if (verb === 'create') yield* awaitBootstrap(environment);
  if (served.stored === environment.catalog.definitions && isWrite(verb)) {
    environment.definitionWriteAtMs = environment.stamp.monotonicMs;
  }
  const call = { request, served, user };
  const deprecation =
    served.custom === null
      ? deprecationWarning(served.info, environment.features.binaryMinor)
      : served.custom.version.warning;
  if (deprecation !== null) environment.audit?.deprecated(request, removedIn(served.info));
  const warnings = new Set(deprecation === null ? [] : [deprecation]);
  const ignoresWarnings = isInternal(request) && request.parameters['fieldValidation'] === undefined;
  try {
    const handled = handler(environment, ignoresWarnings ? call : { request, served, user, warnings });
    const reply = yield* isWrite(verb) ? rememberingRefusal(environment, call, handled) : handled;
    return withWarnings(whereItRuns(environment, call, reply), warnings);
  } catch (error: unknown) {
    if (!(error instanceof StatusError) || warnings.size === 0) throw error;
    return withWarnings({ type: 'complete', response: statusResponse(error.status) }, warnings);
  }
}

function handlerOf(served: ServedResource, request: ResourceRequest): Handler {
  const { group, resource, subresource, verb } = request;
  const isUndefined = served.custom !== null && subresource !== '' && !subresourceOf(served.info, subresource);
  if (isUndefined) return handleUndefinedSubresource;
  checkVerb(request, served);
  if (isReview(group, resource)) return handleReview;
  const handler = handlers.get(`${group}/${resource}/${subresource} ${verb}`) ?? handlers.get(`${subresource} ${verb}`);
  if (handler === undefined) throw notServed();
  return handler;
}

/** This is a handler, so that the response has the warning of a deprecated version. */
function handleUndefinedSubresource(_environment: RequestEnvironment, { served, request }: Call): never {
  throw notFound(served.info, request.name);
}

/**
 * Runs the handler of a write. If it refuses the write for a lasting reason, the API server remembers that for `why`.
 */
function* rememberingRefusal(
  environment: RequestEnvironment,
  call: Call,
  handled: Flow<HandlerResult>,
): Flow<HandlerResult> {
  try {
    return yield* handled;
  } catch (error: unknown) {
    if (!(error instanceof StatusError) || passing.has(error.status.code) || isOutcomeUnknown(error.status))
      throw error;
    const { memory, cache, stamp } = environment;
    memory.refused(call, error, cache.revision, stamp.wallMs);
    // The errors of controllers, custom actors and workloads end up in logs, events and reports.
    const isRepeated = isInternal(call.request) && hasConfidentialValues(call.served.info);
    throw isRepeated ? statusErrorOf(withoutPatchedObject(error.status)) : error;
  }
}

/** Throws the StatusError that the gateway has found in the request, if there is one. */
function unobjectionable(request: ResourceRequest): void {
  if (request.objection !== undefined) throw statusErrorOf(request.objection);
}

/**
 * Finds the target of a request. If there is none, waits until the cache is current and searches again: the definition
 * of the resource, or its APIService, may have been created at another API server a moment ago. Only groups with a dot
 * can have definitions. Throws StatusError NotFound if no server has the resource.
 */
function* findServed(environment: RequestEnvironment, request: ResourceRequest): Flow<Served> {
  const known = servedNow(environment, request);
  if (known !== undefined) return known;
  if (request.group.includes('.')) {
    yield* awaitBarrier(environment);
    const defined = servedNow(environment, request);
    if (defined !== undefined) return defined;
  }
  throw notServed();
}

/** Extension API servers come first, because they can replace the metrics of this server. */
function servedNow({ extensions, catalog }: RequestEnvironment, request: ResourceRequest): Served | undefined {
  const extension = extensions.registered.find(request);
  if (extension !== undefined) return extension;
  if (isPublished(request)) return 'publishedMetrics';
  return isSystemComponent(request) ? catalog.known(request) : catalog.served(request);
}

/** Adds warnings to a response. Errors are thrown, so they have no warnings. */
function withWarnings(reply: HandlerResult, warnings: ReadonlySet<string>): HandlerResult {
  if (reply.type !== 'complete' || warnings.size === 0) return reply;
  const { response } = reply;
  return { ...reply, response: { ...response, warnings: [...new Set([...warnings, ...response.warnings])] } };
}
