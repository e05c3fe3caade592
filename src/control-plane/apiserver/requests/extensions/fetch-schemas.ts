/**
 * Fetches the OpenAPI v2 documents of extension API servers when a client needs them, at most once a minute. Models
 * kube-aggregator pkg/controllers/openapi.
 */
import { emptyBytes } from '../../../../base/bytes.ts';
import type {
  ExtensionFailure,
  ExtensionResponse,
  ProxyRequest,
} from '../../../../kubernetes/ports/extensions-port.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import type { RequestEnvironment } from '../environment.ts';
import { aggregatorUser } from './availability-check.ts';
import { type ForwardedRequest, userHeaders } from './forwarded-request.ts';
import { extensionProbeTimeoutMs, extensionSchemasBytesMax } from './limits.ts';
import { orderOf } from './order.ts';
import type { Extension } from './registered-extensions.ts';
import { serviceOf } from './schemas.ts';

const target = '/openapi/v2';

/** Fetches the documents of these servers at once, except for those that do not respond or are known. */
export function* fetchSchemas(environment: RequestEnvironment, wanted: readonly Extension[]): Flow<void> {
  const { client, registered, schemas } = environment.extensions;
  schemas.forgetAllBut(registered.all());
  const asked = new Map<string, { readonly extension: Extension; readonly order: ProxyRequest }>();
  for (const extension of wanted) {
    const etag = extension.isAvailable ? schemas.staleTag(extension, environment.stamp.monotonicMs) : null;
    if (etag === null) continue;
    const order = orderOf(environment, extension, requestFor(etag), extensionProbeTimeoutMs);
    if (typeof order === 'string') continue;
    asked.set(serviceOf(extension), { extension, order: { ...order, responseBytesMax: extensionSchemasBytesMax } });
  }
  if (asked.size === 0) return;
  const requests = [...asked.values()];
  const responses = yield* client.askAll(requests.map(({ order }) => order));
  const askedAtMs = environment.stamp.monotonicMs;
  for (const [index, { extension }] of requests.entries()) {
    schemas.take(extension, responses[index] as ExtensionResponse | ExtensionFailure, askedAtMs);
  }
}

function requestFor(etag: string): ForwardedRequest {
  const condition = etag === '' ? {} : { 'if-none-match': etag };
  const headers = { accept: 'application/json', 'user-agent': 'threemaster', ...userHeaders(aggregatorUser) };
  return { method: 'GET', target, headers: { ...headers, ...condition }, body: emptyBytes };
}
