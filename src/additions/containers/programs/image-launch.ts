/**
 * Finds the program that a `worker` container with a pulled image starts, by reading the files of the image: a
 * JavaScript module, or a tool of the built-in shell. The decisions that need no files are in `../images/launch.ts`.
 */

import { closeSync, existsSync, mkdirSync, openSync, readSync, statSync } from 'node:fs';
import { posix } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { ContainerStartup } from '../../../kubernetes/ports/container-thread.ts';
import type { MountPoint } from '../../../platform/system/container-path.ts';
import { ContainerPath, machinePathOf, mountAt, withPathAsText } from '../../../platform/system/container-path.ts';
import { declaredVolumes } from '../images/declared-volumes.ts';
import { type Launch, launchOf, launchOfScript, noBinaries, planLaunch } from '../images/launch.ts';
import type { ImageConfig } from '../images/manifest.ts';
import type { PlacedMount } from './folders.ts';
import { throughLinks } from './root-files.ts';

export interface ImageStart {
  readonly start: ContainerStartup['start'];
  readonly argv: readonly string[];
  /** The options of Node.js for a module. */
  readonly execArgv?: readonly string[];
  /** The error message if the shell has no such tool. */
  readonly startError: string;
}

export interface ImageCommand {
  /** True for a command in a running container. The command of the image is then ignored. */
  readonly isExec: boolean;
  readonly command: readonly string[];
  readonly args: readonly string[];
  readonly workingDirectory: string;
  readonly path: string;
  /** Default: none. */
  readonly mounts?: readonly MountPoint[];
}

/** The configuration that `threemaster/node` would have if it were a pulled image. */
export const nodeImage: ImageConfig = {
  entrypoint: ['docker-entrypoint.sh'],
  command: ['node'],
  env: [],
  workingDirectory: '',
  diffIds: [],
};

const firstLineBytes = 256;

/**
 * Adds the volumes that an image declares to the mounts of a container, so that its program can write there although
 * its root is read-only. They are folders of the root.
 */
export function withImageVolumes(
  root: string,
  config: ImageConfig | null,
  mounts: readonly PlacedMount[],
): readonly PlacedMount[] {
  const paths = config === null ? [] : declaredVolumes(config, mounts.map(withPathAsText)).map(ContainerPath.of);
  const own = paths.filter((path) => mountAt(path, mounts) === undefined);
  const volumes = own.map((path): PlacedMount => {
    const containerPath = throughLinks(root, path);
    const source = containerPath.below(root);
    if (!existsSync(source)) mkdirSync(source, { recursive: true });
    return { containerPath, source, isReadOnly: false, isInMemory: false };
  });
  return [...mounts, ...volumes];
}

/** Finds the program to start. Throws an error with a message for users. */
export function startOfImage(root: string, config: ImageConfig, asked: ImageCommand): ImageStart {
  const planned = asked.isExec ? launchOf(asked.command) : planLaunch(config, asked);
  const launch = planned.type === 'command' ? scriptOf(root, planned.argv, asked) : planned;
  if (launch.type === 'refused') throw new Error(launch.message);
  if (launch.type === 'command') {
    return { start: { type: 'tool' }, argv: launch.argv, startError: noBinaries(launch.argv[0] ?? '') };
  }
  const path = posix.resolve('/', asked.workingDirectory, launch.path);
  const host = machinePathOf(ContainerPath.of(path), root, asked.mounts ?? []);
  if (statSync(host, { throwIfNoEntry: false })?.isFile() !== true) {
    throw new Error(`exec: "node": cannot find module '${path}' in the container`);
  }
  const { args: argv, execArgv } = launch;
  return { start: { type: 'module', url: pathToFileURL(host).href }, argv, execArgv, startError: '' };
}

/** Returns how to start a script: with the interpreter in its first line. */
function scriptOf(
  root: string,
  argv: readonly string[],
  { workingDirectory, path, mounts = [] }: ImageCommand,
): Launch {
  const [name = '', ...args] = argv;
  const folders = name.includes('/') ? [workingDirectory] : path.split(':');
  for (const folder of folders) {
    const candidate = posix.resolve('/', folder, name);
    const line = firstLineOf(machinePathOf(ContainerPath.of(candidate), root, mounts));
    if (line === null) continue;
    return launchOfScript(line, candidate, args) ?? { type: 'command', argv };
  }
  return { type: 'command', argv };
}

function firstLineOf(file: string): string | null {
  if (statSync(file, { throwIfNoEntry: false })?.isFile() !== true) return null;
  const bytes = Buffer.alloc(firstLineBytes);
  const open = openSync(file, 'r');
  try {
    const length = readSync(open, bytes, 0, firstLineBytes, 0);
    return bytes.toString('utf8', 0, length).split('\n')[0] ?? '';
  } finally {
    closeSync(open);
  }
}
