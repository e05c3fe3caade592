/** Errors that the user can correct. They are printed in one line, without a stack. */

import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { system } from '../platform/system/system.ts';

/** By name, so that a command need not load the parts that throw them. */
const plainErrors: ReadonlySet<string> = new Set([
  'ArgumentError',
  'ClusterOptionsError',
  'CommandError',
  'FailureFileError',
  'FaultPlanError',
  'ForkError',
  'MembershipError',
  'RecoveryError',
  'StatusError',
  'TextFileError',
  'WaitTimeoutError',
]);
const forbidden: ReadonlySet<string> = new Set(['EACCES', 'EPERM', 'EROFS', 'ENOTDIR', 'EEXIST']);

/**
 * Returns the message to print for an error that the user can correct, or null for an error of the program. `homePath`
 * is the folder of all clusters.
 */
export function plainMessageOf(error: unknown, homePath: string): string | null {
  const { name, message, code = '', path = '', syscall } = error as NodeJS.ErrnoException;
  if (syscall !== undefined && forbidden.has(code)) {
    if (path.startsWith(homePath)) {
      return `${homePath} cannot be written (${code}): set THREEMASTER_HOME to another folder`;
    }
    if (path.startsWith(join(tmpdir(), 'threemaster-')))
      return `${tmpdir()} cannot be written (${code}): set ${system.hasPosixShell ? 'TMPDIR' : 'TEMP'} to another folder`;
    return message;
  }
  const [, listener, address] = /(\S+) cannot listen: .*?(?:EADDRINUSE|EACCES)\b.*?([\d.]+:\d+)/.exec(message) ?? [];
  if (listener !== undefined) {
    const option = listener.includes('registry') ? '--registry' : '--port';
    const reason = message.includes('EACCES') ? 'cannot be bound by this user' : 'is already in use';
    return `${address} ${reason}: choose another port with ${option}`;
  }
  // Any other failure of a system call is a problem of the machine too, and not a bug.
  return syscall !== undefined || plainErrors.has(name) ? message : null;
}
