/**
 * Finds the line of the user's code that made Node.js create an asynchronous resource, such as a real timer or socket.
 * Warnings about code that escapes a simulation name this line.
 */
import { isAbsolute, relative } from 'node:path';
import { isThreemasterFile } from '../../system/library-files.ts';
import { type CallFrame, type CapturedStack, framesOf, isUserFrame } from '../../system/stack-frames.ts';

export interface Origin {
  /** The line of the user, or else that of a package. */
  readonly caller: string;
  /** The function of Node.js, such as `readFile`. */
  readonly call: string;
}

/** Packages can put many frames between the user's line and a call of Node.js. */
export const framesMax = 50;

/** Loading modules and writing to the standard streams have no effect on a run. */
const plumbing = /^node:internal\/(modules\/|console\/|bootstrap\/switches\/|worker\/io$)/;
const testRunner = /[/\\]node_modules[/\\](@?vitest|vite|vite-node|tinypool)[/\\]/;

/**
 * `stacks` has the stack at the resource's creation, followed by those of the `nextTick` calls that led to it. Returns
 * null if Node.js, this library or the test runner created the resource for itself.
 */
export function originOf(stacks: readonly CapturedStack[]): Origin | null {
  const frames = stacks.flatMap(framesOf).filter((frame) => !isTransparent(frame));
  const index = frames.findIndex(({ file }) => isAbsolute(file));
  const first = frames[index];
  if (first === undefined || isThreemasterFile(first.file) || testRunner.test(first.file)) return null;
  if (frames.slice(0, index).some(isPlumbing)) return null;
  const { file, line } = frames.find(isUserFrame) ?? first;
  const call = frames[index - 1]?.name.replace(/ \[as .*|^.*?\.(?=[^.]*$)/g, '');
  return { caller: `${relative('', file)}:${line}`, call: call || 'native code' };
}

/** A patched function is a proxy, which passes calls on. */
function isTransparent({ file, name }: CallFrame): boolean {
  return file === 'node:internal/async_hooks' || (name === 'Object.apply' && isThreemasterFile(file));
}

function isPlumbing({ file, name }: CallFrame): boolean {
  return plumbing.test(file) && !name.includes('BroadcastChannel');
}
