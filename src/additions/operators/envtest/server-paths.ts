/**
 * Resolves the relative paths in the flags of our `kube-apiserver` for envtest, before it sends them to the process of
 * its cluster.
 */
import { resolve } from 'node:path';
import type { ServerRequest } from './core/server-request.ts';

/** Returns absolute paths, because the process of the cluster works in another folder. */
export function withPaths(request: ServerRequest, folder: string): ServerRequest {
  const { certFolder, acceptedKeyFiles, etcd } = request;
  const whole = <Part extends object>(part: Part, names: readonly (keyof Part)[]): Partial<Part> =>
    Object.fromEntries(
      names.flatMap((name) => (part[name] === undefined ? [] : [[name, resolve(folder, String(part[name]))]])),
    ) as Partial<Part>;
  return {
    ...request,
    ...whole(request, [
      'certFile',
      'keyFile',
      'clientCaFile',
      'tokenKeyFile',
      'tokenAuthFile',
      'auditPolicyFile',
      'auditLogFile',
    ]),
    certFolder: resolve(folder, certFolder),
    acceptedKeyFiles: acceptedKeyFiles.map((file) => resolve(folder, file)),
    etcd: { ...etcd, ...whole(etcd, ['caFile', 'certFile', 'keyFile']) },
  };
}
