/** Turns the command of a container into what its thread needs to start a module as Node.js does. */
import { existsSync } from 'node:fs';
import { posix, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { NodeStartup } from '../../../kubernetes/ports/container-thread.ts';
import type { ProgramSpec } from '../../../kubernetes/ports/programs-port.ts';
import type { NodeOptions, Variables } from '../../../node/images/node-options.ts';
import { isWithin, withoutAlias } from '../../nodejs/project-paths.ts';
import { ContainerPath, type MountPoint, machinePathOf } from '../../system/container-path.ts';
import type { ImageStart } from './image-launch.ts';
import { checkedOptions, placeProject, readIfFile, startOfProject } from './image-project.ts';

export interface WorkerStart extends ImageStart {
  readonly env: Variables;
  readonly node?: NodeStartup;
}

interface Root {
  readonly root: string;
  readonly mounts: readonly MountPoint[];
  readonly workingDirectory: string;
}

/** Throws an error with a message for users. */
export function inProject(
  mapped: string,
  spec: ProgramSpec,
  mounts: readonly MountPoint[],
  hasContainerSignals: boolean,
): WorkerStart {
  const paths = mounts.map(({ containerPath }) => containerPath.text);
  const project = placeProject(mapped, spec, paths);
  const volumes = mounts
    .map(({ containerPath, source }) => ({ at: withoutAlias(resolve(containerPath.text), project), source }))
    .toSorted((left, right) => right.at.length - left.at.length);
  const onMachine = (path: string): string => {
    const isOfProject = (at: string): boolean => isWithin(path, project.folder) && isWithin(project.folder, at);
    const volume = volumes.find(({ at }) => isWithin(path, at) && !(isOfProject(at) && existsSync(path)));
    return volume === undefined ? path : volume.source + path.slice(volume.at.length);
  };
  const started = startOfProject(mapped, project, spec, (path) => readIfFile(onMachine(path)));
  const { isMapped, execArgv, args } = started;
  const url = isMapped ? mapped : pathToFileURL(onMachine(fileURLToPath(started.url))).href;
  const preloadFolder = withoutAlias(project.workingDirectory, project);
  const sigterm = hasContainerSignals ? started.sigterm : 'delivered';
  const own = withOptions(started, { sigterm, execArgv, preloadFolder, callsMain: isMapped, project });
  return { start: { type: 'module', url }, argv: args, startError: '', ...own };
}

/** Throws an error with a message for users. */
export function inPulledImage(started: ImageStart, env: Variables, place: Root): WorkerStart {
  if (started.start.type !== 'module') return { env, ...started };
  const { execArgv = [] } = started;
  const onMachine = (path: string): string =>
    machinePathOf(ContainerPath.of(posix.resolve('/', place.workingDirectory, path)), place.root, place.mounts);
  const options = checkedOptions(execArgv, env, (path) => readIfFile(onMachine(path)));
  const preloads = options.preloads.map(({ type, specifier }) => ({
    type,
    specifier: specifier.startsWith('/') && existsSync(onMachine(specifier)) ? onMachine(specifier) : specifier,
  }));
  const rest = { execArgv, preloadFolder: onMachine('.'), callsMain: true, project: null };
  return { ...started, ...withOptions({ ...options, preloads }, rest) };
}

function withOptions(
  { env: { NODE_OPTIONS: variable, ...env }, flags, preloads }: Omit<NodeOptions, 'type'>,
  rest: Omit<NodeStartup, 'flags' | 'preloads' | 'variable'>,
): Pick<WorkerStart, 'env' | 'node'> {
  return { env, node: { flags, preloads, variable, ...rest } };
}
