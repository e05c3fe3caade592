/**
 * The Listener port is the HTTPS server of a gateway, the actor that receives the HTTPS requests for one API server.
 * Like every port, it is an interface to I/O that takes commands from its actor and sends events to it. An exchange is
 * one request and its reply. Request bodies arrive as a whole, up to the listener's limit. Replies are sent as a whole
 * (`respond`) or in pieces (`begin`, `write`, `end`).
 *
 * A request to upgrade the connection arrives as `upgrade`. It can be answered like other requests, or with `switch`.
 * After `switch`, `write` sends bytes or WebSocket messages, and `received` delivers them. Flow control works in both
 * directions.
 *
 * A request for the port of a pod arrives as `forward`, without its body. It can be answered like other requests, or
 * with `switch`. After `switch`, the listener acts as an HTTP client of the port. It communicates with the port through
 * `received` and `write`, and forwards the reply to the client.
 */
import type { ProxyRequest } from './extensions-port.ts';

export interface HttpRequest {
  readonly method: string;
  /** The path and the query, unchanged. */
  readonly target: string;
  /** Headers with lower-case names. Repeated headers are joined with commas. */
  readonly headers: Readonly<Record<string, string>>;
  /** The values of headers that can be repeated, such as those of impersonation. Absent if there are none. */
  readonly lists?: Readonly<Record<string, readonly string[]>>;
  readonly body: Uint8Array;
  /** The user of a client certificate from the cluster's authority, or null without one. */
  readonly certificate: { readonly user: string; readonly groups: readonly string[] } | null;
  /** The client certificate has expired, or comes from another authority. */
  readonly isCertificateFalse?: boolean;
}

export type HttpHeaders = Readonly<Record<string, string | readonly string[]>>;

export type ListenerCommand =
  | {
      readonly type: 'listen';
      readonly host: string;
      readonly port: number;
      readonly certificate: string;
      readonly key: string;
      readonly authority: string;
      readonly bodyBytesMax: number;
    }
  | {
      readonly type: 'respond';
      readonly exchange: number;
      readonly status: number;
      readonly headers: HttpHeaders;
      readonly body: Uint8Array;
    }
  | { readonly type: 'begin'; readonly exchange: number; readonly status: number; readonly headers: HttpHeaders }
  /**
   * Upgrades the connection. For a WebSocket, `subprotocol` is the chosen one or empty, and `isText` selects text
   * messages instead of binary ones. For bytes, `headers` are those of the reply 101.
   */
  | {
      readonly type: 'switch';
      readonly exchange: number;
      readonly to: 'websocket';
      readonly subprotocol: string;
      readonly isText: boolean;
    }
  | { readonly type: 'switch'; readonly exchange: number; readonly to: 'bytes'; readonly headers: HttpHeaders }
  /**
   * Forwards the request. `target` and `headers` are for the port. `prefix` is the path under which the client sees the
   * content of the port.
   */
  | {
      readonly type: 'switch';
      readonly exchange: number;
      readonly to: 'port';
      readonly isSecure: boolean;
      readonly target: string;
      readonly prefix: string;
      readonly headers: Readonly<Record<string, string>>;
    }
  /**
   * Asks a server for the upgrade, and joins both connections if it accepts. Otherwise the client gets the reply of
   * the server.
   */
  | { readonly type: 'switch'; readonly exchange: number; readonly to: 'server'; readonly order: ProxyRequest }
  /**
   * Allows this number of additional messages of an upgraded connection, or pieces of up to 64 KiB. Without this,
   * nothing is delivered.
   */
  | { readonly type: 'receive'; readonly exchange: number; readonly messages: number }
  /** Completes with `written` when the bytes have been sent, so that a slow client slows down its sender. */
  | { readonly type: 'write'; readonly exchange: number; readonly bytes: Uint8Array }
  /** With a `failure`, the connection is broken off, so that the client does not regard the reply as complete. */
  | { readonly type: 'end'; readonly exchange: number; readonly failure?: string }
  /** Ends an exchange at once, and drops what its client has not read. */
  | { readonly type: 'abort'; readonly exchange: number }
  /** Asks the client of an exchange to use a new connection for further requests. Has no effect with HTTP/1.1. */
  | { readonly type: 'goaway'; readonly exchange: number }
  /**
   * After `listening`: listens at a second address in place of the actor `lender`, and `borrowed` follows. Connections
   * there are silent while the lender is paused, or cut off from one of the actors in `backend`.
   */
  | {
      readonly type: 'borrow';
      readonly host: string;
      readonly port: number;
      readonly lender: string;
      readonly backend: readonly string[];
    }
  /**
   * Stops listening at that address, and `givenBack` follows. Its clients are made to reconnect: their watches end, and
   * other requests are still answered.
   */
  | { readonly type: 'giveBack' }
  /** Closes that address and its connections at once. */
  | { readonly type: 'dropBorrowed' }
  /** Closes the server and all its connections at once. `listen` can follow. */
  | { readonly type: 'unlisten' }
  /**
   * Stops accepting requests. `drained` follows when the current ones have ended. It does not wait for upgraded
   * connections.
   */
  | { readonly type: 'drain' };

export type ListenerEvent =
  | { readonly type: 'listening'; readonly host: string; readonly port: number }
  | { readonly type: 'failed'; readonly message: string }
  | { readonly type: 'borrowed'; readonly isListening: boolean }
  | { readonly type: 'givenBack' }
  /** `connection` is the same for all requests of a connection. */
  | { readonly type: 'request'; readonly exchange: number; readonly connection: number; readonly request: HttpRequest }
  /** A request for an upgrade. Its body is empty. */
  | { readonly type: 'upgrade'; readonly exchange: number; readonly connection: number; readonly request: HttpRequest }
  /** A request for the port of a pod. `body` is empty even if the client sends one. */
  | { readonly type: 'forward'; readonly exchange: number; readonly request: HttpRequest }
  /**
   * The port of a `forward` or the server of an `upgrade` could not be reached, or did not respond in HTTP. The
   * exchange waits for a reply.
   */
  | { readonly type: 'unreached'; readonly exchange: number; readonly message: string }
  | { readonly type: 'received'; readonly exchange: number; readonly bytes: Uint8Array }
  /** The body exceeded the limit. The exchange waits for its reply. */
  | { readonly type: 'tooLarge'; readonly exchange: number }
  | { readonly type: 'written'; readonly exchange: number }
  /** The client has taken a part of a large reply. */
  | { readonly type: 'progressed'; readonly exchange: number }
  | { readonly type: 'drained' }
  /** The exchange has ended: the reply is complete, or the client has disconnected. */
  | { readonly type: 'closed'; readonly exchange: number };
