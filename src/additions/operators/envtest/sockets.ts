/**
 * Names the Unix sockets of the cluster processes for envtest, which are in a folder that only the user can read. The
 * programs make this folder their working directory, because the path of a socket can have only about 100 characters.
 */

import { chmodSync, mkdirSync } from 'node:fs';
import { fnv1a } from '../../../base/hash.ts';
import { CommandError } from '../../../cli/command-error.ts';
import { socketFolder } from '../../../cli/home-path.ts';
import { ownFingerprint } from '../../../cli/waiting/own-fingerprint.ts';
import type { EnvtestOptions } from './core/envtest-options.ts';

/** Makes the folder if it is missing, and works there from now on. Returns its path. */
export function enterSocketFolder(): string {
  const folder = socketFolder();
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    chmodSync(folder, 0o700);
    process.chdir(folder);
  } catch (error) {
    const remedy = 'set THREEMASTER_HOME to a folder that you can write';
    throw new CommandError(`${folder} cannot be used: ${(error as Error).message}; ${remedy}`);
  }
  return folder;
}

/**
 * Returns the key by which a spare process is matched with a test that wants these options. Another build of
 * Threemaster has another key, and so has another container.
 */
export function keyOf(envtestOptions: EnvtestOptions): string {
  return fnv1a(JSON.stringify([envtestOptions, ownFingerprint()])).toString(36);
}

/** Returns the socket of a process whose cluster belongs to a test. */
export function socketName(pid: number): string {
  return `taken-${pid}`;
}
