/** Finds the programs of Redis or Valkey on this machine. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { delimiter, isAbsolute, join } from 'node:path';
import { ServerUnavailableError } from '../errors.ts';
import { libraryFor, requireLinux } from '../lockstep/build.ts';
import type { ServerOnMachine } from '../lockstep/cache.ts';

export interface Build {
  readonly program: string;
  readonly library: string;
  /** That of the server, such as `7.0.15`, or `9.1.0 (Valkey)` if the one goes by the name of the other. */
  readonly version: string;
}

type Role = 'server' | 'cli';

/** Older versions lack settings that keep them in lockstep. */
const majorMin = 7;
const builds = new Map<string, Build>();

/** Throws ServerUnavailableError if the machine cannot run the program. */
export function buildOf(where: ServerOnMachine, role: Role): Build {
  const key = JSON.stringify([where.server.name, where.machine, role]);
  const build = builds.get(key) ?? find(where, role);
  builds.set(key, build);
  return build;
}

/** Throws ServerUnavailableError if the machine has no usable server. */
export function installedVersion(where: ServerOnMachine): string {
  const { server } = where;
  const program = programOf(where, 'server');
  const { stdout } = spawnSync(program, ['--version'], { env: {}, encoding: 'utf8' });
  const [, title = server.title, number = 'of an unknown version'] = /(?:(\w+) s|S)erver v=(\S+)/.exec(stdout) ?? [];
  if (!(Number.parseInt(number, 10) >= majorMin)) throw unavailable(where, 'server', `${program} is ${number}`);
  return title === server.title ? number : `${number} (${title})`;
}

function find(where: ServerOnMachine, role: Role): Build {
  requireLinux(where.server);
  const program = programOf(where, role);
  const library = libraryFor(where, program, ['files.c']);
  return { program, library, version: role === 'cli' ? '' : installedVersion(where) };
}

function programOf(where: ServerOnMachine, role: Role): string {
  const folders = (where.machine['PATH'] ?? '').split(delimiter).filter(isAbsolute);
  const program = folders.map((folder) => join(folder, `${where.server.name}-${role}`)).find(existsSync);
  if (program === undefined) throw unavailable(where, role, 'there is none in PATH');
  return program;
}

function unavailable({ server }: ServerOnMachine, role: Role, reason: string): ServerUnavailableError {
  const install = `install ${server.title} ${majorMin} or later, as with "apt-get install ${server.name}-server" or from conda-forge, and have its programs in PATH`;
  return new ServerUnavailableError(server.image, `runs your own ${server.name}-${role}, but ${reason}`, install);
}
