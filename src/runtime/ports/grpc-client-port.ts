/**
 * The commands and events of the port through which an actor makes gRPC calls to an external server. Messages are
 * bytes. The arguments of the actor contain the credentials for all endpoints.
 */

/**
 * PEM strings. An empty `ca` selects the machine's certificate authorities, and an empty `cert` means that the client
 * has no certificate.
 */
export interface GrpcCredentials {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

export type GrpcClientCommand =
  /** Sends one message. `replied` or `failed` follows. */
  | {
      readonly type: 'call';
      /** The number of the call. It must differ from those of other open calls. */
      readonly call: number;
      /** A URL with the scheme http or https, and a port. */
      readonly endpoint: string;
      /** `/package.Service/Method`. */
      readonly method: string;
      readonly bytes: Uint8Array;
      readonly timeoutMs: number;
    }
  /** Opens a stream and sends its first message. Any number of `received` follow, then `failed`. */
  | {
      readonly type: 'open';
      readonly call: number;
      readonly endpoint: string;
      readonly method: string;
      readonly bytes: Uint8Array;
      readonly metadata: Readonly<Record<string, string>>;
    }
  /** Ends a call or stream. No more events follow for it. */
  | { readonly type: 'cancel'; readonly call: number };

export type GrpcClientEvent =
  | { readonly type: 'replied'; readonly call: number; readonly bytes: Uint8Array }
  | { readonly type: 'received'; readonly call: number; readonly bytes: Uint8Array }
  | {
      readonly type: 'failed';
      readonly call: number;
      /** The status code of gRPC. 0 if the server has ended the stream. */
      readonly code: number;
      readonly message: string;
      /** False if the message has certainly not reached the server. */
      readonly isSent: boolean;
    };
