/**
 * Checks one extension API server: whether it is available, and which resources it serves. Every API server does this.
 * If the status of the APIService is wrong, the API server that notices it writes the new status.
 */

import { emptyBytes } from '../../../../base/bytes.ts';
import { timestampSeconds } from '../../../../base/time.ts';
import { apiVersionOf } from '../../../../kubernetes/api/group-version.ts';
import type { Mutable } from '../../../../kubernetes/api/json/json.ts';
import { isNotFound } from '../../../../kubernetes/api/status-errors.ts';
import type { ApiService } from '../../../../kubernetes/kinds/apiservice/strategy.ts';
import { withCondition } from '../../../../kubernetes/kinds/condition.ts';
import type { Service } from '../../../../kubernetes/kinds/service/types.ts';
import type {
  ExtensionFailure,
  ExtensionResponse,
  ProxyRequest,
} from '../../../../kubernetes/ports/extensions-port.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { slicesOf } from '../../objects/cache/service-slices.ts';
import type { User } from '../../objects/calls/user.ts';
import { registrationResource } from '../../objects/catalog/group-priorities.ts';
import { change } from '../../objects/changes/change.ts';
import type { RequestEnvironment } from '../environment.ts';
import { type Availability, availabilityOf, isNew, localAvailability, problemOfService } from './availability.ts';
import { type Discovered, openapiUrlIn, resourcesIn } from './discovered-resources.ts';
import { userHeaders } from './forwarded-request.ts';
import { extensionProbeTimeoutMs } from './limits.ts';
import { orderOf } from './order.ts';
import { type Extension, extensionOf } from './registered-extensions.ts';

/** The user for requests whose responses are the same for all clients. */
export const aggregatorUser: User = { name: 'system:kube-aggregator', groups: ['system:masters'] };

const services = { group: '', version: 'v1', resource: 'services' };

type Reply = ExtensionResponse | ExtensionFailure;

export type CheckResult = 'available' | 'unavailable' | 'local';

export function* checkAvailability(environment: RequestEnvironment, name: string): Flow<CheckResult> {
  const { cache, extensions } = environment;
  const registration = cache.get(extensions.registered.stored, '', name)?.object as ApiService | undefined;
  const extension = registration === undefined ? undefined : extensionOf(registration);
  if (extension === undefined) {
    extensions.discovered.forget(name);
    if (registration !== undefined) yield* report(environment, name, localAvailability);
    return 'local';
  }
  const availability = yield* examineServer(environment, extension);
  yield* report(environment, name, availability);
  return availability.status === 'True' ? 'available' : 'unavailable';
}

function* examineServer(environment: RequestEnvironment, extension: Extension): Flow<Availability> {
  const { discovered } = environment.extensions;
  const { namespace, name } = extension.service;
  const service = environment.cache.get(environment.catalog.mustServe(services).stored, namespace, name)?.object;
  const slices = service === undefined ? [] : slicesOf(environment, namespace, name);
  const problem = problemOfService(extension, service as Service | undefined, slices);
  if (problem !== null) {
    discovered.learn(extension.name, null);
    return problem;
  }
  const path = `apis/${apiVersionOf(extension)}`;
  const [list, index] = yield* fetchDocuments(environment, extension, [`/${path}`, '/openapi/v3']);
  const origin = `https://${name}.${namespace}.svc:${extension.service.port}`;
  if (list.type === 'replied') environment.extensions.silences.heard(origin);
  discovered.learn(extension.name, discoveredIn(path, list, index));
  return availabilityOf(`${origin}/${path}`, list);
}

/** Returns null if the server did not send its resources. */
function discoveredIn(path: string, list: Reply, index: Reply): Discovered | null {
  const resources = isFound(list) ? resourcesIn(list.bytes) : null;
  return resources === null
    ? null
    : { resources, openapiUrl: isFound(index) ? openapiUrlIn(index.bytes, path) : '', isStale: false };
}

function isFound(reply: Reply): reply is ExtensionResponse {
  return reply.type === 'replied' && reply.status === 200;
}

function* fetchDocuments(
  environment: RequestEnvironment,
  extension: Extension,
  targets: readonly [string, string],
): Flow<readonly [Reply, Reply]> {
  const headers = { accept: 'application/json', 'user-agent': 'threemaster', ...userHeaders(aggregatorUser) };
  const orders: ProxyRequest[] = [];
  for (const target of targets) {
    const request = { method: 'GET', target, headers, body: emptyBytes };
    const order = orderOf(environment, extension, request, extensionProbeTimeoutMs);
    if (typeof order === 'string') {
      const failed = { type: 'failed', id: 0, message: order } as const;
      return [failed, failed];
    }
    orders.push(order);
  }
  return (yield* environment.extensions.client.askAll(orders)) as readonly [Reply, Reply];
}

function* report(environment: RequestEnvironment, name: string, availability: Availability): Flow<void> {
  const served = environment.catalog.mustServe({ ...registrationResource, version: 'v1' });
  const shown = environment.cache.get(served.stored, '', name)?.object as ApiService | undefined;
  if (shown === undefined || !isNew(shown, availability)) return;
  try {
    yield* change(environment, { served, namespace: '', name, fence: null, isDryRun: false }, (current) => {
      const registration = current.decode() as Mutable<ApiService>;
      // The APIService may now lead elsewhere, or to no Service. The next check handles that.
      const isLocal = registration.spec?.service === undefined;
      if (isLocal !== (availability === localAvailability) || !isNew(registration, availability)) {
        return { type: 'keep' };
      }
      const lastTransitionTime = timestampSeconds(environment.stamp.wallMs);
      const condition = { type: 'Available', ...availability, lastTransitionTime };
      registration.status = { conditions: withCondition(registration.status?.conditions, condition) };
      return { type: 'write', object: registration };
    });
  } catch (error: unknown) {
    if (!isNotFound(error)) throw error;
  }
}
