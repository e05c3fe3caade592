/**
 * Opens the project of a mapped image, and decides which program a container starts in it. An image is mapped if the
 * option `images` names a module, a folder or a Dockerfile on this machine for it, and its project is the folder with
 * that code. The runtimes on threads and in simulation both use this file.
 */

import { realpathSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { parseEnv } from 'node:util';
import type {
  ChildRequest,
  ContainerProject,
  ModuleProgram,
  ProjectPlace,
} from '../../../kubernetes/ports/container-thread.ts';
import type { PodUser } from '../../../kubernetes/ports/image-facts.ts';
import { asShellPath } from '../../../platform/nodejs/project-paths.ts';
import { homeOf } from '../../containers/images/image-accounts.ts';
import { commandLineOf } from '../../containers/images/launch.ts';
import {
  type NodeOptions,
  nodeOptionsOf,
  type Refusal,
  refused,
  type Variables,
} from '../../containers/images/node-options.ts';
import { type ProjectLaunch, planCommand, planMappedLaunch } from '../../containers/images/project-launch.ts';
import { environmentOf, imagePath } from '../../containers/programs/environment.ts';
import { signalNamed } from '../../shell/interpreter/process.ts';
import { exportedByShell } from '../../shell/interpreter/sh.ts';
import { isBuildable, type OpenProject, openDockerfileProject } from './dockerfile-project.ts';
import { readProblemOf } from './image-permissions.ts';
import { userOf } from './image-user.ts';
import { lacksPackage } from './omitted-paths.ts';
import { type ContainerCommand, placeProject } from './project-place.ts';
import { projectPathOf, type ReadFile, viewOf, withDocuments } from './project-view.ts';

/** What the first process of a container or of an exec is. */
export interface ContainerPlan {
  readonly launch: ProjectLaunch | Refusal;
  readonly env: Variables;
  readonly stopSignal: string;
  readonly user: PodUser;
}

export interface ProjectStart extends Omit<NodeOptions, 'type'> {
  /** The URL of the main module, as the container sees it. */
  readonly url: string;
  /** True if that is the mapped file, whose default export can be a function for the container. */
  readonly isMapped: boolean;
  readonly args: readonly string[];
  readonly execArgv: readonly string[];
  /** With the working directory of this process. */
  readonly place: ProjectPlace;
}

const warned = new Set<string>();

/** `mounts` has the paths of the container's volumes. Throws an error with a message for users. */
export function openProject(url: string, spec: ContainerCommand, mounts: readonly string[]): OpenProject {
  if (isBuildable(url)) return openDockerfileProject(url, spec.workingDirectory, mounts);
  const place = placeProject(url, spec, mounts);
  return {
    config: null,
    doubts: [],
    stageNote: '',
    project: { place, main: url, mounts, unbuilt: [], lacks: [], dialect: 'dash' },
  };
}

/** Combines a container with its image. Without an image, `spec` is an exec. */
export function planContainer(opened: OpenProject, spec: ContainerCommand, read: ReadFile): ContainerPlan {
  const { project, config, stageNote } = opened;
  const user = userOf(opened, spec);
  const view = viewOf(project, project.place.workingDirectory, read);
  const env = environmentOf(spec, imagePath, homeOf(user), config?.env);
  const folders = env['PATH'] ?? '';
  const argv = config === null || spec.image === null ? spec.command : commandLineOf(config, spec);
  const launch =
    view.main === null || spec.image === null
      ? planCommand(argv, view, folders)
      : planMappedLaunch(spec, view.main, view, folders);
  const isAfterShell = launch.type !== 'refused' && launch.isAfterShell === true;
  const folder = asShellPath(project.place.workingDirectory);
  const passed = isAfterShell ? exportedByShell(env, project.dialect ?? 'dash', folder) : env;
  const needed = launch.type === 'module' ? launch.path : project.place.workingDirectory;
  const problem = launch.type === 'refused' ? launch.message : readProblemOf(project.place, user, needed);
  const noted = problem === null ? launch : refused(problem + stageNote);
  return { launch: noted, user, env: passed, stopSignal: signalNamed(config?.stopSignal ?? '') ?? 'SIGTERM' };
}

/** Throws an error with a message for users. */
export function checkedLaunch({ launch }: ContainerPlan): ProjectLaunch {
  if (launch.type === 'refused') throw new Error(`cannot run the command: ${launch.message}`);
  return launch;
}

/** Prepares a process of Node.js. Throws an error with a message for users. */
export function startOfModule(
  project: ContainerProject,
  { path, execArgv, warning }: ModuleProgram,
  { args, env, workingDirectory: directory }: Pick<ChildRequest, 'args' | 'env' | 'workingDirectory'>,
  given: ReadFile,
): ProjectStart {
  const { place: shared, main } = project;
  const read = withDocuments(project, given);
  if (warning !== undefined) warnOnce(warning);
  const workingDirectory = resolve(shared.folder, directory);
  const place = { ...shared, workingDirectory };
  const options = checkedOptions(execArgv, env, (file) => read(projectPathOf(place, directory, file)));
  const isMapped = main !== null && path === realpathSync(fileURLToPath(main));
  if (options.resolver === 'tsx' && lacksPackage(place, 'tsx'))
    throw new Error(
      "Cannot find package 'tsx', because the image lacks it: move it to dependencies, and install these",
    );
  // TypeScript that is mapped without its Dockerfile stands for what a build makes of it.
  const resolver = main !== null && /\.[cm]?tsx?$/.test(path) ? 'tsx' : options.resolver;
  return { url: isMapped ? main : pathToFileURL(path).href, isMapped, args, execArgv, place, ...options, resolver };
}

/** Reads the options of Node.js. Throws an error with a message for users. */
export function checkedOptions(execArgv: readonly string[], env: Variables, read: ReadFile): NodeOptions {
  const options = nodeOptionsOf(execArgv, env, (path) => {
    const text = read(path);
    return text === null ? null : (parseEnv(text) as Variables);
  });
  if (options.type === 'refused') throw new Error(options.message);
  // An image can have another version of Node.js, whose experiments this one does not know.
  const isKnown = (flag: string): boolean => flag === '--expose-gc' || process.allowedNodeEnvironmentFlags.has(flag);
  const unknown = options.flags.find((flag) => !isKnown(flag) && !/^--(?:no-)?experimental-/.test(flag));
  if (unknown !== undefined)
    throw new Error(`the option ${unknown.split('=')[0]} of Node.js is not supported in a container: remove it`);
  for (const name of options.ignored)
    warnOnce(`a container ignores the option ${name} of Node.js: if it needs that, give it to the cluster's process`);
  return { ...options, flags: options.flags.filter(isKnown) };
}

/** Warns the user. The log of the container stays that of its program. */
export function warnOnce(message: string): void {
  if (!warned.has(message)) process.emitWarning(message, 'ThreemasterWarning');
  warned.add(message);
}
