/**
 * Prepares a server in the user's own process that API servers connect to: its manifests, a port, and a certificate
 * that the certificate authority of the cluster has signed.
 */
import { once } from 'node:events';
import { mkdir, readdir, stat, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { dirname, join } from 'node:path';
import { must } from '../../base/assert.ts';
import type { ApiClient } from '../../cluster/api/api-client.ts';
import type { RunningCluster } from '../../cluster/lifecycle/running-cluster.ts';
import { type Manifest, parseManifest, readManifest } from '../../cluster/options/manifest.ts';
import { ClusterOptionsError } from '../../cluster/options/options.ts';
import { listenHost } from '../../cluster/topology/names.ts';
import type { KubernetesObject } from '../../kubernetes/api/kubernetes-object.ts';
import type { AnyObject } from '../../kubernetes/api/object-meta.ts';
import { signingAuthority } from './machines/signing-authority.ts';

/** Manifests, folders with manifests, or objects. Objects of other kinds are ignored. */
export type InstallFiles = Manifest | KubernetesObject | readonly (Manifest | KubernetesObject)[];

export interface InstallOptions {
  /** The address at which your server will listen. Default: 127.0.0.1, which other machines cannot reach. */
  readonly host?: string;
  /** Default, and for 0: any free port. */
  readonly port?: number;
  /** The folder for the certificate. Default: a temporary folder that is deleted when the cluster stops. */
  readonly certificateDirectory?: string;
}

export interface InstalledServer {
  /** The folder with `tls.crt` and `tls.key` for your server. */
  readonly certificateDirectory: string;
  readonly host: string;
  readonly port: number;
}

/**
 * Chooses a port and writes a certificate for the host and `names` into `folder`, or into the folder that the options
 * name. Cannot be used in simulated clusters.
 */
export async function prepareServer(
  { parts, access, api }: RunningCluster,
  options: InstallOptions,
  folder: string,
  names: readonly string[] = [],
): Promise<InstalledServer> {
  const certificates = await signingAuthority(must(parts.identity, 'identity'), api);
  const { kubeconfigPath } = must(access, 'access');
  const { host = listenHost, certificateDirectory = join(dirname(kubeconfigPath), folder) } = options;
  const port = await freePort(host, options.port ?? 0);
  const { makeServingCertificate } = await import('../data-directory/certificates.ts');
  const { certificate, key } = await makeServingCertificate(certificates, host, ...names);
  await mkdir(certificateDirectory, { recursive: true, mode: 0o700 });
  await writeFile(join(certificateDirectory, 'tls.crt'), certificate);
  await writeFile(join(certificateDirectory, 'tls.key'), key, { mode: 0o600 });
  return { certificateDirectory, host, port };
}

/** Resolves when every API server knows the object `reference`, such as `apiservice/NAME`. */
export async function untilKnown(
  running: RunningCluster,
  apiOf: (master: string) => ApiClient,
  reference: string,
): Promise<void> {
  // A server that returns this object has received all earlier writes, too.
  await Promise.all(running.apiServers().map((path) => apiOf(path.split('/')[0] ?? '').get(reference)));
}

/** Resolves with the objects in `files` that have one of `kinds`. */
export async function objectsIn(files: InstallFiles, kinds: readonly string[]): Promise<AnyObject[]> {
  const all = Array.isArray(files) ? (files as readonly (Manifest | KubernetesObject)[]) : [files as Manifest];
  const found = await Promise.all(all.map((file) => objectsOf(file, kinds)));
  return found.flat();
}

async function objectsOf(file: Manifest | KubernetesObject, kinds: readonly string[]): Promise<AnyObject[]> {
  if (typeof file !== 'string' && !(file instanceof URL) && !(file instanceof Uint8Array)) {
    return parseManifest(JSON.stringify(file), kinds);
  }
  const names = await namesInFolder(file);
  if (names === null) return await readManifest(file, kinds);
  const found: AnyObject[] = [];
  for (const name of names) found.push(...(await readManifest(join(String(file), name), kinds)));
  return found;
}

/** Resolves with the names of the files in a folder, or with null if `file` is not a folder. */
async function namesInFolder(file: Manifest): Promise<string[] | null> {
  if (typeof file !== 'string' || file.includes('\n')) return null;
  const isFolder = await stat(file).then(
    (found) => found.isDirectory(),
    () => false,
  );
  return isFolder ? (await readdir(file)).filter((name) => /\.(ya?ml|json)$/.test(name)).sort() : null;
}

/** Resolves with `port`, or with a free port if it is 0. */
async function freePort(host: string, port: number): Promise<number> {
  if (port !== 0) return port;
  const server = createServer();
  try {
    server.listen({ host, port });
    await once(server, 'listening');
    const address = server.address();
    return typeof address === 'object' && address !== null ? address.port : 0;
  } catch (error) {
    throw new ClusterOptionsError(`no server can listen at ${host}: ${(error as Error).message}`);
  } finally {
    server.close();
  }
}
