/**
 * Provides the cluster's certificate authority with its private key, to sign the certificates that a user's program
 * asks for.
 */

import type { ApiClient } from '../../../cluster/api/api-client.ts';
import type { ClusterCertificates, ClusterIdentity } from '../../../cluster/topology/identity.ts';
import { authoritySecret } from '../../../kubernetes/ports/certificate-port.ts';
import { certificateKeyOf } from '../../data-directory/identity.ts';
import { unseal } from '../../io/crypto/sealed-text.ts';

/** Resolves with the authority and its key. A machine that has joined reads the key from the API. */
export async function signingAuthority(identity: ClusterIdentity, api: ApiClient): Promise<ClusterCertificates> {
  const { certificates } = identity;
  if (certificates.authorityKey !== '') return certificates;
  const { name, field } = authoritySecret;
  const secret = await api.get<{ readonly data?: Readonly<Record<string, string>> }>(`secret/${name}`, {
    namespace: 'kube-system',
  });
  const sealed = Buffer.from(secret.data?.[field] ?? '', 'base64').toString();
  return { ...certificates, authorityKey: unseal(sealed, certificateKeyOf(identity)) };
}
