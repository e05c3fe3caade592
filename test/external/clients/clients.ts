/** Finds and runs the real clients. `PEERS` names the folder in which .ci/peers has installed them. */
import { execFile } from 'node:child_process';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { findProgram } from '../../support/installed.ts';

/** Returns the folder of a client, like `findProgram`. */
export function findClient(name: 'python' | 'java' | 'helm'): string | null {
  const folder = resolve(process.env['PEERS'] ?? '/PEERS', name);
  return findProgram(join(folder, 'bin', name), 'export PEERS=$(.ci/peers)') === null ? null : folder;
}

/** Runs a program in this folder, and resolves with the lines of its output. Rejects if it fails. */
export async function runClient(
  program: string,
  args: readonly string[],
  variables: Readonly<Record<string, string>>,
): Promise<readonly string[]> {
  // The variables of the user could lead to another cluster or to a proxy.
  const env = { PATH: process.env['PATH'], ...variables };
  const { stdout } = await promisify(execFile)(program, args, { cwd: import.meta.dirname, env, timeout: 100_000 });
  return stdout.trim().split('\n');
}
