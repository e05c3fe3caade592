/**
 * What a Dockerfile states about the accounts, owners, modes and programs of its image. The runtime `worker` builds no
 * image, so it replays these changes for a path when it needs to know. They are plain data, because threads get them.
 */
import type { ProgramUser } from './programs-port.ts';

export interface FileOwner {
  readonly uid: number;
  readonly gid: number;
}

/** The lines of `/etc/passwd` and `/etc/group`. */
export interface Accounts {
  readonly users: readonly (FileOwner & { readonly name: string; readonly home: string })[];
  readonly groups: readonly { readonly name: string; readonly gid: number; readonly members: readonly string[] }[];
  /** False if the image can have further ones. */
  readonly isComplete: boolean;
}

/** The user of a process in a container. */
export interface PodUser extends ProgramUser {
  /** Absent without a Dockerfile. */
  readonly accounts?: Accounts;
  /** The paths whose owner or mode root has changed before it has become this user. */
  readonly prepared?: readonly string[];
}

/** Paths are absolute, and can have wildcards. A `mode` is an argument of `chmod`. */
export type FileEffect =
  /** Creates a folder and those around it, unless they exist. */
  | { readonly type: 'folder'; readonly path: string; readonly owner: FileOwner }
  | CopyEffect
  /** Creates a file or replaces its content, which is null if it is not known. */
  | { readonly type: 'write'; readonly path: string; readonly owner: FileOwner; readonly text: string | null }
  | { readonly type: 'append'; readonly path: string; readonly owner: FileOwner; readonly text: string | null }
  /** May put a file or a folder there, as `cp`, `mv` and `ln` do. */
  | { readonly type: 'place'; readonly path: string; readonly owner: FileOwner }
  /** Removes carriage returns, as `dos2unix` does. */
  | { readonly type: 'lineEnds'; readonly path: string }
  | { readonly type: 'owner'; readonly path: string; readonly isRecursive: boolean; readonly owner: Partial<FileOwner> }
  | { readonly type: 'mode'; readonly path: string; readonly isRecursive: boolean; readonly mode: string }
  | { readonly type: 'remove'; readonly path: string }
  /** May create any files below the path, and leaves the existing ones alone. `installs` is true for `npm ci`. */
  | { readonly type: 'build'; readonly path: string; readonly owner: FileOwner; readonly installs?: boolean }
  /** May create files below the path and change owners and modes. With `edits`, it may also change or remove files. */
  | { readonly type: 'unknown'; readonly path: string; readonly owner: FileOwner; readonly edits?: boolean };

export interface CopyEffect {
  readonly type: 'copy';
  /** The number of a stage, or null for the build context. */
  readonly from: number | null;
  readonly source: string;
  /** Ends with a slash if it must be a folder. */
  readonly path: string;
  /** Null keeps the owner in a stage, and is root otherwise. */
  readonly owner: FileOwner | null;
  readonly mode: string | null;
  readonly keepsParents: boolean;
}

/** `line` is that of the instruction, or 0 for the base image. */
export type FileChange = FileEffect & { readonly line: number };

export interface ImageFacts {
  /** The Dockerfile, as messages name it. */
  readonly file: string;
  /** The changes of each stage, after those of its bases. */
  readonly stages: readonly (readonly FileChange[])[];
  /** The number of the stage that is the image. */
  readonly target: number;
  /** Where the image has the build context. The container can see it elsewhere. */
  readonly root: string;
  readonly hasUnknownBase: boolean;
  readonly accounts: Accounts;
  /** Null if the base image is not known. */
  readonly programs: ImagePrograms | null;
}

/** Where an image has the programs that are no files of its project. */
export interface ImagePrograms {
  /** Their paths. A `*` stands for a folder that is not known. */
  readonly files: readonly string[];
  /** The folders of tools such as `cat`. */
  readonly toolFolders: readonly string[];
  /** The paths in these folders that the base image lacks. */
  readonly absent: readonly string[];
  /** The packages that are installed globally. `.` is the project. */
  readonly packages: readonly string[];
  /** The value of PATH in the image. */
  readonly path: string;
  /** False if a step may have installed others. */
  readonly isComplete: boolean;
}

const nonRootStart = 'container has runAsNonRoot and image';

/** Checks the USER of an image. Models kubernetes pkg/kubelet/kuberuntime verifyRunAsNonRoot. */
export function nonRootProblem(imageUser: string): string | null {
  const [name = ''] = imageUser.split(':');
  if (/^0*$/.test(name)) return `${nonRootStart} will run as root`;
  return /^\d+$/.test(name) ? null : `${nonRootStart} has non-numeric user (${name}), cannot verify user is non-root`;
}

export function isNonRootProblem(message: string): boolean {
  return message.startsWith(nonRootStart);
}
