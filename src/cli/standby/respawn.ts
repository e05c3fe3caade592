/**
 * Launches a new standby process for the next `threemaster start`, if the user has switched `prewarm` on. A standby
 * process waits in the background with warm code, and each start uses one up.
 */

import type { ChildProcess } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { runInBackground } from '../background.ts';
import { livingPidFilesIn, pidFilesIn, stopWaiting } from '../waiting/pid-files.ts';
import { waitingVariablesOf } from './core/fingerprint.ts';
import { isQuiet } from './core/rules.ts';
import { folderInUse } from './folder.ts';

/** The cluster must be quiet for this long. */
const quietMs = 1_000;

export function launchWaiting(folder: string): ChildProcess {
  const program = fileURLToPath(new URL('standby.js', import.meta.url));
  return runInBackground(folder, [program], waitingVariablesOf(process.env));
}

/**
 * Is called before this process starts a cluster. If a standby process is still waiting, it was of no use for this
 * start, and its warm-up may be using the CPU. So it is stopped, and replaced when this process ends, at the latest.
 */
export function beginRespawn(): void {
  withFolder((folder) => {
    for (const pidFile of pidFilesIn(folder)) stopWaiting(folder, pidFile);
  });
  process.on('exit', launchUnlessWaiting);
}

/** Is called when the cluster is ready. Warming up takes processors, so it waits until the cluster has little work. */
export function respawnWhenQuiet(): void {
  withFolder(() => {
    const before = process.cpuUsage();
    const beganMs = performance.now();
    const checkLoad = (): void => {
      const { user, system } = process.cpuUsage(before);
      if (isQuiet((user + system) / 1_000, performance.now() - beganMs)) launchUnlessWaiting();
      else respawnWhenQuiet();
    };
    setTimeout(checkLoad, quietMs).unref();
  });
}

function launchUnlessWaiting(): void {
  withFolder((folder) => {
    if (livingPidFilesIn(folder).length === 0) launchWaiting(folder);
  });
}

function withFolder(use: (folder: string) => void): void {
  try {
    const folder = folderInUse();
    if (folder !== null) use(folder);
  } catch {
    // The next start works without a waiting process, and this cluster must not fail for it.
  }
}
