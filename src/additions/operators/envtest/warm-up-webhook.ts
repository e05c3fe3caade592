/**
 * The webhook server that warm-up.ts uses to warm up a spare envtest process. It admits everything, and converts
 * objects by changing their version.
 */
import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import type { ClusterCertificates } from '../../../cluster/topology/identity.ts';

export interface WarmUpWebhook {
  /** How API servers reach it. */
  readonly clientConfig: object;
  close(): void;
}

interface Review {
  readonly request: { readonly uid: string; readonly desiredAPIVersion?: string; readonly objects?: readonly object[] };
}

/** Listens at a free port of the loopback address, with the certificate of the API servers. */
export async function startWebhook({
  server: cert,
  serverKey,
  authority,
}: ClusterCertificates): Promise<WarmUpWebhook> {
  const server = createServer({ cert, key: serverKey }, (request, response) => {
    json(request)
      .then((review) => response.setHeader('content-type', 'application/json').end(responseTo(review as Review)))
      .catch(() => response.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  return { clientConfig: { url, caBundle: btoa(authority) }, close: () => server.close().closeAllConnections() };
}

function responseTo({ request: { uid, desiredAPIVersion: apiVersion, objects }, ...type }: Review): string {
  const convertedObjects = objects?.map((object) => ({ ...object, apiVersion }));
  const outcome = objects === undefined ? { allowed: true } : { convertedObjects, result: { status: 'Success' } };
  return JSON.stringify({ ...type, response: { uid, ...outcome } });
}
