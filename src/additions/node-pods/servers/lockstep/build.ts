/**
 * Compiles the lockstep library (library/*.c) on the user's machine, and checks that a program loads it. A real server
 * such as PostgreSQL gets this library through LD_PRELOAD. It forwards the server's system calls to this process, so
 * that the server runs only when it is told to, on the pod's clock, network and files.
 */
import { type SpawnSyncOptions, spawnSync } from 'node:child_process';
import { chmodSync, closeSync, openSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ServerFacts } from '../../../../kubernetes/ports/server-catalog.ts';
import { packageFolder } from '../../../../platform/system/library-files.ts';
import { system } from '../../../../platform/system/system.ts';
import { ServerUnavailableError } from '../errors.ts';
import { cached, type ServerOnMachine } from './cache.ts';
import { killedExitCode } from './calls.ts';
import { inheritedLibrary } from './channel.ts';
import { type Folder, serverUser } from './folders.ts';

/** The sources that only some programs get. */
const optional = /files\.c$|-hooks\.c$/;

export function requireLinux({ image }: ServerFacts): void {
  if (system.canPreloadLibraries) return;
  throw new ServerUnavailableError(
    image,
    `needs Linux, but this is ${system.name}`,
    'run the test in WSL or in a Linux container, or map the image to a module with the option images',
  );
}

/** Returns the paths of the common sources, and of the optional ones in `own`. */
export function sourcesOf(own: readonly string[]): readonly string[] {
  const folder = join(packageFolder(), 'dist', 'lockstep');
  const common = readdirSync(folder).filter((name) => !optional.test(name));
  return [...common.sort(), ...own].map((name) => join(folder, name));
}

/** Returns the path of the library for a program. Throws ServerUnavailableError if there can be none. */
export function libraryFor(where: ServerOnMachine, program: string, own: readonly string[]): string {
  const unavailable = (reason: string, remedy: string): Error =>
    new ServerUnavailableError(where.server.image, reason, remedy);
  const sources = sourcesOf(own);
  const key = [process.arch, ...sources.map((path) => readFileSync(path, 'utf8'))];
  const library = cached(where, 'library', key, (temporary) => {
    const path = join(temporary.path, 'lockstep.so');
    const files = sources.filter((each) => each.endsWith('.c'));
    const args = ['-O2', '-shared', '-fPIC', '-o', path, ...files, '-ldl', '-lpthread'];
    const env = { PATH: where.machine['PATH'], TMPDIR: temporary.path };
    const { error, status, stderr } = runBriefly('cc', args, temporary, { env });
    const remedy = 'install one with the headers of glibc, as with "apt-get install gcc libc6-dev"';
    if (error !== undefined) throw unavailable('needs a C compiler, but there is no cc', remedy);
    if (status !== 0) throw unavailable('needs a C compiler that works', `${remedy}\n${stderr}`);
    chmodSync(path, 0o755);
    return path;
  });
  // Without the library, a program would use the real network. With it, this call finds no driver, and dies at once.
  const env = { LD_PRELOAD: inheritedLibrary };
  const { error, status, stderr } = runBriefly(program, ['--version'], null, { env, library, ...serverUser() });
  if (error !== undefined)
    throw unavailable(
      `cannot start ${program} (${error.message})`,
      'under root it runs as the user nobody, so install it where all users can read it',
    );
  if (status !== killedExitCode)
    throw unavailable(
      `cannot preload ${library} into ${program}`,
      `use a server that is linked dynamically with glibc, and a cache (XDG_CACHE_HOME) that allows programs\n${stderr}`,
    );
  return library;
}

/** Runs a program to its end, with the descriptors that a server has. */
export function runBriefly(
  program: string,
  args: readonly string[],
  folder: Folder | null,
  { library = '/dev/null', ...options }: SpawnSyncOptions & { readonly library?: string },
): { readonly error?: Error; readonly status: number | null; readonly stderr: string } {
  const files = ['/dev/null', library, folder?.path ?? '/dev/null'].map((path) => openSync(path, 'r'));
  try {
    const stdio = ['ignore', 'ignore', 'pipe', ...files, folder?.guard ?? 'ignore'] as const;
    return spawnSync(program, args, { ...options, cwd: '/', stdio: [...stdio], encoding: 'utf8' });
  } finally {
    for (const fd of files) closeSync(fd);
  }
}
