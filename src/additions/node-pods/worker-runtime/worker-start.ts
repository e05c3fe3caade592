/**
 * Turns the command of a `worker` container into the data that its worker thread needs to start a module as the `node`
 * command would.
 */

import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, posix } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type {
  ChildRequest,
  ContainerProject,
  ModuleProgram,
  NodeStartup,
  ShellStartup,
} from '../../../kubernetes/ports/container-thread.ts';
import type { PodUser } from '../../../kubernetes/ports/image-facts.ts';
import type { ProgramSpec } from '../../../kubernetes/ports/programs-port.ts';
import { asShellPath, isWithin, withoutAlias } from '../../../platform/nodejs/project-paths.ts';
import {
  ContainerPath,
  type MountPoint,
  machinePathOf,
  withPathAsText,
} from '../../../platform/system/container-path.ts';
import type { NodeOptions, Variables } from '../../containers/images/node-options.ts';
import type { ImageStart } from '../../containers/programs/image-launch.ts';
import { imageFilesOf } from '../container/image-files.ts';
import type { OpenProject } from '../projects/dockerfile-project.ts';
import { checkedLaunch, checkedOptions, planContainer, startOfModule } from '../projects/image-project.ts';
import { machinePathsOf, readIfFile } from '../projects/project-view.ts';
import { ProjectLayer } from '../threads/project-layer.ts';

export interface WorkerStart extends ImageStart {
  readonly env: Variables;
  readonly node?: NodeStartup;
  /** Default: SIGTERM. */
  readonly stopSignal?: string;
  /** Default: that of the security context. */
  readonly user?: PodUser | undefined;
}

interface Root {
  readonly root: string;
  readonly mounts: readonly MountPoint[];
  readonly workingDirectory: string;
}

/** Throws an error with a message for users. */
export function inProject(
  opened: OpenProject,
  spec: ProgramSpec,
  mounts: readonly MountPoint[],
  signals: ShellStartup['signals'],
): WorkerStart {
  const { project } = opened;
  const onMachine = machinePathsOf(project.place, mounts.map(withPathAsText));
  const plan = planContainer(opened, spec, (path) => readIfFile(onMachine(path)));
  const launch = checkedLaunch(plan);
  const { env, stopSignal, user } = plan;
  if (launch.type === 'command')
    return {
      start: { type: 'shell', project, env, stopSignal, signals },
      argv: launch.argv,
      startError: '',
      env: {},
      stopSignal,
      user,
    };
  const own = { args: launch.args, env, workingDirectory: project.place.workingDirectory, isInit: signals === 'init' };
  return { stopSignal, user, ...moduleInProject(project, launch, own, mounts, false) };
}

/** Creates the folders and files that only the Dockerfile has, in the container's root or its project layer. */
export function addImageFiles({ place, mounts }: ContainerProject, root: string): void {
  const layer = new ProjectLayer(place, root);
  for (const { path, text, mode } of imageFilesOf(place)?.additions(mounts) ?? []) {
    const isOfProject = isWithin(path, place.folder);
    if (text === undefined && isOfProject && existsSync(layer.locate(path, 'reads'))) continue;
    const host = isOfProject ? layer.locate(path, 'writes') : ContainerPath.of(asShellPath(path)).below(root);
    mkdirSync(text === undefined ? host : dirname(host), { recursive: true });
    if (text !== undefined) writeFileSync(host, text, { mode: mode | 0o600 });
  }
}

/** Throws an error with a message for users. */
export function moduleInProject(
  project: ContainerProject,
  program: ModuleProgram,
  request: Pick<ChildRequest, 'args' | 'env' | 'workingDirectory' | 'isInit'>,
  mounts: readonly MountPoint[],
  isChild: boolean,
): WorkerStart {
  const onMachine = machinePathsOf(project.place, mounts.map(withPathAsText));
  const started = startOfModule(project, program, request, (path) => readIfFile(onMachine(path)));
  const { isMapped, execArgv, args, place } = started;
  const url = isMapped ? started.url : pathToFileURL(onMachine(fileURLToPath(started.url))).href;
  const preloadFolder = withoutAlias(place.workingDirectory, place);
  const own = { isInit: request.isInit, isChild, execArgv, preloadFolder, callsMain: isMapped, project: place };
  return { start: { type: 'module', url }, argv: args, startError: '', ...withOptions(started, own) };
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
  { env: { NODE_OPTIONS: variable, ...env }, flags, preloads, resolver }: Omit<NodeOptions, 'type'>,
  rest: Omit<NodeStartup, 'flags' | 'preloads' | 'resolver' | 'variable'>,
): Pick<WorkerStart, 'env' | 'node'> {
  return { env, node: { flags, preloads, resolver, variable, ...rest } };
}
