/** A conversion webhook on loopback. The field `spec.color` of v1 has the name `spec.paint` in v2. */
import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { makeCertificates } from '../../../../src/platform/data-directory/certificates.ts';
import { edited, type Tree } from '../request.ts';

/** Returns an object or a schema's properties with the field name of a version. */
export function renamed(fields: Tree, version: string): Tree {
  const [from, to] = version.endsWith('v2') ? ['color', 'paint'] : ['paint', 'color'];
  return fields?.[from] === undefined
    ? fields
    : edited(fields, [{ path: [to], value: fields[from] }, { path: [from] }]);
}

/** Starts the webhook, which ends with the process. Resolves with `spec.conversion` for a definition. */
export async function startConversionWebhook(): Promise<Tree> {
  const { authority, server: cert, serverKey: key } = await makeCertificates();
  const server = createServer({ cert, key }, async (incoming, outgoing) => {
    const { apiVersion, kind, request }: Tree = await json(incoming);
    const { uid, objects, desiredAPIVersion: desired } = request;
    const convertedObjects = objects.map((object: Tree) => ({
      metadata: {},
      ...object,
      apiVersion: desired,
      spec: renamed(object.spec, desired),
    }));
    const response = { uid, result: { status: 'Success' }, convertedObjects };
    outgoing.setHeader('Content-Type', 'application/json').end(JSON.stringify({ apiVersion, kind, response }));
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const clientConfig = { url, caBundle: Buffer.from(authority).toString('base64') };
  return { strategy: 'Webhook', webhook: { conversionReviewVersions: ['v1'], clientConfig } };
}
