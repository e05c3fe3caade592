/** Finds the server programs of PostgreSQL on this machine. */
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { MachineVariables } from '../../../../kubernetes/ports/container-thread.ts';
import { unavailable } from './errors.ts';

export interface Installation {
  /** The folder of `postgres` and `initdb`. */
  readonly folder: string;
  /** Such as `15.18 (Debian 15.18-0+deb12u1)`. */
  readonly version: string;
  readonly major: number;
  /** The folders of the machine that a server may read: those of its programs, extensions and time zones. */
  readonly ownFolders: readonly string[];
}

/** Older versions have a statistics collector that listens at a port of the machine. */
const majorMin = 15;
/** Debian has a folder for each version, and its `pg_config` needs a package for developers. */
const debianFolder = '/usr/lib/postgresql';
const install = `install PostgreSQL ${majorMin} or later, as with "apt-get install postgresql", or set PG_CONFIG to its pg_config`;

/** Prefers the version `major`. Throws ServerUnavailableError if there is no usable one. */
export function findInstallation(variables: MachineVariables, major: number | null): Installation {
  const { PG_CONFIG: named = '' } = variables;
  const configured = outputOf(named || 'pg_config', ['--bindir'], variables);
  const others = named === '' && existsSync(debianFolder) ? readdirSync(debianFolder).sort().reverse() : [];
  const folders = new Set([configured, ...others.map((name) => join(debianFolder, name, 'bin'))]);
  const found = [...folders].flatMap((folder) => installationIn(folder, variables) ?? []);
  const usable = found.filter((each) => each.major >= majorMin);
  const chosen = usable.find((each) => each.major === major) ?? usable[0];
  if (chosen !== undefined) return chosen;
  const where = named === '' ? 'on this machine' : `where PG_CONFIG=${named} points`;
  const what = found[0] === undefined ? 'there is none' : `the newest is version ${found[0].version}`;
  throw unavailable(`runs your own PostgreSQL server, but ${what} ${where}`, install);
}

function installationIn(folder: string, variables: MachineVariables): Installation | null {
  if (folder === '' || !existsSync(join(folder, 'initdb'))) return null;
  const [, version] = /\(PostgreSQL\) (\d.*)/.exec(outputOf(join(folder, 'postgres'), ['--version'], variables)) ?? [];
  if (version === undefined) return null;
  return { folder, version, major: Number.parseInt(version, 10), ownFolders: ownFoldersOf(folder, variables) };
}

function ownFoldersOf(folder: string, variables: MachineVariables): readonly string[] {
  const config = outputOf(join(folder, 'pg_config'), [], variables);
  const folders = [...config.matchAll(/^(?:SHAREDIR|PKGLIBDIR) = (.+)|--with-system-tzdata=([^']+)/gm)];
  const existing = [folder, ...folders.map(([, own, timeZones = '']) => own ?? timeZones)].filter(existsSync);
  return [...new Set(existing.flatMap((each) => [resolve(each), realpathSync(each)]))];
}

function outputOf(program: string, args: readonly string[], { PATH }: MachineVariables): string {
  const { status, stdout } = spawnSync(program, args, { env: { PATH }, encoding: 'utf8' });
  return status === 0 ? stdout.trim() : '';
}
