/**
 * The arguments and the result of `cluster.webhooks.install` and `cluster.extensions.install`, which register a server
 * that runs in the user's own process.
 */

import type { KubernetesObject } from '../../kubernetes/api/kubernetes-object.ts';
import type { Manifest } from './manifest.ts';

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
