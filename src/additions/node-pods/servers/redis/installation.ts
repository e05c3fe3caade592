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

/** Older versions lack settings that keep them in lockstep. */
const majorMin = 7;
const builds = new Map<string, Build>();

/** Throws ServerUnavailableError if the machine cannot run the program. */
export function buildOf(where: ServerOnMachine, role: 'server' | 'cli'): Build {
  const key = JSON.stringify([where.server.name, where.machine, role]);
  const build = builds.get(key) ?? find(where, role);
  builds.set(key, build);
  return build;
}

function find(where: ServerOnMachine, role: 'server' | 'cli'): Build {
  const { server, machine } = where;
  requireLinux(server);
  const name = `${server.name}-${role}`;
  const install = `install ${server.title} ${majorMin} or later, as with "apt-get install ${server.name}-server" or from conda-forge, and have its programs in PATH`;
  const folders = (machine['PATH'] ?? '').split(delimiter).filter(isAbsolute);
  const program = folders.map((folder) => join(folder, name)).find(existsSync);
  if (program === undefined)
    throw new ServerUnavailableError(server.image, `runs your own ${name}, but there is none in PATH`, install);
  const library = libraryFor(where, program, ['files.c']);
  if (role === 'cli') return { program, library, version: '' };
  const { stdout } = spawnSync(program, ['--version'], { env: {}, encoding: 'utf8' });
  const [, title = server.title, number = 'of an unknown version'] = /(?:(\w+) s|S)erver v=(\S+)/.exec(stdout) ?? [];
  if (!(Number.parseInt(number, 10) >= majorMin))
    throw new ServerUnavailableError(server.image, `runs your own ${name}, but ${program} is ${number}`, install);
  return { program, library, version: title === server.title ? number : `${number} (${title})` };
}
