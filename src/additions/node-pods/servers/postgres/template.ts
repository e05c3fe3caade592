/**
 * Creates and caches the template of PostgreSQL data directories, which is the result of `initdb`. It is made once for
 * each machine, and must pass the determinism check of self-test.ts.
 */
import { rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ServerError } from '../errors.ts';
import { runBriefly } from '../lockstep/build.ts';
import { cached, type ServerOnMachine } from '../lockstep/cache.ts';
import { inheritedFolder } from '../lockstep/channel.ts';
import { type Folder, giveToServer, serverUser } from '../lockstep/folders.ts';
import type { Build } from './command.ts';
import { imageLocale, isImageLocale, lastValue } from './image-options.ts';
import { checkDeterminism } from './self-test.ts';

/** Small WAL segments make a data directory half as large. */
const initdbOptions = ['--username=postgres', '--auth=trust', '--encoding=UTF8', '--wal-segsize=1', '--no-sync'];
/** The official image has en_US.utf8, which many machines lack. ICU sorts in nearly the same way on all of them. */
const locales = [['--locale=C.UTF-8', '--locale-provider=icu', '--icu-locale=en-US'], ['--locale=C.UTF-8'], []];

/** Returns a data directory as `initdb` leaves it with these arguments, which nobody may change. */
export function templateOf(where: ServerOnMachine, build: Build, args: readonly string[]): string {
  const { mtimeMs } = statSync(join(build.folder, 'postgres'));
  const key = [build.library, build.folder, build.version, mtimeMs, initdbOptions, locales, args, imageLocale];
  return cached(where, 'data', key, (temporary) => {
    const data = temporary.add();
    initdb(build, data, args);
    setAuthMethod(data, 'trust');
    checkDeterminism(build, data.path, temporary);
    return data.path;
  });
}

/** Sets how the clients of a data directory log in. They all use TCP. */
export function setAuthMethod({ path }: Folder, method: string, localMethod = method): void {
  const file = join(path, 'pg_hba.conf');
  // It can be a link that the server has made, which must not be followed.
  rmSync(file, { force: true });
  writeFileSync(file, `host all all 127.0.0.1/32 ${localMethod}\nhost all all all ${method}\n`, {
    flag: 'wx',
    mode: 0o600,
  });
  giveToServer(file);
}

function initdb({ folder }: Build, data: Folder, given: readonly string[]): void {
  const general = given.includes('--no-locale') ? 'C' : (lastValue(given, '--locale') ?? imageLocale);
  const isEnglish = isImageLocale(lastValue(given, '--lc-collate') ?? general);
  const args = given
    .filter((word) => word !== '--locale-provider=libc')
    .map((word) => word.replace(/(?<=^--(?:locale|lc-\w+)=).*/, (name) => (isImageLocale(name) ? 'C.UTF-8' : name)));
  let problem = '';
  for (const locale of locales.slice(isEnglish ? 0 : 1)) {
    const all = [`--pgdata=${inheritedFolder}`, ...initdbOptions, ...locale, ...args];
    const { status, stderr } = runBriefly(join(folder, 'initdb'), all, data, { env: { TZ: 'UTC' }, ...serverUser() });
    if (status === 0) return;
    problem = stderr;
  }
  throw new ServerError(`initdb has failed: ${problem}`);
}
