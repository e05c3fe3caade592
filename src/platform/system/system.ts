/**
 * What depends on the operating system. Only this file asks which system it is. All others ask for a capability, so
 * that a reader sees why they differ.
 */

export interface System {
  /** The name that Node.js has for it, for messages and names of folders. */
  readonly name: NodeJS.Platform;
  /** /proc describes processes, threads and sockets. */
  readonly hasProc: boolean;
  /** The machine has all addresses of 127.0.0.0/8. Otherwise it only has 127.0.0.1. */
  readonly hasLoopbackNetwork: boolean;
  /** Namespaces and control groups, as Linux containers need them. */
  readonly hasNamespaces: boolean;
  /** LD_PRELOAD can replace the system calls of a program. */
  readonly canPreloadLibraries: boolean;
  /** A single thread can have its own priority. */
  readonly hasThreadPriorities: boolean;
  /** A process can handle signals from others, be paused, and lead a process group. */
  readonly hasSignals: boolean;
  /** /bin/sh and the tools of POSIX, such as `ps` and `rm`. */
  readonly hasPosixShell: boolean;
  /** Every user can make symbolic links. */
  readonly hasSymbolicLinks: boolean;
  /** Files have the permission bits of POSIX. */
  readonly hasFileModes: boolean;
  /** The name of a file can contain every character except for `/`. */
  readonly hasPosixFileNames: boolean;
  /** A file can be renamed or replaced while it is open. */
  readonly canReplaceOpenFiles: boolean;
  /** `fsync` works for a folder. */
  readonly canSyncFolders: boolean;
  /** The file with the addresses of host names. */
  readonly hostsFile: string;
  /** The flags with which `open` locks a file, or fails if it is locked. Null if there are none. */
  readonly lockFlags: number | null;
}

const lockFlags: Readonly<Partial<Record<NodeJS.Platform, number>>> = {
  // O_EXLOCK and O_NONBLOCK.
  darwin: 0x20 | 0x4,
  freebsd: 0x20 | 0x4,
  // UV_FS_O_EXLOCK.
  win32: 0x1000_0000,
};

function systemNamed(name: NodeJS.Platform): System {
  const isLinux = name === 'linux';
  const isPosix = name !== 'win32';
  return {
    name,
    hasProc: isLinux,
    hasLoopbackNetwork: isLinux,
    hasNamespaces: isLinux,
    canPreloadLibraries: isLinux,
    hasThreadPriorities: isLinux,
    hasSignals: isPosix,
    hasPosixShell: isPosix,
    hasSymbolicLinks: isPosix,
    hasFileModes: isPosix,
    hasPosixFileNames: isPosix,
    canReplaceOpenFiles: isPosix,
    canSyncFolders: isPosix,
    hostsFile: isPosix ? '/etc/hosts' : 'C:\\Windows\\System32\\drivers\\etc\\hosts',
    lockFlags: lockFlags[name] ?? null,
  };
}

/** The system on which this process runs. */
export const system: System = systemNamed(process.platform);
