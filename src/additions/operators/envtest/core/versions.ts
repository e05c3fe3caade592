/**
 * The versions that our stand-ins for `etcd` and `kube-apiserver` report, and the version syntax and folder layout of
 * setup-envtest.
 */

export const etcdVersion = '3.6.0';

/** Returns what a program prints for `--version`. `release` is a release of Kubernetes, such as `1.34`. */
export function versionText(program: 'etcd' | 'kube-apiserver', release: string): string {
  return program === 'etcd' ? `etcd Version: ${etcdVersion}` : `Kubernetes v${release}.0`;
}

export interface AskedVersion {
  /** Such as `1.34`. */
  readonly release: string;
  /** Such as `1.34.1`. It names the folder in which envtest looks for the programs. */
  readonly full: string;
}

/** Reads a version as setup-envtest takes it: `1.34`, `1.34.x` or `v1.34.1`. Returns null for other strings. */
export function readVersion(text: string): AskedVersion | null {
  const [, release, patch = '0'] = /^v?(1\.\d+)(?:\.(\d+)|\.[x*])?!?$/.exec(text) ?? [];
  return release === undefined ? null : { release, full: `${release}.${patch}` };
}

/** Returns the folder below `--bin-dir`, with the names that Go has for the system and the processor. */
export function assetsFolder({ full }: AskedVersion, platform: string, architecture: string): string {
  const processors: Readonly<Record<string, string>> = { x64: 'amd64', ppc64: 'ppc64le' };
  return `k8s/${full}-${platform}-${processors[architecture] ?? architecture}`;
}
