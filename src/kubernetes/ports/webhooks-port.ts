/**
 * An API server uses the Webhooks port to send JSON over HTTPS to the user's admission and conversion webhooks. Each
 * command completes within its time limit, with one event that has its id. Redirects are not followed.
 *
 * A port is an actor's interface to I/O: the actor sends it commands and receives events from it.
 */
import type { SocketAddress } from './routes.ts';

/** An address of a Service's server. */
export interface WebhookEndpoint extends SocketAddress {
  /** True for the address of a pod, which may not exist on the machine. */
  readonly isPod: boolean;
}

export interface WebhookCommand {
  readonly type: 'post';
  readonly id: number;
  /** The URL `https://HOST[:PORT]/PATH?QUERY`. The certificate of the server must be valid for HOST. */
  readonly url: string;
  /** Addresses to try in this order until one accepts the connection. Null if the URL has the address of the server. */
  readonly endpoints: readonly WebhookEndpoint[] | null;
  /** Certificates of trusted authorities, as PEM. If empty, the authorities of the machine are trusted. */
  readonly authorities: string;
  readonly body: Uint8Array;
  readonly timeoutMs: number;
  /** A longer reply fails. */
  readonly responseBytesMax: number;
}

export type WebhookEvent =
  | {
      readonly type: 'replied';
      readonly id: number;
      readonly status: number;
      /** Empty if the response has no content type. */
      readonly contentType: string;
      readonly bytes: Uint8Array;
    }
  /** `message` is the error in the words of Go's HTTP client, because users search for them. */
  | { readonly type: 'failed'; readonly id: number; readonly message: string };

export const deadlineMessage = 'context deadline exceeded';
