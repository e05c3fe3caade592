/** The files with which clients such as etcdctl reach a cluster's store: certificates and a key. */
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { etcdFolder } from '../../base/data-layout.ts';
import { adminGroup, etcdAdminName } from '../../base/etcd-service.ts';
import type { EtcdAccess } from '../../cluster/access.ts';
import type { ClusterIdentity } from '../../cluster/topology/identity.ts';

/**
 * Writes the files into the cluster's folder, and returns how to reach the store. The certificate is an
 * administrator's, because etcd's API knows no permissions: its clients read and write everything. `endpoints` is
 * called each time, because masters may join and leave.
 */
export async function openEtcdAccess(
  folder: string,
  { certificates }: ClusterIdentity,
  endpoints: () => readonly string[],
): Promise<EtcdAccess> {
  const { makeClientCertificate } = await import('./certificates.ts');
  const { certificate, key } = await makeClientCertificate(certificates, etcdAdminName, [adminGroup]);
  const path = join(folder, etcdFolder);
  await mkdir(path, { recursive: true, mode: 0o700 });
  const write = async (name: string, text: string): Promise<string> => {
    await writeFile(join(path, name), text, { mode: 0o600 });
    return join(path, name);
  };
  return {
    get endpoints() {
      return endpoints();
    },
    caFile: await write('ca.crt', certificates.authority),
    certFile: await write('client.crt', certificate),
    keyFile: await write('client.key', key),
  };
}
