/**
 * The BlobServer port gives the actor of the image registry an HTTP listener without TLS, and a folder of blobs. A port
 * is an actor's interface to I/O: the actor sends it commands and receives events from it. The actor gets only the head
 * of a request. Bodies of requests and replies are transferred between the socket and the folder, as the actor
 * commands. A command with an `id` or an `exchange` completes with one event that has the same number. Commands for
 * files are executed in order.
 *
 *   FOLDER/blobs/HEX          a blob, by the digest of its bytes
 *   FOLDER/documents/NAME     small files of the actor
 *   FOLDER/uploads/NAME       incomplete blobs; removed when the port opens
 */

export interface BlobRequest {
  readonly method: string;
  /** The path and the query, unchanged. */
  readonly target: string;
  /** Lower-case names. */
  readonly headers: Readonly<Record<string, string>>;
}

type Headers = Readonly<Record<string, string>>;

export type BlobServerCommand =
  | { readonly type: 'load' }
  /** Port 0 means any free port. */
  | { readonly type: 'listen'; readonly host: string; readonly port: number }
  /**
   * Responds to a request, and drops the rest of its body. The reply to a HEAD request has the length of a body that is
   * not sent.
   */
  | {
      readonly type: 'respond';
      readonly exchange: number;
      readonly status: number;
      readonly headers: Headers;
      readonly body: Uint8Array;
    }
  /** Responds with a part of a blob. */
  | {
      readonly type: 'sendBlob';
      readonly exchange: number;
      readonly status: number;
      readonly headers: Headers;
      readonly hex: string;
      readonly start: number;
      readonly length: number;
    }
  /** Completes with `body` or `tooLarge`. Does not complete if the client disconnects. */
  | { readonly type: 'takeBody'; readonly exchange: number; readonly bytesMax: number }
  /**
   * Appends the whole body to an upload, or nothing. Completes with `appended`, `tooLarge` or `bodyFailed`, even if the
   * client disconnects.
   */
  | { readonly type: 'appendBody'; readonly exchange: number; readonly upload: string; readonly bytesMax: number }
  /** Turns an upload into a blob if it has this digest, or removes it. Completes with `sealed`. */
  | { readonly type: 'seal'; readonly id: number; readonly upload: string; readonly digest: string }
  | { readonly type: 'removeUpload'; readonly upload: string }
  | { readonly type: 'putBlob'; readonly id: number; readonly hex: string; readonly bytes: Uint8Array }
  | { readonly type: 'removeBlob'; readonly hex: string }
  /** Replaces a document, durably. */
  | { readonly type: 'putDocument'; readonly id: number; readonly name: string; readonly bytes: Uint8Array };

export type BlobServerEvent =
  | {
      readonly type: 'loaded';
      readonly documents: readonly { readonly name: string; readonly bytes: Uint8Array }[];
      readonly blobs: readonly string[];
    }
  | { readonly type: 'loadFailed'; readonly message: string }
  | { readonly type: 'listening'; readonly host: string; readonly port: number }
  | { readonly type: 'listenFailed'; readonly message: string }
  | { readonly type: 'request'; readonly exchange: number; readonly request: BlobRequest }
  | { readonly type: 'body'; readonly exchange: number; readonly bytes: Uint8Array; readonly digest: string }
  /** `sizeBytes` is the size of the whole upload so far. */
  | { readonly type: 'appended'; readonly exchange: number; readonly sizeBytes: number }
  | { readonly type: 'tooLarge'; readonly exchange: number }
  /** The body could not be written to the folder. */
  | { readonly type: 'bodyFailed'; readonly exchange: number; readonly message: string }
  /** The exchange has ended: it was answered, or the client has disconnected. */
  | { readonly type: 'closed'; readonly exchange: number }
  | { readonly type: 'sealed'; readonly id: number; readonly isMatch: boolean; readonly sizeBytes: number }
  | { readonly type: 'done'; readonly id: number }
  | { readonly type: 'failed'; readonly id: number; readonly message: string };

/** The part of the actor's arguments that the port needs. */
export interface BlobServerArgs {
  readonly folder: string;
}
