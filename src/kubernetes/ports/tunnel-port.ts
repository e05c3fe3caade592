/**
 * The Tunnel port of the proxy actor lets the other machines of the cluster reach the pods of this one. It accepts
 * connections with mutual TLS and joins each with the address that the other side names.
 *
 * A port is an actor's interface to I/O: the actor sends it commands and receives events from it.
 */

import type { ClientCertificate } from './extensions-port.ts';

/** What a machine shows to the tunnels of others, as PEM. */
export interface TunnelCredentials extends ClientCertificate {
  readonly authority: string;
}

export type TunnelCommand = {
  readonly type: 'listen';
  readonly host: string;
  /** 0 selects a free port. */
  readonly port: number;
  /** Certificates and the key are in PEM format. */
  readonly certificate: string;
  readonly key: string;
  readonly authority: string;
  /** The organization that the certificate of the other side must name. */
  readonly group: string;
  /** The first numbers of the addresses of pods and nodes, such as `127.70.`. No others can be reached. */
  readonly networks: readonly string[];
};

export type TunnelEvent =
  | { readonly type: 'listening'; readonly host: string; readonly port: number }
  | { readonly type: 'failed'; readonly message: string };
