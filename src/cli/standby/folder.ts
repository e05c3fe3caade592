/**
 * Locates the folder `.standby` in the home folder, where `threemaster prewarm` keeps its files. Only its owner can
 * enter it.
 *
 *   on            exists from `prewarm on` until `prewarm off`
 *   NAME.notice   describes the waiting process (pid-files.ts)
 *   NAME.socket   the socket of that process, as soon as it is warm
 *   log           what waiting processes print, which is nothing unless they fail
 */

import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { system } from '../../platform/system/system.ts';
import { homePath } from '../home-path.ts';
import { blockerOfStandby } from './core/rules.ts';

export function standbyFolder(): string {
  return join(homePath(), '.standby');
}

export function switchIn(folder: string): string {
  return join(folder, 'on');
}

/** Returns why this process cannot use waiting processes, or null. */
export function ownBlocker(): string | null {
  return blockerOfStandby({ hasProc: system.hasProc, options: process.execArgv, variables: process.env });
}

/** Returns the folder if this process is to use and start waiting processes, or null. */
export function folderInUse(): string | null {
  const folder = standbyFolder();
  if (!existsSync(switchIn(folder)) || ownBlocker() !== null) return null;
  // A command sends its environment variables to the socket, so no other user may be able to put one there.
  const { uid, mode } = statSync(folder);
  return uid === process.geteuid?.() && (mode & 0o077) === 0 ? folder : null;
}
