/**
 * Prepares a server that runs in the user's own process and that API servers call, such as an admission webhook. It
 * gets a free port and a serving certificate from the cluster's CA, and its manifests are read from the user's files.
 */
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { must } from '../../base/assert.ts';
import type { RunningCluster } from '../../cluster/lifecycle/running-cluster.ts';
import type { InstalledServer, InstallFiles, InstallOptions } from '../../cluster/options/install-options.ts';
import {
  isFile,
  type Manifest,
  parseManifest,
  readManifest,
  warnsOfDuplicates,
} from '../../cluster/options/manifest.ts';
import { manifestsIn } from '../../cluster/options/manifest-folders.ts';
import { ClusterOptionsError } from '../../cluster/options/options.ts';
import { listenHost } from '../../cluster/topology/names.ts';
import type { KubernetesObject } from '../../kubernetes/api/kubernetes-object.ts';
import type { AnyObject } from '../../kubernetes/api/object-meta.ts';
import { namesIn } from '../io/files/own-entries.ts';
import { signingAuthority } from './machines/signing-authority.ts';
import { nodeEnvironment, nodeSystem } from './node-system.ts';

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
  await refuseOtherCertificate(certificateDirectory);
  const port = await freePort(host, options.port ?? 0);
  const { makeServingCertificate } = await import('../data-directory/certificates.ts');
  const { certificate, key } = await makeServingCertificate(certificates, host, ...names);
  await mkdir(certificateDirectory, { recursive: true, mode: 0o700 });
  await writeFile(join(certificateDirectory, 'tls.crt'), certificate);
  await writeFile(join(certificateDirectory, 'tls.key'), key, { mode: 0o600 });
  return { certificateDirectory, host, port };
}

/** Throws ClusterOptionsError if the folder has a certificate or a key that no cluster has issued. */
async function refuseOtherCertificate(folder: string): Promise<void> {
  const taken = (await namesIn(folder)).filter((name) => /^tls\.(crt|key)$/i.test(name));
  if (taken.length === 0) return;
  const { isIssuedByCluster } = await import('../data-directory/certificates.ts');
  if (
    await readFile(join(folder, 'tls.crt'), 'utf8')
      .then(isIssuedByCluster)
      .catch(() => false)
  )
    return;
  throw new ClusterOptionsError(
    `certificateDirectory: ${folder} already has ${taken.join(' and ')}, which no cluster has written. Use another folder, or remove them`,
  );
}

/** Resolves with the objects in `files` that have one of `kinds`. */
export async function objectsIn(files: InstallFiles, kinds: readonly string[]): Promise<AnyObject[]> {
  const all = Array.isArray(files) ? (files as readonly (Manifest | KubernetesObject)[]) : [files as Manifest];
  const found = await Promise.all(all.map((file) => objectsOf(file, kinds)));
  return found.flat();
}

async function objectsOf(file: Manifest | KubernetesObject, kinds: readonly string[]): Promise<AnyObject[]> {
  if (typeof file !== 'string' && !(file instanceof URL) && !(file instanceof Uint8Array)) {
    return parseManifest(JSON.stringify(file), { kinds });
  }
  const isFolder = isFile(file) && nodeSystem.fileType(nodeSystem.pathOf(file)) === 'folder';
  const found: AnyObject[] = [];
  for (const each of isFolder ? manifestsIn(nodeSystem.pathOf(file), nodeSystem) : [file])
    found.push(...(await readManifest(each, nodeSystem, { kinds, ...warnsOfDuplicates(nodeEnvironment) })));
  return found;
}

/** Resolves with `port`, or with a free port if it is 0. */
async function freePort(host: string, port: number): Promise<number> {
  if (port !== 0) return port;
  return nodeSystem.listenablePort(host, port).catch(({ message }: Error) => {
    throw new ClusterOptionsError(`no server can listen at ${host}: ${message}`);
  });
}
