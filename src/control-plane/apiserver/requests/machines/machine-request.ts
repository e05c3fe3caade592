/**
 * Builds HTTPS requests to the API server of another machine, in a cluster that spans several machines. They are needed
 * to reach the kubelet of a node on that machine, for logs, sessions and metrics.
 */
import { emptyBytes } from '../../../../base/bytes.ts';
import { machineLabel } from '../../../../kubernetes/kinds/node/machine-label.ts';
import type { ProxyRequest } from '../../../../kubernetes/ports/extensions-port.ts';
import type { MachineSettings } from '../../objects/settings.ts';
import type { RequestEnvironment } from '../environment.ts';
import type { ForwardedRequest } from '../extensions/forwarded-request.ts';
import { extensionResponseBytesMax } from '../extensions/limits.ts';

const nodes = { group: '', version: 'v1', resource: 'nodes' };

/** Returns the machine that has the node; null if it is this one. */
export function otherMachineOf(
  { settings, catalog, cache }: RequestEnvironment,
  nodeName: string,
): MachineSettings | null {
  const { machine } = settings;
  if (machine === undefined) return null;
  const node = cache.get(catalog.mustServe(nodes).stored, '', nodeName);
  const address = node?.object.metadata.labels?.[machineLabel] ?? machine.address;
  return address === machine.address ? null : { ...machine, address };
}

export function orderTo(
  { address: host, port, client }: MachineSettings,
  environment: RequestEnvironment,
  request: ForwardedRequest,
  timeoutMs: number,
): ProxyRequest {
  return {
    ...request,
    origin: `https://${host}:${port}`,
    endpoints: [{ host, port, isPod: false }],
    authorities: environment.settings.rootCertificate,
    isUnverified: false,
    client,
    timeoutMs,
    responseBytesMax: extensionResponseBytesMax,
  };
}

/** Returns the request for a page of a kubelet. */
export function pageRequest(nodeName: string, path: string): ForwardedRequest {
  return { method: 'GET', target: `/api/v1/nodes/${nodeName}/proxy${path}`, headers: {}, body: emptyBytes };
}
