/** The address and credentials of a cluster for clients outside this process, in the formats of these clients. */

import type { Kubeconfig, KubeconfigEntries } from '../kubernetes/http/kubeconfig.ts';
import type { Credential } from '../node/images/content.ts';

/** The address and credentials of a cluster for clients outside this process. */
export interface Access {
  /** The URL of the load balancer, which works as long as any master is serving. */
  readonly url: string;
  /** The URL for other machines; null if the cluster listens on loopback only. */
  readonly machineUrl: string | null;
  readonly token: string;
  /** The certificate of the cluster's certificate authority, as PEM. */
  readonly authority: string;
  readonly kubeconfigPath: string;
  readonly config: Kubeconfig;
  /**
   * The address of the cluster's image registry, as it is written in image names: `127.0.0.1:PORT`. Null if there is no
   * registry.
   */
  readonly registry: string | null;
  /** The endpoints and credentials of the etcd API, for clients such as etcdctl. Null if it is not served. */
  readonly etcd: EtcdAccess | null;
  /** Ports by actor path: `master-0/gateway`, `balancer`. */
  readonly ports: Readonly<Record<string, number>>;
  /**
   * Creates a kubeconfig (YAML) for `user` in `groups`. It contains a client certificate signed by the cluster's CA.
   */
  readonly kubeconfigFor: (user: string, groups: readonly string[]) => Promise<string>;
}

/**
 * The connection settings for etcd clients. The files are PEM, and share the lifetime of the cluster. In a
 * simulation their names are empty, because TLS is not simulated.
 */
export interface EtcdAccess {
  /** `https://HOST:PORT` of each master that is currently serving. */
  readonly endpoints: readonly string[];
  readonly caFile: string;
  readonly certFile: string;
  readonly keyFile: string;
}

/** Returns the name and password of the cluster's owner at the cluster's registry. */
export function registryOwner({ token }: Pick<Access, 'token'>): Credential {
  return { username: 'admin', password: token };
}

/** Returns the name for the cluster and the context in a kubeconfig file. */
export function contextName(clusterName: string): string {
  return `threemaster-${clusterName}`;
}

/** Returns the names of the entries for a cluster in a kubeconfig file. */
export function entryNames(clusterName: string): KubeconfigEntries {
  const name = contextName(clusterName);
  return { clusters: [{ name }], users: [{ name: `${name}-admin` }], contexts: [{ name }] };
}
