/**
 * Predicts what would prevent a `worker` container from starting, such as a missing image, command or package, so that
 * a test can report it in advance. It uses the same code as the real start. A mapped image is one that the option
 * `images` maps to a module, a folder or a Dockerfile on this machine, and its project is the folder with its code.
 */

import { existsSync, readdirSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { ChildRequest } from '../../../kubernetes/ports/container-thread.ts';
import { variablesOfImage } from '../../../kubernetes/ports/server-catalog.ts';
import type { CheckedContainer, ContainerCheck } from '../../../lab/common/lab-additions.ts';
import { parseReference } from '../../../node/images/reference.ts';
import { asShellPath, isWithin } from '../../../platform/nodejs/project-paths.ts';
import { networkCommands } from '../../containers/images/project-launch.ts';
import { type Rehearsal, rehearse } from '../../containers/images/rehearsal.ts';
import { environmentOf, imagePath } from '../../containers/programs/environment.ts';
import { findImage } from '../../containers/programs/images.ts';
import { dockerfileIn, type OpenProject, shownPath } from './dockerfile-project.ts';
import { type ContainerPlan, checkedOptions, openProject, planContainer, warnOnce } from './image-project.ts';
import { rootProblemOf } from './image-user.ts';
import { newerNode } from './newer-versions.ts';
import { isOmitted } from './omitted-paths.ts';
import { addOnProblems, installProblems, spawnerProblem } from './package-checks.ts';
import { packageDoubts } from './package-doubts.ts';
import type { ContainerCommand } from './project-place.ts';
import { documentAt, projectPathOf, type ReadFile, readIfFile, viewOf, withDocuments } from './project-view.ts';
import {
  missingImage,
  planShellImage,
  type ShellImage,
  serverCommandsOf,
  simulatedImageOf,
  unmappedRemedy,
} from './simulated-images.ts';

type Started = Pick<ChildRequest, 'program' | 'args' | 'env' | 'workingDirectory'>;

/**
 * The predicted result of one command line: why it is refused, or else the programs that it starts and their problems.
 */
interface Prediction {
  readonly refusal: string | null;
  readonly started: readonly Started[];
  readonly problems: readonly string[];
}

const nothing: ContainerCheck = { refusals: [], problems: [], differences: [] };

export function checkContainer(
  container: CheckedContainer,
  images: Readonly<Record<string, string>>,
  isSimulated: boolean,
): ContainerCheck {
  const { mustNotBeRoot, uid } = container.privileges;
  try {
    const check = checkImage(container, images, isSimulated);
    const problem = mustNotBeRoot === true && uid === undefined ? rootProblemOf(container.image, images) : null;
    const remedy = 'set runAsUser, or give the image a USER that is a number, such as 1000 for node';
    return problem === null ? check : { ...check, refusals: [`${problem}: ${remedy}`, ...check.refusals] };
  } catch (error) {
    return refusing((error as Error).message);
  }
}

/** Throws an error with a message for users. */
function checkImage(
  container: CheckedContainer,
  images: Readonly<Record<string, string>>,
  isSimulated: boolean,
): ContainerCheck {
  const { image } = container;
  const found = findImage(image, images);
  if (found.type === 'module' && !existsSync(fileURLToPath(found.url)))
    return refusing(missingImage(found.url).message);
  if (found.type === 'module')
    return checkProject(openProject(found.url, container, container.mounts), container, isSimulated);
  if (!isSimulated) {
    if (found.type === 'node') return { ...nothing, differences: newerNode(image) };
    const isKnown = found.type !== 'unknown' || parseReference(image) !== null;
    return isKnown
      ? nothing
      : refusing(`the runtime "worker" has no image "${image}": ${unmappedRemedy(image, images)}`);
  }
  const own = simulatedImageOf(image, images);
  if (own.type !== 'shell') return own.type === 'refused' ? refusing(own.message) : nothing;
  return combined(container, (spec) => predictShellImage(own, spec, container));
}

export function predictShellImage(own: ShellImage, spec: ContainerCommand, container: CheckedContainer): Prediction {
  const plan = planShellImage(own, spec);
  if (plan.type === 'refused') return { refusal: plan.message, started: [], problems: [] };
  const workingDirectory = spec.workingDirectory || (own.server?.workingDirectory ?? '/');
  const place = { workingDirectory, look: (path: string) => inVolume(container, path) };
  const programs = { dialect: own.dialect, viewAt: null, serverCommands: serverCommandsOf(own.server) };
  const env = environmentOf(spec, imagePath, '/root', variablesOfImage(own.server, container.image));
  return { refusal: null, ...rehearse({ argv: plan.argv, env, tools: networkCommands, ...place, ...programs }) };
}

function refusing(message: string): ContainerCheck {
  return { ...nothing, refusals: [message] };
}

function combined(container: CheckedContainer, predict: (spec: ContainerCommand) => Prediction): ContainerCheck {
  const { refusal, problems } = predict(container);
  const ofExecs = container.execs
    .map((command) => predict({ ...container, image: null, command, args: [] }))
    .flatMap((each) => [each.refusal ?? [], each.problems].flat())
    .map((problem) => `in a probe or a hook, ${problem}, or list the container in notSimulated.exec`);
  return { ...nothing, refusals: refusal === null ? [] : [refusal], problems: [...problems, ...ofExecs] };
}

function checkProject(opened: OpenProject, container: CheckedContainer, isSimulated: boolean): ContainerCheck {
  const { place } = opened.project;
  const programs: Started[] = [];
  const { refusals, problems } = combined(container, (spec) => {
    const prediction = predictProject(opened, spec, container);
    programs.push(...prediction.started);
    const ofModules = prediction.started.flatMap((started) => moduleProblems(opened, started, container, isSimulated));
    return { ...prediction, problems: [...prediction.problems, ...ofModules].map((each) => each + opened.stageNote) };
  });
  // The package.json around a mapped module can be that of the tests.
  const folder = opened.config === null ? null : dirname(projectPathOf(place, place.workingDirectory, 'package.json'));
  const ofPackages = folder === null ? [] : [...installProblems(folder), ...(isSimulated ? addOnProblems(folder) : [])];
  const warning = dockerfileWarning(opened, container);
  const differences =
    warning === null ? opened.doubts : [{ name: `the image ${container.image} runs as a module`, reason: warning }];
  return {
    refusals,
    problems: [...ofPackages, ...problems],
    differences: [...differences, ...packageDoubts(opened, programs), ...newerNode(opened.baseImage ?? '')],
  };
}

function moduleProblems(
  opened: OpenProject,
  { program, env, workingDirectory }: Started,
  container: CheckedContainer,
  isSimulated: boolean,
): readonly string[] {
  if (program.type !== 'module') return [];
  const read = readerOf(opened, container);
  try {
    checkedOptions(program.execArgv, env, (file) => read(projectPathOf(opened.project.place, workingDirectory, file)));
  } catch (error) {
    return [(error as Error).message];
  }
  return [(isSimulated && spawnerProblem(program.path)) || []].flat();
}

function predictProject(opened: OpenProject, spec: ContainerCommand, container: Volumes): Prediction & ContainerPlan {
  const { project } = opened;
  const { place, dialect } = project;
  const read = readerOf(opened, container);
  const plan = planContainer(opened, spec, read);
  const { launch, env, user } = plan;
  const workingDirectory = asShellPath(place.workingDirectory);
  if (launch.type === 'refused') return { ...plan, refusal: launch.message, started: [], problems: [] };
  if (launch.type === 'module')
    return {
      ...plan,
      refusal: null,
      started: [{ program: launch, args: launch.args, env, workingDirectory }],
      problems: [],
    };
  const look: Rehearsal['look'] = (given) => {
    const path = projectPathOf(place, '/', given);
    if (!isWithin(path, place.folder)) return documentAt(project, path) ?? inVolume(container, given);
    if (!existsSync(path) || !statSync(path).isDirectory() || isOmitted(path, place)) return read(path);
    return readdirSync(path).filter((name) => !isOmitted(join(path, name), place));
  };
  const programs = {
    dialect,
    viewAt: (folder: string) => viewOf(project, folder, read),
    serverCommands: serverCommandsOf(null),
  };
  return {
    ...plan,
    refusal: null,
    ...rehearse({ argv: launch.argv, env, user, workingDirectory, tools: networkCommands, look, ...programs }),
  };
}

type Volumes = Pick<CheckedContainer, 'mounts' | 'files'>;

function inVolume({ mounts, files }: Volumes, path: string): string | null {
  return files[path] ?? (mounts.some((mount) => isWithin(resolve(path), resolve(mount))) ? '' : null);
}

function readerOf({ project }: OpenProject, { mounts, files }: Volumes): ReadFile {
  const { place } = project;
  const pathOf = (path: string): string => projectPathOf(place, '/', path);
  // A volume around the project does not hide it, and says nothing about its files.
  const own = {
    mounts: mounts.map(pathOf).filter((mount) => !isWithin(place.folder, mount)),
    files: Object.fromEntries(Object.entries(files).map(([path, text]) => [pathOf(path), text])),
  };
  const inImage: ReadFile = withDocuments(project, (path) => (isOmitted(path, place) ? null : readIfFile(path)));
  return (path) => own.files[path] ?? inImage(path) ?? (basename(path) === 'package.json' ? null : inVolume(own, path));
}

/** Warns the user of each way in which a container differs from the image of its Dockerfile. */
export function warnOfDockerfile(opened: OpenProject, spec: ContainerCommand): void {
  const warning = dockerfileWarning(opened, spec);
  if (warning !== null) warnOnce(warning);
  for (const { reason } of opened.doubts) warnOnce(reason);
}

function dockerfileWarning(opened: OpenProject, spec: ContainerCommand): string | null {
  const { main, place, mounts } = opened.project;
  const file = main === null ? undefined : dockerfileIn(place.folder);
  if (main === null || file === undefined) return null;
  const differences = differencesOf(opened, spec, { mounts, files: {} }, fileURLToPath(main));
  if (differences.length === 0) return null;
  const folder = shownPath(place.folder);
  const remedy = `to use it, map the image to '${folder}'`;
  return `the image "${spec.image}" is mapped to a module, but ${join(folder, basename(file))} would start it differently (${differences.join('; ')}): ${remedy}`;
}

function differencesOf(opened: OpenProject, spec: ContainerCommand, volumes: Volumes, main: string): readonly string[] {
  const { folder } = opened.project.place;
  const stemOf = (path: string): string => basename(path).replace(/\.\w+$/, '');
  const summaryOf = ({ launch }: ContainerPlan, { project }: OpenProject): string =>
    JSON.stringify(
      launch.type === 'module' ? [stemOf(launch.path), launch.args, launch.execArgv] : [launch, project.dialect],
    );
  try {
    const built = openProject(pathToFileURL(folder).href, spec, volumes.mounts);
    const theirs = predictProject(built, spec, volumes);
    const stems = theirs.started.flatMap(({ program }) => (program.type === 'module' ? stemOf(program.path) : []));
    // A module in another folder that the Dockerfile does not lead to is another program, such as a stand-in.
    if (stems.length > 0 && !stems.includes(stemOf(main)) && !existsSync(join(folder, basename(main)))) return [];
    const isUnbuilt = theirs.refusal?.includes(`${stemOf(main)}.`) === true;
    const isSame = isUnbuilt || summaryOf(theirs, built) === summaryOf(predictProject(opened, spec, volumes), opened);
    const own = new Set(['PATH', ...spec.env.map(({ name }) => name)]);
    const variables = (built.config?.env ?? []).map(({ name }) => name).filter((name) => !own.has(name));
    return [
      ...(isSame ? [] : ['its command or its shell, which decide whether SIGTERM arrives']),
      ...(variables.length === 0 ? [] : [`ENV ${variables.join(', ')}`]),
      ...(theirs.user.uid === 0 ? [] : [`the user ${theirs.user.uid}, who cannot write everywhere`]),
      ...(theirs.stopSignal === 'SIGTERM' ? [] : [`STOPSIGNAL ${theirs.stopSignal}`]),
    ];
  } catch {
    // The module runs without its Dockerfile, so an error in that must not stop it.
    return [];
  }
}
