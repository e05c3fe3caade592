/**
 * Starts detached Node.js processes that outlive their parent, such as the prewarmed processes of `threemaster prewarm`
 * and envtest. Their output goes to a log in their working directory.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, fstatSync, ftruncateSync, openSync } from 'node:fs';
import { join } from 'node:path';

const logBytesMax = 1_000_000;

/** Returns the log of all processes that work in a folder. */
export function logIn(folder: string): string {
  return join(folder, 'log');
}

/** Runs Node.js with `words` in `folder`. The caller does not wait for it. */
export function runInBackground(folder: string, words: readonly string[], env: NodeJS.ProcessEnv): ChildProcess {
  const log = openSync(logIn(folder), 'a', 0o600);
  if (fstatSync(log).size > logBytesMax) ftruncateSync(log);
  const child = spawn(process.execPath, words, { cwd: folder, env, detached: true, stdio: ['ignore', log, log] });
  closeSync(log);
  child.on('error', () => {});
  child.unref();
  return child;
}
