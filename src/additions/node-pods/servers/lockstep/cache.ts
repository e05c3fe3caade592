/**
 * Caches on disk what a real server such as PostgreSQL needs only once on each machine: the compiled preload library,
 * or the result of `initdb`.
 */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, renameSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { ServerUnavailableError } from '../errors.ts';
import type { ToolCall } from '../server.ts';
import { TemporaryFolder } from './folders.ts';

/** A server, and the variables of the cluster's process. */
export type ServerOnMachine = Pick<ToolCall, 'server' | 'machine'>;

/** Returns the path of an entry. Several processes can make it at the same time: only a complete one gets its name. */
export function cached(
  { server, machine: { XDG_CACHE_HOME, HOME } }: ServerOnMachine,
  type: string,
  key: readonly unknown[],
  make: (temporary: TemporaryFolder) => string,
): string {
  const folder = join(XDG_CACHE_HOME || join(HOME || homedir(), '.cache'), 'threemaster', server.name);
  const digest = createHash('sha256').update(JSON.stringify(key)).digest('hex');
  const path = join(folder, `${type}-${digest.slice(0, 16)}`);
  if (existsSync(path)) return path;
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
  } catch (error) {
    const remedy = 'set XDG_CACHE_HOME to a writable folder';
    throw new ServerUnavailableError(server.image, `needs a cache (${String(error)})`, remedy);
  }
  const temporary = new TemporaryFolder(folder);
  try {
    const made = make(temporary);
    if (!existsSync(path)) renameSync(made, path);
  } catch (error) {
    if (!existsSync(path)) throw error;
  } finally {
    temporary.remove();
  }
  return path;
}
