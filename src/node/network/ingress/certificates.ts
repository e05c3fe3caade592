/** The certificates that Ingresses name for their hosts, from Secrets of type kubernetes.io/tls. */

import { decodeBase64 } from '../../../base/base64.ts';
import { utf8Text } from '../../../base/bytes.ts';
import { namespaceOf } from '../../../kubernetes/api/object-meta.ts';
import type { Ingress } from '../../../kubernetes/kinds/ingress/types.ts';
import type { Secret } from '../../../kubernetes/kinds/secret/strategy.ts';
import type { HostCertificate } from '../../../kubernetes/ports/ingress-port.ts';

/**
 * Returns the certificates with their hosts. Without hosts, a certificate is for the hosts in the rules of its Ingress.
 * Missing and incomplete Secrets are left out.
 */
export function certificatesOf(
  ingresses: Iterable<Ingress>,
  secretOf: (key: string) => Secret | undefined,
): readonly HostCertificate[] {
  const found: HostCertificate[] = [];
  for (const ingress of ingresses) {
    const { tls = [], rules = [] } = ingress.spec ?? {};
    for (const { secretName, hosts = [] } of tls) {
      const data = secretOf(`${namespaceOf(ingress)}/${secretName ?? ''}`)?.data ?? {};
      const [certificate, key] = [data['tls.crt'], data['tls.key']].map((each) => textOf(each));
      if (certificate === undefined || key === undefined) continue;
      const meant = hosts.length > 0 ? hosts : rules.flatMap(({ host }) => host ?? []);
      found.push({ source: `${namespaceOf(ingress)}/${secretName ?? ''}`, hosts: meant, certificate, key });
    }
  }
  return found;
}

function textOf(data: string | undefined): string | undefined {
  return data === undefined || data === '' ? undefined : utf8Text(decodeBase64(data));
}
