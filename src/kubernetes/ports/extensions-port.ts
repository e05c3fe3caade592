/**
 * An API server uses the Extensions port to send HTTPS requests to extension API servers. A port is an actor's
 * interface to I/O: the actor sends it commands and receives events from it.
 *
 * The response to a `streamed` request is the event `begun`, then as many pieces as the actor has allowed, then
 * `ended`. If there is no connection, it is `unreached`. The response to any other request is `replied` or `failed`.
 * The two types of requests are numbered separately. Redirects are not followed.
 */
import type { WebhookEndpoint } from './webhooks-port.ts';

/** A certificate with its key, as PEM. */
export interface ClientCertificate {
  readonly certificate: string;
  readonly key: string;
}

/** A request to an extension API server. */
export interface ProxyRequest {
  readonly method: string;
  /** The origin `https://HOST:PORT`. The certificate of the server must be valid for HOST. */
  readonly origin: string;
  /** The path and the query, sent unchanged. */
  readonly target: string;
  /** Addresses to try in this order until one accepts the connection. */
  readonly endpoints: readonly WebhookEndpoint[];
  /** Certificates of trusted authorities, as PEM. If empty, the authorities of the machine are trusted. */
  readonly authorities: string;
  /** Accepts any certificate of the server. */
  readonly isUnverified: boolean;
  /** The client certificate, or null. */
  readonly client: ClientCertificate | null;
  /** Headers, except for those of the connection and the body. */
  readonly headers: Readonly<Record<string, string | readonly string[]>>;
  readonly body: Uint8Array;
  /** The time limit for the whole response, or for the start of a streamed one. */
  readonly timeoutMs: number;
  /** A longer reply fails. Streamed responses have no limit. */
  readonly responseBytesMax: number;
}

export interface ExtensionRequest extends ProxyRequest {
  readonly type: 'request';
  readonly id: number;
  readonly isStreamed: boolean;
}

export type ExtensionCommand =
  | ExtensionRequest
  /** Allows this number of additional pieces of a streamed reply. */
  | { readonly type: 'allow'; readonly id: number; readonly pieces: number }
  /** Cancels the rest of a streamed reply. */
  | { readonly type: 'abandon'; readonly id: number };

/** `headers` have lower-case names, without the headers of the connection. */
export type ExtensionResponse = {
  readonly type: 'replied';
  readonly id: number;
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly bytes: Uint8Array;
};

export type ExtensionFailure = {
  readonly type: 'failed';
  readonly id: number;
  /** The error in the words of Go's HTTP client, because users search for them. */
  readonly message: string;
};

export type ExtensionStreamEvent =
  | (Omit<ExtensionResponse, 'type' | 'bytes'> & { readonly type: 'begun' })
  | { readonly type: 'piece'; readonly id: number; readonly bytes: Uint8Array }
  /** `isBroken`: the connection ended before the response did. */
  | { readonly type: 'ended'; readonly id: number; readonly isBroken?: boolean }
  | (Omit<ExtensionFailure, 'type'> & { readonly type: 'unreached' });

export type ExtensionEvent = ExtensionResponse | ExtensionFailure | ExtensionStreamEvent;

export function isStreamEvent(event: ExtensionEvent): event is ExtensionStreamEvent {
  return event.type !== 'replied' && event.type !== 'failed';
}
