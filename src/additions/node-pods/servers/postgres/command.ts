/**
 * Builds the command line of the real PostgreSQL server of a pod. Its fixed settings keep the server within what the
 * preloaded lockstep library (../lockstep) can intercept.
 */
import { join } from 'node:path';
import { type Command, inheritedFolder } from '../lockstep/channel.ts';
import type { Folder } from '../lockstep/folders.ts';
import type { Installation } from './installation.ts';

export interface Build extends Installation {
  /** The path of the compiled lockstep library. */
  readonly library: string;
}

export interface ServerOptions {
  readonly build: Build;
  readonly data: Folder;
  /** Settings such as `lock_timeout=1s`. */
  readonly settings: readonly string[];
}

/** A simulated sync takes its time even for a clean file, and a recovery would sync a thousand. */
const defaults = ['shared_buffers=16MB', 'recovery_init_sync_method=syncfs'];
/** These come last, so that a manifest cannot change them. */
const fixed = [
  // The server must keep to its folder.
  `data_directory=${inheritedFolder}`,
  `hba_file=${inheritedFolder}/pg_hba.conf`,
  `ident_file=${inheritedFolder}/pg_ident.conf`,
  'unix_socket_directories=',
  `external_pid_file=${inheritedFolder}/external.pid`,
  'dynamic_shared_memory_type=mmap',
  'logging_collector=off',
  'log_destination=stderr',
  'archive_mode=off',
  'max_wal_senders=0',
  'ssl=off',
  'log_hostname=off',
  // It must wait only where the library sees it. A parallel index build waits for its workers in a busy loop.
  'wal_sync_method=fdatasync',
  'max_parallel_maintenance_workers=0',
  'jit=off',
  'huge_pages=off',
];
const fixedSince = [
  { major: 18, setting: 'io_method=sync' },
  // No library can intercept the processor's time stamp counter.
  { major: 19, setting: 'timing_clock_source=system' },
];

/** Without a `host`, the server listens at all addresses. */
export function commandOf({ build, data, settings }: ServerOptions, port: number, host = '*'): Command {
  const newer = fixedSince.filter(({ major }) => build.major >= major).map(({ setting }) => setting);
  const all = [...defaults, ...settings, `listen_addresses=${host}`, `port=${port}`, ...fixed, ...newer];
  const program = join(build.folder, 'postgres');
  const argv = [program, '-D', inheritedFolder, ...all.flatMap((setting) => ['-c', setting])];
  const env = { LOCKSTEP_READABLE: build.ownFolders.join('\n') };
  return { program, library: build.library, argv, env, folder: data };
}
