/**
 * The records that a simulated file system (volume.ts) keeps of each system call until its effect is durable. A
 * simulated power failure uses them to undo the changes that have not reached the disk.
 */
import type { FileInode, FolderInode, Inode } from './inode.ts';

export interface Caller {
  /** The machine whose page cache gets the change. */
  readonly machine: string;
  /** To whom a loss is reported, such as the owner of a volume. */
  readonly owner: string;
  /** The time on the clock of the machine. */
  readonly wallMs: number;
}

/** A call that changes or syncs a file, as traces and triggers name it. */
export type FileOperation = {
  readonly type: 'create' | 'delete' | 'rename' | 'write' | 'truncate' | 'setattr' | 'sync';
  /** For a rename, `FROM to TO`. */
  readonly path: string;
};

export interface Recorded {
  /** Orders the changes of a volume. */
  readonly sequence: number;
  readonly operation: FileOperation;
  readonly caller: Caller;
  /** The inodes that the change has modified. */
  readonly inodes: readonly Inode[];
  /** The true time at which its call returned, or infinity until then. */
  returnedAtMs: number;
  /** Restores the times of its inodes. */
  readonly restoreTimes: () => void;
}

/** A write or a truncation. */
export interface DataChange extends Recorded {
  readonly type: 'data';
  readonly file: FileInode;
  /** Where a write begins, or the size after a truncation. */
  readonly at: number;
  /** Null for a truncation. */
  readonly bytes: Uint8Array | null;
  /** The bytes from `at` on that it has overwritten or cut off. */
  readonly former: Uint8Array;
  readonly sizeBefore: number;
  readonly sizeAfter: number;
  /** True if it has reached the disk ahead of earlier changes, because of O_SYNC. */
  isSynced: boolean;
}

/** A change of names or of attributes. It reaches the disk completely or not at all. */
export interface MetadataChange extends Recorded {
  readonly type: 'metadata';
  /**
   * The keys of the facts that this change builds on, such as `creation of 7` for a new file in the folder with inode
   * 7. It only survives a crash together with the earlier changes that list these keys in `provides`.
   */
  readonly needs: readonly string[];
  readonly provides: readonly string[];
  /** The file that a rename has put in the place of another one. */
  readonly replacement: Inode | undefined;
  readonly undo: () => void;
}

export type Change = DataChange | MetadataChange;

/** A name that gets an inode, or loses it. */
export type Entry = readonly [folder: FolderInode, name: string, inode: Inode | undefined];

const nouns = {
  create: 'creation of',
  delete: 'deletion of',
  rename: 'rename of',
  write: 'write to',
  truncate: 'truncation of',
  setattr: 'change of the attributes of',
  sync: 'sync of',
} as const;

/** Returns a phrase such as `the write to /data/log`. */
export function describeOperation({ type, path }: FileOperation): string {
  return `the ${nouns[type]} ${path}`;
}
