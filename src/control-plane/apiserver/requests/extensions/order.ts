/**
 * Builds the command for one HTTP request to an extension API server: it resolves the APIService's Service to
 * endpoints, and adds the CA bundle to verify the server with and the front proxy's client certificate.
 */
import type { ProxyRequest } from '../../../../kubernetes/ports/extensions-port.ts';
import { destinationOf } from '../../objects/webhooks/destination.ts';
import type { RequestEnvironment } from '../environment.ts';
import type { ForwardedRequest } from './forwarded-request.ts';
import { extensionResponseBytesMax } from './limits.ts';
import type { Extension } from './registered-extensions.ts';

/** Returns the command for the actor's `extensions` port, or an error message if the server cannot be reached. */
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
