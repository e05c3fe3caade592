/**
 * Gives the worker thread of a container a working directory of its own, although Node.js has only one for the whole
 * process.
 */
import children from 'node:child_process';
import fs from 'node:fs';
import { resolve } from 'node:path';
import { inspect } from 'node:util';
import { type InternalChildProcess, requireInternals } from '../../../platform/nodejs/internals.ts';
import { replace } from '../../../platform/nodejs/patch.ts';
import { envFileLoader } from '../nodejs/pod-process.ts';
import type { PodPaths } from './pod-paths.ts';

interface WithDirectory {
  readonly cwd?: unknown;
}

/** The caller must then call `publishPatches`. */
export function enterWorkingDirectory(paths: PodPaths): void {
  replace(process, 'cwd', () => paths.workingDirectory);
  replace(process, 'chdir', (path) => {
    if (typeof path !== 'string') {
      const message = `The "directory" argument must be of type string. Received ${inspect(path)}`;
      throw Object.assign(new TypeError(message), { code: 'ERR_INVALID_ARG_TYPE' });
    }
    const folder = resolve(path);
    fs.opendirSync(folder).closeSync();
    paths.workingDirectory = folder;
  });
  replace(process, 'loadEnvFile', envFileLoader(fs));
  const onMachine = <Options extends WithDirectory>(options: Options): Options => {
    const asked = options.cwd || '.';
    const host = paths.find(asked)?.host;
    return { ...options, cwd: host === undefined ? options.cwd : paths.outsideOfLayer(host) };
  };
  const prototype = requireInternals('child processes') as InternalChildProcess;
  const { spawn } = prototype;
  replace(prototype, 'spawn', function (this: InternalChildProcess, options): number {
    return spawn.call(this, onMachine(options as typeof options & WithDirectory));
  });
  for (const name of ['spawnSync', 'execSync', 'execFileSync'] as const) {
    const run = children[name] as (...args: unknown[]) => never;
    replace(children, name, (file: unknown, ...rest: unknown[]) => {
      const options = rest.find((each) => typeof each === 'object' && each !== null && !Array.isArray(each));
      return run(file, ...rest.filter(Array.isArray), onMachine(options ?? {}));
    });
  }
}
