/**
 * Tells whether the current call comes from one of the user's `sharedPackages`, which are loaded once instead of once
 * per simulation. Such a package outlives a simulated thread, so its timers must outlive it too.
 */
import { isAbsolute } from 'node:path';
import { currentSimulation } from '../../nodejs/scopes/scope.ts';
import { captureStack, framesOf } from '../../system/stack-frames.ts';
import { isLoadedFile } from './module-files.ts';
import { isAlwaysShared } from './resolve.ts';

const framesMax = 12;

/** Reading the stack is slow, so only a thread that imports such a package does it. */
export function noteSharedImport(): void {
  const process = currentSimulation()?.process;
  if (process !== undefined) process.isSharedCall = isSharedCall;
}

function isSharedCall(): boolean {
  const frames = framesOf(captureStack(framesMax, isSharedCall));
  const caller = frames.find(({ file }) => isAbsolute(file) && !isAlwaysShared(file));
  return caller !== undefined && !isLoadedFile(caller.file);
}
