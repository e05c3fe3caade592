/** What is made once for each machine: the compiled library, the result of `initdb`, and the self-test of both. */
import { type SpawnSyncOptions, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { chmodSync, closeSync, existsSync, mkdirSync, openSync, readFileSync, renameSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import type { MachineVariables } from '../../../kubernetes/ports/container-thread.ts';
import { packageFolder } from '../../../platform/system/library-files.ts';
import { ServerError } from '../errors.ts';
import { unavailable } from './errors.ts';
import { type Folder, serverUser, setAuthMethod, TemporaryFolder } from './folders.ts';
import type { Installation } from './installation.ts';
import { checkDeterminism } from './self-test.ts';
import { type Build, inheritedData, inheritedLibrary, killedExitCode } from './server.ts';

/** Small WAL segments make a data directory half as large. */
const initdbOptions = ['--username=postgres', '--auth=trust', '--encoding=UTF8', '--wal-segsize=1', '--no-sync'];
/** The official image has en_US.utf8, which many machines lack. ICU sorts in nearly the same way on all of them. */
const locales = [['--locale=C.UTF-8', '--locale-provider=icu', '--icu-locale=en-US'], ['--locale=C.UTF-8'], []];

export class BuildCache {
  readonly #variables: MachineVariables;
  readonly #folder: string;

  constructor(variables: MachineVariables) {
    this.#variables = variables;
    const parent = variables.XDG_CACHE_HOME || join(variables.HOME || homedir(), '.cache');
    this.#folder = join(parent, 'threemaster', 'postgres');
  }

  /** Compiles the library. Throws ServerUnavailableError if that fails, or if the server does not load it. */
  build(installation: Installation): Build {
    const source = join(packageFolder(), 'dist', 'lockstep.c');
    const library = this.#entry('library', [readFileSync(source, 'utf8'), process.arch], (temporary) => {
      const path = join(temporary.path, 'lockstep.so');
      const env = { PATH: this.#variables.PATH, TMPDIR: temporary.path };
      const { error, status, stderr } = run('cc', ['-O2', '-shared', '-fPIC', '-o', path, source, '-ldl'], temporary, {
        env,
      });
      const remedy = 'install one with the headers of glibc, as with "apt-get install gcc libc6-dev"';
      if (error !== undefined) throw unavailable('needs a C compiler, but there is no cc', remedy);
      if (status !== 0) throw unavailable('needs a C compiler that works', `${remedy}\n${stderr}`);
      chmodSync(path, 0o755);
      return path;
    });
    const build = { library, ...installation };
    checkLoading(build);
    return build;
  }

  /** Returns a data directory as `initdb` leaves it with these arguments, which nobody may change. */
  template(build: Build, args: readonly string[]): string {
    const { mtimeMs } = statSync(join(build.folder, 'postgres'));
    const key = [build.library, build.folder, build.version, mtimeMs, initdbOptions, locales, args];
    return this.#entry('data', key, (temporary) => {
      const data = temporary.add();
      initdb(build, data, args);
      setAuthMethod(data, 'trust');
      checkDeterminism(build, data.path, temporary);
      return data.path;
    });
  }

  /** Several processes can make an entry at the same time. Only a complete one gets its name. */
  #entry(type: string, key: readonly unknown[], make: (temporary: TemporaryFolder) => string): string {
    const digest = createHash('sha256').update(JSON.stringify(key)).digest('hex');
    const path = join(this.#folder, `${type}-${digest.slice(0, 16)}`);
    if (existsSync(path)) return path;
    try {
      mkdirSync(this.#folder, { recursive: true, mode: 0o700 });
    } catch (error) {
      throw unavailable(`needs a cache (${String(error)})`, 'set XDG_CACHE_HOME to a writable folder');
    }
    const temporary = new TemporaryFolder(this.#folder);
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
}

/** A server without the library would never report. With it, this call finds no driver, and dies at once. */
function checkLoading({ folder, library }: Build): void {
  const env = { LD_PRELOAD: inheritedLibrary };
  const program = join(folder, 'postgres');
  const { error, status, stderr } = run(program, ['--version'], null, { env, library, ...serverUser() });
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
}

function initdb({ folder }: Build, data: Folder, args: readonly string[]): void {
  const hasLocale = args.some((each) => /^--(?:locale|lc-|no-locale|icu-)/.test(each));
  let problem = '';
  for (const locale of hasLocale ? [[]] : locales) {
    const all = [`--pgdata=${inheritedData}`, ...initdbOptions, ...locale, ...args];
    const { status, stderr } = run(join(folder, 'initdb'), all, data, { env: { TZ: 'UTC' }, ...serverUser() });
    if (status === 0) return;
    problem = stderr;
  }
  throw new ServerError(`initdb has failed: ${problem}`);
}

/** Runs a program with the descriptors that a server has. */
function run(
  program: string,
  args: readonly string[],
  folder: Folder | null,
  { library = '/dev/null', ...options }: SpawnSyncOptions & { readonly library?: string },
): { readonly error?: Error; readonly status: number | null; readonly stderr: string } {
  const files = ['/dev/null', folder?.path ?? '/dev/null', library].map((path) => openSync(path, 'r'));
  try {
    const stdio = ['ignore', 'ignore', 'pipe', ...files, folder?.guard ?? 'ignore'] as const;
    return spawnSync(program, args, { ...options, cwd: '/', stdio: [...stdio], encoding: 'utf8' });
  } finally {
    for (const fd of files) closeSync(fd);
  }
}
