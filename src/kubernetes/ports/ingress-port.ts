/**
 * The Ingress port is an HTTP server whose requests wait until the proxy actor chooses a backend. Bodies, replies,
 * WebSockets and other upgraded connections are forwarded without being read.
 *
 * A port is an actor's interface to I/O: the actor sends it commands and receives events from it.
 */
import type { SocketAddress } from './routes.ts';

/** A certificate and its hosts. `*.example.com` covers one label. */
export interface HostCertificate {
  /** The Secret of the certificate, for messages. */
  readonly source: string;
  readonly hosts: readonly string[];
  /** The certificate with its chain, as PEM. */
  readonly certificate: string;
  readonly key: string;
}

export type IngressCommand =
  /** Listens on each port, even if others fail. Ports that are already open stay open. */
  | {
      readonly type: 'listen';
      readonly host: string;
      readonly port: number;
      readonly isSecure: boolean;
    }
  | { readonly type: 'close' }
  /** Replaces all certificates. The first one is for clients that name no host or an unknown host. */
  | { readonly type: 'certify'; readonly certificates: readonly HostCertificate[] }
  | ({ readonly type: 'forward'; readonly exchange: number } & SocketAddress)
  | { readonly type: 'answer'; readonly exchange: number; readonly status: number; readonly text: string };

export type IngressEvent =
  | { readonly type: 'listening'; readonly port: number; readonly isSecure: boolean }
  | { readonly type: 'failed'; readonly port: number; readonly isSecure: boolean; readonly message: string }
  /** A certificate or key is invalid. */
  | { readonly type: 'uncertified'; readonly source: string; readonly message: string }
  /** A request, which waits for `forward` or `answer`. */
  | {
      readonly type: 'requested';
      readonly exchange: number;
      /** The host in the client's request, perhaps with a port. Empty if there is none. */
      readonly host: string;
      /** The path without the query. */
      readonly path: string;
      /** The client's address. */
      readonly client: string;
    }
  /** The backend did not accept a connection. The request waits again. */
  | { readonly type: 'unreached'; readonly exchange: number; readonly message: string }
  /** The request was answered, or the client has disconnected. */
  | { readonly type: 'closed'; readonly exchange: number };
