/**
 * Gets a certificate signed by the cluster's certificate authority, for the controllers that approve and sign
 * CertificateSigningRequests. Controllers are pure functions, so they return a `CertificateOrder`, and the controller
 * actor passes it to its `certificates` port here.
 */
import { map, mergeMap, type Observable, of } from 'rxjs';
import { decodeBase64 } from '../../src/base/base64.ts';
import { utf8Text } from '../../src/base/bytes.ts';
import { secretResource } from '../../src/control-plane/controllers/resources.ts';
import type { ApiServerClient } from '../../src/kubernetes/client/api-client.ts';
import {
  authoritySecret,
  type CertificateArgs,
  type CertificateEvent,
  type CertificateOrder,
  type IssuedCertificate,
} from '../../src/kubernetes/ports/certificate-port.ts';
import type { StreamContext } from '../../src/runtime/actor/actor.ts';

const secret = { verb: 'get', resource: secretResource, namespace: 'kube-system', name: authoritySecret.name } as const;

/**
 * Emits the outcome of one order. A machine that has joined the cluster has no copy of the CA's key, so it first reads
 * the encrypted key from a Secret.
 */
export function issue$(
  order: CertificateOrder,
  client: ApiServerClient,
  { args: { authority }, run$, askPort$ }: StreamContext<CertificateArgs>,
): Observable<IssuedCertificate> {
  const signed$ = (key: { readonly sealedKey?: string }): Observable<IssuedCertificate> =>
    askPort$<CertificateEvent>('certificates', (id) => ({ id, ...order, ...key }));
  if (authority.secret === undefined || authority.key !== '') return signed$({});
  return run$(() => client.call(secret)).pipe(
    map((response) =>
      response.type === 'done' ? (response.object as SecretObject).data?.[authoritySecret.field] : undefined,
    ),
    mergeMap((sealed) =>
      sealed === undefined
        ? of({ type: 'keyMissing' } as const)
        : signed$({ sealedKey: utf8Text(decodeBase64(sealed)) }),
    ),
  );
}

interface SecretObject {
  readonly data?: Readonly<Record<string, string>>;
}
