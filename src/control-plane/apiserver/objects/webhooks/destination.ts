/**
 * Finds the address of a webhook: its URL, and for a Service the pods that are ready. Models apiserver
 * pkg/util/webhook/client.go and pkg/util/proxy/proxy.go.
 */

import { hasShortcut } from '../../../../base/shortcuts.ts';
import { quoted } from '../../../../kubernetes/api/json/json.ts';
import type { Service } from '../../../../kubernetes/kinds/service/types.ts';
import type {
  WebhookClientConfig,
  WebhookServiceReference,
} from '../../../../kubernetes/kinds/webhookconfiguration/types.ts';
import type { WebhookEndpoint } from '../../../../kubernetes/ports/webhooks-port.ts';
import { chooseOnce } from '../../../../node/network/route-table.ts';
import { anywhere, clusterEndpoints, endpointsOf } from '../../../../node/network/service-endpoint.ts';
import { slicesOf } from '../cache/service-slices.ts';
import type { ObjectEnvironment } from '../environment.ts';

const services = { group: '', version: 'v1', resource: 'services' };
const defaultPort = 443;

/**
 * `endpoints`: the addresses behind a Service, or the reason why there are none. Null if the webhook has no Service;
 * then the URL contains its address.
 */
export interface Destination {
  readonly url: string;
  readonly endpoints: readonly WebhookEndpoint[] | null | { readonly problem: string };
}

export function destinationOf(environment: ObjectEnvironment, { url, service }: WebhookClientConfig): Destination {
  if (service === undefined) return { url: url ?? '', endpoints: null };
  const { namespace, name, path = '', port = defaultPort } = service;
  const rooted = path === '' || path.startsWith('/') ? path : `/${path}`;
  return {
    url: `https://${name}.${namespace}.svc:${port}${rooted}`,
    endpoints: endpointsOfService(environment, service),
  };
}

function endpointsOfService(
  environment: ObjectEnvironment,
  { namespace, name, port = defaultPort }: WebhookServiceReference,
): Destination['endpoints'] {
  const { stored } = environment.catalog.mustServe(services);
  const entry = environment.cache.get(stored, namespace, name);
  if (entry === undefined) return { problem: `service ${quoted(name)} not found` };
  const { spec } = entry.object as Service;
  if (spec.type === 'ExternalName') return [{ host: spec.externalName ?? '', port, isPod: false }];
  const known = spec.ports?.find((each) => each.port === port);
  if (known === undefined) return { problem: `no service port ${port} found for service ${quoted(name)}` };
  const found = endpointsOf(slicesOf(environment, namespace, name), known.name ?? '', 'tcp');
  const chosen = chooseOnce(clusterEndpoints(found, anywhere), environment.random);
  if (chosen.length === 0) return { problem: `no endpoints available for service ${quoted(name)}` };
  const tried = hasShortcut(environment.settings, 'nextEndpoint') ? chosen : chosen.slice(0, 1);
  return tried.map(({ host, port: target, pod }) => ({ host, port: target, isPod: pod !== null }));
}
