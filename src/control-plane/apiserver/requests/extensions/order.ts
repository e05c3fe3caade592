/** Prepares a request to an extension API server: finds its address, and decides how to trust it. */
import type { ProxyRequest } from '../../../../kubernetes/ports/extensions-port.ts';
import { destinationOf } from '../../objects/webhooks/destination.ts';
import type { RequestEnvironment } from '../environment.ts';
import type { ForwardedRequest } from './forwarded-request.ts';
import { extensionResponseBytesMax } from './limits.ts';
import type { Extension } from './registered-extensions.ts';

/** Returns the request for the port, or the reason why the Service leads to no server. */
export function orderOf(
  environment: RequestEnvironment,
  { service, authorities, isUnverified }: Extension,
  request: ForwardedRequest,
  timeoutMs: number,
): ProxyRequest | string {
  const { url: origin, endpoints } = destinationOf(environment, { service });
  if (endpoints === null) return 'no service';
  if ('problem' in endpoints) return endpoints.problem;
  if (authorities !== '' && !authorities.includes('-----BEGIN CERTIFICATE-----')) {
    return 'unable to load root certificates: unable to parse bytes as PEM block';
  }
  const { frontProxy = null } = environment.settings;
  const trust = { authorities, isUnverified, client: frontProxy };
  return { origin, endpoints, ...trust, ...request, timeoutMs, responseBytesMax: extensionResponseBytesMax };
}
