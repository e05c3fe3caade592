/**
 * Says what a test needs of the operating system. The test is skipped on systems without it. Linux has everything, so
 * nothing is skipped there. For programs that must be installed, see installed.ts.
 */
import { system } from '../../src/platform/system/system.ts';

const capabilities = {
  /** /proc, /dev/full, namespaces, or the programs of util-linux. */
  linux: system.hasNamespaces,
  /** Addresses in 127.0.0.0/8 other than 127.0.0.1. */
  loopbackNetwork: system.hasLoopbackNetwork,
  signals: system.hasSignals,
  /** /bin/sh and the tools of POSIX. */
  shell: system.hasPosixShell,
  symbolicLinks: system.hasSymbolicLinks,
  fileModes: system.hasFileModes,
  posixFileNames: system.hasPosixFileNames,
  removalOfOpenFiles: system.canReplaceOpenFiles,
  /** The API of the TypeScript compiler. It needs /proc on Linux, and its pipes hang under Wine. */
  compilerApi: system.hasProc,
} as const;

export type Need = keyof typeof capabilities;

/** Returns whether this system has all of them, as in `test.runIf(has('signals'))`. */
export function has(...needs: readonly Need[]): boolean {
  return needs.every((need) => capabilities[need]);
}
