/**
 * The commands and events of the Disk port, through which an actor uses files. Its disk is a folder of files for one
 * actor, which remains after the actor has ended. Commands complete in order, each with one event that has its id.
 * After a failed sync, the state of the file is unknown: do not repeat the sync, but stop. After a failed write, every
 * command fails until the port is opened again, so that nothing is written after a gap.
 *
 * A full disk is not a failure. A write without space waits until there is space, and so do all later commands.
 */

export type DiskCommand =
  /** Returns the names of all files in order. */
  | { readonly type: 'list'; readonly id: number }
  | { readonly type: 'read'; readonly id: number; readonly file: string }
  /** Creates a file with these bytes, or replaces its content. `sync` as for append. */
  | {
      readonly type: 'create';
      readonly id: number;
      readonly file: string;
      readonly bytes: Uint8Array;
      readonly sync: boolean;
    }
  /**
   * Appends to a file, and creates it if necessary. With `sync`, the command completes when the bytes and the file
   * itself are durable.
   */
  | {
      readonly type: 'append';
      readonly id: number;
      readonly file: string;
      readonly bytes: Uint8Array;
      readonly sync: boolean;
    }
  /**
   * Writes the bytes of a file from `from` on again in the same place, and syncs them, because an earlier sync may have
   * failed. Needs no space.
   */
  | { readonly type: 'renew'; readonly id: number; readonly file: string; readonly from: number }
  /** Truncates a file to this number of bytes, durably. */
  | { readonly type: 'truncate'; readonly id: number; readonly file: string; readonly bytes: number }
  /** Replaces a whole file atomically and durably. After a crash, the file has either the old or the new content. */
  | {
      readonly type: 'replace';
      readonly id: number;
      readonly file: string;
      readonly chunks: readonly Uint8Array[];
      /**
       * Marks a write on which no later command depends. It may complete after later commands. Without space, it fails
       * without an effect.
       */
      readonly isOptional: boolean;
      /**
       * For an optional file that is written in parts, each after the one before is done. The file changes with its
       * last part. One file at a time can be written in this way.
       */
      readonly part?: { readonly offset: number; readonly isLast: boolean };
    }
  /** Deletes a file. Ignores missing files. */
  | { readonly type: 'delete'; readonly id: number; readonly file: string };

export type DiskEvent =
  | { readonly type: 'listed'; readonly id: number; readonly files: readonly string[] }
  /** `bytes` is null if the file does not exist. */
  | { readonly type: 'read'; readonly id: number; readonly bytes: Uint8Array | null }
  | { readonly type: 'done'; readonly id: number }
  | { readonly type: 'failed'; readonly id: number; readonly message: string }
  /**
   * Reports the free space without a command, whenever it has changed by a notable part. It is 0 after a write without
   * space, and infinite if the file system does not report it. At first, there is enough space.
   */
  | { readonly type: 'space'; readonly freeBytes: number };
