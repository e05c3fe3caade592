/**
 * pods/proxy, services/proxy and nodes/proxy. For pods and Services, the handler finds the pod and the port. The
 * gateway then speaks HTTP over a session with the kubelet, as for port-forward. For nodes, the kubelet returns a page.
 * Models kubernetes pkg/registry/core/pod/strategy.go ResourceLocation, pkg/registry/core/service/storage/storage.go
 * ResourceLocation and pkg/registry/core/node/strategy.go ResourceLocation.
 */

import type { JsonObject } from '../../../../kubernetes/api/json/json.ts';
import { badRequest, notFound, serviceUnavailable } from '../../../../kubernetes/api/status-errors.ts';
import { type ForwardName, parseForwardName } from '../../../../kubernetes/http/forwarding.ts';
import type { Pod } from '../../../../kubernetes/kinds/pod/types.ts';
import type { Service } from '../../../../kubernetes/kinds/service/types.ts';
import { kubeletOf } from '../../../../kubernetes/protocol/kubelet.ts';
import { chooseOnce } from '../../../../node/network/route-table.ts';
import { anywhere, clusterEndpoints, endpointsOf } from '../../../../node/network/service-endpoint.ts';
import { ask, type Flow } from '../../../../runtime/actor/flow.ts';
import { admitConnection } from '../../admission/dynamic-admission.ts';
import type { CacheEntry } from '../../objects/cache/cache-entry.ts';
import { slicesOf } from '../../objects/cache/service-slices.ts';
import type { Call } from '../../objects/calls/call.ts';
import type { HandlerResult } from '../../objects/calls/handler-result.ts';
import { kubeletPort, nodeProxyTimeoutMs } from '../../objects/limits.ts';
import type { MachineSettings } from '../../objects/settings.ts';
import type { RequestEnvironment } from '../environment.ts';
import { forwardedRequest } from '../extensions/forwarded-request.ts';
import { orderTo, otherMachineOf } from '../machines/machine-request.ts';
import { freshen } from './get.ts';
import { choosePort, firstPort } from './proxy-endpoint.ts';

const core = { group: '', version: 'v1' };
const pods = { ...core, resource: 'pods' };

export function* handlePodProxy(environment: RequestEnvironment, call: Call): Flow<HandlerResult> {
  const { name, port } = nameOf(call, 'pod');
  const pod = (yield* readNamed(environment, call, name)).decode() as Pod;
  yield* admitConnection(environment, call, 'PodProxyOptions', pathOf(call));
  return connectionTo(pod, port === '' ? firstPort(pod) : numbered(port));
}

export function* handleServiceProxy(environment: RequestEnvironment, call: Call): Flow<HandlerResult> {
  const asked = nameOf(call, 'service');
  const service = (yield* readNamed(environment, call, asked.name)).decode() as Service;
  const port = choosePort(service, asked.port);
  yield* admitConnection(environment, call, 'ServiceProxyOptions', pathOf(call));
  const { namespace } = call.request;
  const found = endpointsOf(slicesOf(environment, namespace, asked.name), port, 'tcp');
  const { stored } = environment.catalog.mustServe(pods);
  for (const { pod: known, port } of chooseOnce(clusterEndpoints(found, anywhere), environment.random)) {
    const { name = '', uid = '' } = known ?? {};
    const pod = environment.cache.get(stored, namespace, name)?.decode() as Pod | undefined;
    // For a short time, an endpoint may belong to a pod that was deleted.
    if (pod !== undefined && (uid === '' || pod.metadata.uid === uid)) return connectionTo(pod, port);
  }
  throw serviceUnavailable(`no endpoints available for service ${JSON.stringify(call.request.name)}`);
}

/** Requests the page from the kubelet's actor, because kubelets of this cluster have no HTTP port. */
export function* handleNodeProxy(environment: RequestEnvironment, call: Call): Flow<HandlerResult> {
  const { name, port } = nameOf(call, 'node');
  yield* readNamed(environment, call, name);
  yield* admitConnection(environment, call, 'NodeProxyOptions', pathOf(call));
  if (port !== '' && port !== String(kubeletPort))
    throw unreachable(`dial tcp ${name}:${port}: connect: connection refused`);
  const { verb, subpath = '', parameters } = call.request;
  const machine = otherMachineOf(environment, name);
  if (machine !== null) return yield* distantPage(environment, call, machine);
  const request = { verb, path: `/${subpath}`, parameters };
  const to = kubeletOf(name);
  const outcome = yield* ask(to, 'page', request, nodeProxyTimeoutMs);
  if (outcome.type === 'failed') throw unreachable('the kubelet of the node does not respond');
  const { status, contentType, bytes } = outcome.reply;
  return { type: 'complete', response: { status, contentType, bytes, warnings: [], headers: {} } };
}

/** Reads the page of a kubelet on another machine. */
function* distantPage(
  environment: RequestEnvironment,
  { request, user }: Call,
  machine: MachineSettings,
): Flow<HandlerResult> {
  const forwarded = forwardedRequest(request, user, 'impersonate');
  const response = yield* environment.extensions.client.ask(
    orderTo(machine, environment, forwarded, nodeProxyTimeoutMs),
  );
  if (response.type === 'failed') throw unreachable(response.message);
  const { status, bytes, headers } = response;
  const contentType = headers['content-type'] ?? '';
  return { type: 'complete', response: { status, contentType, bytes, warnings: [], headers: {} } };
}

function pathOf({ request }: Call): JsonObject {
  return request.subpath === undefined ? {} : { path: `/${request.subpath}` };
}

/** Parses `SCHEME:NAME:PORT`. Throws StatusError BadRequest. */
function nameOf({ request }: Call, kind: string): ForwardName {
  const name = parseForwardName(request.name);
  if (name === null) throw badRequest(`invalid ${kind} request ${JSON.stringify(request.name)}`);
  return name;
}

/** Reads the object with this name. Throws StatusError NotFound. */
function* readNamed(environment: RequestEnvironment, { served, request }: Call, name: string): Flow<CacheEntry> {
  yield* freshen(environment, '');
  const namespace = served.info.isNamespaced ? request.namespace : '';
  const entry = environment.cache.get(served.stored, namespace, name);
  if (entry === undefined) throw notFound(served.info, name);
  return entry;
}

/** Returns a session with a port of a pod. Throws StatusError BadRequest if the pod has no address yet. */
function connectionTo({ metadata, spec, status }: Pod, port: number): HandlerResult {
  const { namespace = '', name = '', uid = '' } = metadata;
  if ((status?.podIP ?? '') === '' || spec.nodeName === undefined) throw badRequest('address not allowed');
  const session = { namespace, pod: name, uid, target: { type: 'connect', port } } as const;
  return { type: 'session', to: kubeletOf(spec.nodeName), session };
}

/** Parses the number of a port. Throws StatusError ServiceUnavailable. */
function numbered(text: string): number {
  const port = /^\d{1,5}$/.test(text) ? Number(text) : 0;
  if (port < 1 || port > 65_535) throw unreachable(`address tcp/${text}: unknown port`);
  return port;
}

function unreachable(cause: string): Error {
  return serviceUnavailable(`error trying to reach service: ${cause}`);
}
