/**
 * Lets the real `node:fs` check the arguments of a call, so that a container gets the errors of this Node.js. The real
 * function never sees a path or a descriptor that it could use.
 */
import fs from 'node:fs';
import { join } from 'node:path';
import { unscoped } from '../../../../platform/nodejs/scopes/scope.ts';
import type { Callback } from '../../../../platform/nodejs/scopes/timer-functions.ts';
import { validPath } from './fs-values.ts';

/** A path below a regular file, which no call can read, create or delete. */
export const nowhere = join(process.execPath, 'nowhere');
/** A valid descriptor that no process has. */
export const noDescriptor = 2 ** 31 - 1;

const real = { ...fs } as unknown as Readonly<Record<string, Callback>>;
const takesOnlyDescriptor = /^(f[a-z]+|close|readv?|writev?)$/;
const takesEither = /^(truncate|.+File)$/;

export function pathCountOf(name: string): number {
  return /^(rename|link|symlink|copyFile|cp)$/.test(name) ? 2 : 1;
}

/** Throws what the synchronous form of a call would throw for its arguments alone. */
export function checkArguments(name: string, args: readonly unknown[]): void {
  const harmless = withoutOperands(name, args);
  // Nothing is left to check in these. A worker thread would also warn of a descriptor that it has not opened.
  const hasOnlyOperand = name === 'close' || (args.length === 1 && /^(.?stat|.*sync|readFile|unlink)$/.test(name));
  if (hasOnlyOperand && harmless[0] !== args[0]) return;
  dryRun(`${name}Sync`, harmless);
  // `truncateSync` opens the file before it looks at the length.
  if (name === 'truncate') dryRun('ftruncateSync', [noDescriptor, args[1]]);
}

/** Throws what a call would throw whose last argument should be a callback, but is not. */
export function refuseCallback(name: string, args: readonly unknown[]): void {
  // The real `rm` does not check its callback, and would call it outside of the pod.
  if (name === 'rm') return refuseCallback('unlink', args.slice(0, 1));
  const harmless = withoutOperands(name, args);
  dryRun(
    name,
    harmless.map((each) => (typeof each === 'function' ? () => {} : each)),
  );
}

/** Throws what `watch` would throw for its option `ignore`. */
export function checkIgnored(ignore: unknown): void {
  // On Linux, only a recursive watch fails before it takes an inotify instance.
  if (ignore !== undefined) dryRun('watch', [nowhere, { ignore, recursive: true }]);
}

function withoutOperands(name: string, args: readonly unknown[]): unknown[] {
  const isOfDescriptor = takesOnlyDescriptor.test(name);
  return args.map((given, index) => {
    if (index >= pathCountOf(name)) return given;
    const isDescriptor = typeof given === 'number' && given >= 0 && given === (given | 0);
    if (isDescriptor && (isOfDescriptor || takesEither.test(name))) return noDescriptor;
    return isOfDescriptor || validPath(given) === null ? given : nowhere;
  });
}

function dryRun(name: string, args: readonly unknown[]): void {
  const { stackTraceLimit } = Error;
  // Most calls end with an error of the system, whose stack would take most of the time.
  Error.stackTraceLimit = 0;
  try {
    unscoped(() => real[name]?.(...args));
  } catch (error) {
    if (!/^(Type|Range)Error$/.test((error as Error).name)) return;
    Error.stackTraceLimit = stackTraceLimit;
    Error.captureStackTrace(error as Error, dryRun);
    throw error;
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}
