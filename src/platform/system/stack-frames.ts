/** Reads stack traces, and finds the lines of the user in them. */
import { isAbsolute, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isLibraryFile, isThreemasterFile } from './library-files.ts';

export interface Frame {
  readonly file: string;
  readonly line: number;
}

/** Its `file` is an absolute path, or the name of a script such as `node:net`. */
export interface CallFrame extends Frame {
  /** The function, such as `Server.listen`. Empty if it has no name. */
  readonly name: string;
}

/** V8 formats it when it is first read, which takes far longer than the capture. */
export interface CapturedStack {
  readonly stack?: string;
}

const frameForm = /^ +at (?:async )?(?:([^(/\n]*) \()?(.+?)(?:\?.*)?:(\d+):\d+\)?$/gm;

/** Returns the frames below the running call of `above`. */
export function captureStack(framesMax: number, above: (...args: never[]) => unknown): CapturedStack {
  const { stackTraceLimit } = Error;
  const captured = {};
  Error.stackTraceLimit = framesMax;
  Error.captureStackTrace(captured, above);
  Error.stackTraceLimit = stackTraceLimit;
  return captured;
}

export function framesOf({ stack }: CapturedStack): readonly CallFrame[] {
  return [...String(stack).matchAll(frameForm)].map(([, name = '', script = '', line]) => {
    return { name, file: script.startsWith('file:') ? fileURLToPath(script) : script, line: Number(line) };
  });
}

export function isUserFrame({ file }: CallFrame): boolean {
  return isAbsolute(file) && !isLibraryFile(file);
}

/** Returns the frames in the user's files, with relative paths. */
export function userFrames(stack: string): readonly Frame[] {
  return framesOf({ stack })
    .filter(isUserFrame)
    .map(({ file, line }) => ({ file: relative('', file), line }));
}

/** Removes the frames of Node.js and of this package from a stack. */
export function withoutOwnFrames(stack: string): string {
  const isOwn = ({ file }: CallFrame): boolean => file.startsWith('node:') || isThreemasterFile(file);
  return stack
    .split('\n')
    .filter((line) => !framesOf({ stack: line }).some(isOwn))
    .join('\n');
}
