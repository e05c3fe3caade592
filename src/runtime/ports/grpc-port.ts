/**
 * The Grpc port: a gRPC server on TLS as commands and events. It passes messages as bytes, and admits only clients
 * whose certificate is one of the authority's and names one of the groups.
 *
 * A method either takes one message and gives one (`called`, then `end` or `fail`), or both sides send any number
 * (`opened`, `received`, `write`). Methods that were not named in `listen` are refused as unimplemented.
 *
 * A stream delivers `receiveWindow` messages, and further ones only as `receive` allows. A connection has a limited
 * number of calls at a time, and the others wait in the port.
 *
 * Clients of HTTP/1.1 use the same port (`requested`, then `respond`). Their certificate need not name a group.
 */

/** The messages of a stream that the port delivers in advance. */
export const receiveWindow = 16;

/** The identity that a client claims. */
export interface GrpcCredentials {
  /** The token in the metadata; null if there is none. */
  readonly token: string | null;
  /** The common name in the certificate of the client. */
  readonly commonName: string | null;
  /** The organizations in that certificate. */
  readonly groups: readonly string[];
}

export type GrpcCommand =
  | {
      readonly type: 'listen';
      readonly host: string;
      /** 0 selects a free port. */
      readonly port: number;
      /** Certificates and the key are in PEM format. */
      readonly certificate: string;
      readonly key: string;
      readonly authority: string;
      /** The certificate of a client must name one of these organizations. */
      readonly groups: readonly string[];
      /** The server refuses longer messages of clients. */
      readonly messageBytesMax: number;
      /** The paths of the methods: `/package.Service/Method`. */
      readonly calls: readonly string[];
      readonly streams: readonly string[];
      /** Those of `calls` that wait for other clients, and so do not count towards the limit of their connection. */
      readonly waits: readonly string[];
    }
  /** Sends a message of a stream. `written` follows when the client can take another one. */
  | { readonly type: 'write'; readonly call: number; readonly bytes: Uint8Array }
  /** Allows one more message of a stream. */
  | { readonly type: 'receive'; readonly call: number }
  /** Resets a call, and drops what its client has not read. */
  | { readonly type: 'abort'; readonly call: number }
  /** Ends a call successfully. `bytes` is the reply; absent for a stream. */
  | { readonly type: 'end'; readonly call: number; readonly bytes?: Uint8Array }
  /** Ends a call with a gRPC status. */
  | { readonly type: 'fail'; readonly call: number; readonly code: number; readonly message: string }
  | {
      readonly type: 'respond';
      readonly request: number;
      readonly status: number;
      readonly contentType: string;
      readonly text: string;
    }
  /** Closes the server and all its connections at once. `listen` can follow. */
  | { readonly type: 'unlisten' }
  /** Accepts no more calls. `drained` follows when all calls have ended. */
  | { readonly type: 'drain' };

export type GrpcEvent =
  | { readonly type: 'listening'; readonly host: string; readonly port: number }
  | { readonly type: 'failed'; readonly message: string }
  | {
      readonly type: 'called';
      readonly call: number;
      /** The same for all calls of a connection. */
      readonly connection: number;
      readonly method: string;
      readonly credentials: GrpcCredentials;
      /** The metadata `hasleader`: the client would rather fail than wait at a member without a leader. */
      readonly requiresLeader: boolean;
      readonly bytes: Uint8Array;
    }
  | {
      readonly type: 'opened';
      readonly call: number;
      readonly connection: number;
      readonly method: string;
      readonly credentials: GrpcCredentials;
      readonly requiresLeader: boolean;
    }
  /** `target` is the path and the query. */
  | { readonly type: 'requested'; readonly request: number; readonly method: string; readonly target: string }
  | { readonly type: 'received'; readonly call: number; readonly bytes: Uint8Array }
  | { readonly type: 'written'; readonly call: number }
  /** The client has taken a part of a large message. */
  | { readonly type: 'progressed'; readonly call: number }
  /** The client has sent its last message of a stream, but still reads. */
  | { readonly type: 'finished'; readonly call: number }
  /** The call has ended and its large messages are sent, or the client has disconnected. */
  | { readonly type: 'closed'; readonly call: number }
  | { readonly type: 'drained' };
