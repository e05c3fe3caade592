/** Builds what clients need to reach a cluster on real threads: its URL, its credentials and a kubeconfig file. */

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Access, contextName } from '../../cluster/access.ts';
import type { ApiClient } from '../../cluster/api/api-client.ts';
import type { CheckedOptions } from '../../cluster/options/options.ts';
import type { ClusterIdentity } from '../../cluster/topology/identity.ts';
import { balancerPath, listenHost, registryPath } from '../../cluster/topology/names.ts';
import { formatKubeconfig, kubeconfig } from '../../kubernetes/http/kubeconfig.ts';
import { signingAuthority } from './machines/signing-authority.ts';

/**
 * Writes the kubeconfig to `folder`. Returns the address and credentials of the cluster. The ports must be known.
 */
export async function openAccess(
  options: CheckedOptions,
  folder: string,
  identity: ClusterIdentity,
  api: ApiClient,
): Promise<Omit<Access, 'etcd'>> {
  const port = identity.ports[balancerPath] ?? 0;
  const { host, serving } = options.apiServer;
  // Clients that trust the server's own certificate do not need that of its authority.
  const authority = serving?.certificate ?? identity.certificates.authority;
  const url = `https://${reachable(host ?? listenHost)}:${port}`;
  const place = {
    name: contextName(options.name),
    server: url,
    authorityCertificate: authority,
    namespace: 'default',
  };
  const config = kubeconfig({ ...place, userName: 'admin', token: identity.adminToken });
  const kubeconfigPath = join(folder, 'kubeconfig');
  await writeFile(kubeconfigPath, formatKubeconfig(config), { mode: 0o600 });
  return {
    url,
    machineUrl: options.bind === null ? null : `https://${options.bind}:${port}`,
    token: identity.adminToken,
    authority,
    kubeconfigPath,
    config,
    registry: options.registry === null ? null : `${listenHost}:${identity.ports[registryPath]}`,
    ports: identity.ports,
    kubeconfigFor: async (user, groups) => {
      const { makeClientCertificate } = await import('../data-directory/certificates.ts');
      const { certificate, key } = await makeClientCertificate(await signingAuthority(identity, api), user, groups);
      return formatKubeconfig(kubeconfig({ ...place, userName: user, clientCertificate: certificate, clientKey: key }));
    },
  };
}

/** Returns the address for clients of this machine. A server at 0.0.0.0 listens at all addresses. */
function reachable(host: string): string {
  if (host === '0.0.0.0' || host === '::') return listenHost;
  return host.includes(':') ? `[${host}]` : host;
}
