/** Finds the lines of the user in stack traces. */
import { isAbsolute, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isLibraryFile } from './library-files.ts';

export interface Frame {
  readonly file: string;
  readonly line: number;
}

const frameForm = /^ +at (?:async )?(?:[^(/]*\()?(.+?)(?:\?.*)?:(\d+):\d+\)?$/gm;
/** Packages can put many frames between the user's line and a call of Node.js. */
const framesMax = 50;

export function userFrames(stack: string): readonly Frame[] {
  return [...stack.matchAll(frameForm)].flatMap(([, place = '', line]) => {
    const path = place.startsWith('file:') ? fileURLToPath(place) : place;
    return isAbsolute(path) && !isLibraryFile(path) ? [{ file: relative('', path), line: Number(line) }] : [];
  });
}

/** Describes a running call that does real I/O in a simulation. Returns null if Node.js only loads a module. */
export function realIoWarning(call: string): string | null {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = framesMax;
  const { stack = '' } = new Error('call');
  Error.stackTraceLimit = stackTraceLimit;
  if (/node:internal\/modules\/esm\/load\b/.test(stack)) return null;
  const [frame] = userFrames(stack);
  const caller = frame === undefined ? 'a package' : `${frame.file}:${frame.line}`;
  return `${caller} calls ${call}, which is real I/O: the simulation does not wait for it, so a seed may not repeat its run. Use a synchronous call or a stand-in`;
}
