/**
 * Predicts what would prevent a `worker` container from starting, such as a missing image, command or package, so that
 * a test can report it in advance. It uses the same code as the real start. A mapped image is one that the option
 * `images` maps to a module, a folder or a Dockerfile on this machine, and its project is the folder with its code.
 */

import { existsSync, readdirSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { ChildRequest } from '../../../kubernetes/ports/container-thread.ts';
import { nonRootProblem } from '../../../kubernetes/ports/image-facts.ts';
import { variablesOfImage } from '../../../kubernetes/ports/server-catalog.ts';
import type { CheckedContainer, ContainerCheck } from '../../../lab/common/lab-additions.ts';
import type { Doubt } from '../../../lab/stress/core/evidence/rule.ts';
import { parseReference } from '../../../node/images/reference.ts';
import { asShellPath, isWithin } from '../../../platform/nodejs/project-paths.ts';
import { networkCommands } from '../../containers/images/project-launch.ts';
import { type Rehearsal, rehearse } from '../../containers/images/rehearsal.ts';
import { environmentOf, imagePath } from '../../containers/programs/environment.ts';
import { findImage } from '../../containers/programs/images.ts';
import { moduleDoubts } from './dockerfile-doubts.ts';
import { dockerfileIn, type OpenProject, shownPath } from './dockerfile-project.ts';
import { readProblemOf } from './image-permissions.ts';
import { type ContainerPlan, checkedOptions, openProject, planContainer, warnOnce } from './image-project.ts';
import { rootProblemOf } from './image-user.ts';
import { dockerfileOfModule, filesDifferences, isMappedTo } from './module-dockerfile.ts';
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

type Images = Readonly<Record<string, string>>;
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

export function checkContainer(container: CheckedContainer, images: Images, isSimulated: boolean): ContainerCheck {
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
function checkImage(container: CheckedContainer, images: Images, isSimulated: boolean): ContainerCheck {
  const { image } = container;
  const found = findImage(image, images);
  if (found.type === 'module' && !existsSync(fileURLToPath(found.url)))
    return refusing(missingImage(found.url).message);
  if (found.type === 'module')
    return checkProject(openProject(found.url, container, container.mounts), container, images, isSimulated);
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

function checkProject(
  opened: OpenProject,
  container: CheckedContainer,
  images: Images,
  isSimulated: boolean,
): ContainerCheck {
  const { place } = opened.project;
  const doubts = new Map<string, Doubt>(opened.doubts.map((doubt) => [doubt.name, doubt]));
  const programs: Started[] = [];
  const { refusals, problems } = combined(container, (spec) => {
    const prediction = predictProject(opened, spec, container);
    programs.push(...prediction.started);
    const ofModules = prediction.started.flatMap((started) => moduleProblems(opened, started, container, isSimulated));
    const paths = modulesOf(prediction);
    const [unreadable = null] = paths.flatMap((path) => readProblemOf(place, prediction.user, path) ?? []);
    for (const doubt of paths.flatMap((path) => moduleDoubts(place, path)))
      if (!doubts.has(doubt.name)) doubts.set(doubt.name, doubt);
    const all = [...prediction.problems, ...ofModules];
    return {
      ...prediction,
      refusal: prediction.refusal ?? unreadable,
      problems: all.map((each) => each + opened.stageNote),
    };
  });
  // The package.json around a mapped module can be that of the tests.
  const folder = opened.config === null ? null : dirname(projectPathOf(place, place.workingDirectory, 'package.json'));
  const ofPackages = folder === null ? [] : [...installProblems(folder), ...(isSimulated ? addOnProblems(folder) : [])];
  const differences = [
    ...doubts.values(),
    ...packageDoubts(opened, programs),
    ...(opened.newerNode ?? []),
    ...unusedDockerfile(opened, container, images),
  ];
  return { refusals, problems: [...ofPackages, ...problems], differences };
}

function modulesOf({ started }: Prediction): readonly string[] {
  return started.flatMap(({ program }) => (program.type === 'module' ? program.path : []));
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
export function warnOfDockerfile(opened: OpenProject, spec: ContainerCommand, images: Images): void {
  for (const { reason } of [...unusedDockerfile(opened, spec, images), ...opened.doubts]) warnOnce(reason);
}

/** An image that is mapped to a module is in doubt, unless its Dockerfile is shown to start that module alike. */
function unusedDockerfile(opened: OpenProject, spec: ContainerCommand, images: Images): readonly Doubt[] {
  const { main, place } = opened.project;
  const file = main === null ? undefined : dockerfileOfModule(fileURLToPath(main), place.folder);
  if (file === undefined) return [];
  const target = shownPath(file === dockerfileIn(place.folder) ? place.folder : file);
  const doubtOf = (differences: readonly string[]): Doubt => ({
    name: `the image ${spec.image} runs as a module`,
    reason: `the image "${spec.image}" is mapped to a module, but ${shownPath(file)} would start it differently (${differences.join('; ')}): to use it, map the image to '${target}'`,
  });
  try {
    const volumes = { mounts: opened.project.mounts, files: {} };
    const built = openProject(pathToFileURL(file).href, spec, volumes.mounts);
    const theirs = predictProject(built, spec, volumes);
    const ours = predictProject(opened, spec, volumes);
    const startsOurs = modulesOf(ours).some((path) => modulesOf(theirs).includes(path));
    if (!startsOurs && isMappedTo(images, file, modulesOf(theirs), spec.image ?? '')) return [];
    const differences = [
      ...(startsAlike(built, theirs, opened, ours)
        ? []
        : ['its command or its shell, which decide what runs and whether SIGTERM arrives']),
      ...settingsDifferences(built, theirs, spec),
      ...filesDifferences(built, modulesOf(ours)),
    ];
    return [...(differences.length === 0 ? [] : [doubtOf(differences)]), ...(built.newerNode ?? [])];
  } catch (error) {
    // The module runs without its Dockerfile, so an error in that must not stop it.
    return [doubtOf([(error as Error).message])];
  }
}

/** If the Dockerfile builds, a source file stands for the output that has its name. */
function startsAlike(built: OpenProject, theirs: ContainerPlan, opened: OpenProject, ours: ContainerPlan): boolean {
  const builds = built.project.place.omissions?.someStageBuilds === true;
  const nameOf = (path: string): string => (builds ? basename(path).replace(/\.\w+$/, '') : path);
  const summaryOf = ({ launch }: ContainerPlan, { project }: OpenProject): string =>
    JSON.stringify(
      launch.type === 'module' ? [nameOf(launch.path), launch.args, launch.execArgv] : [launch, project.dialect],
    );
  if (theirs.launch.type !== 'refused') return summaryOf(theirs, built) === summaryOf(ours, opened);
  const { entrypoint = [], command = [] } = built.config ?? {};
  const [program, unbuilt = '', ...args] = [...entrypoint, ...command].filter(
    (word) => word !== 'docker-entrypoint.sh',
  );
  const launch = { type: 'module', path: unbuilt, args, execArgv: [] } as const;
  return builds && program === 'node' && summaryOf({ ...theirs, launch }, built) === summaryOf(ours, opened);
}

function settingsDifferences(
  { config }: OpenProject,
  theirs: ContainerPlan,
  spec: ContainerCommand,
): readonly string[] {
  const own = new Set(['PATH', ...spec.env.map(({ name }) => name)]);
  const variables = (config?.env ?? []).map(({ name }) => name).filter((name) => !own.has(name));
  const { mustNotBeRoot, uid } = spec.privileges ?? {};
  return [
    variables.length > 0 && `ENV ${variables.join(', ')}`,
    theirs.user.uid !== 0 && `the user ${theirs.user.uid}, who cannot write everywhere`,
    mustNotBeRoot === true && uid === undefined && nonRootProblem(config?.user ?? ''),
    theirs.stopSignal !== 'SIGTERM' && `STOPSIGNAL ${theirs.stopSignal}`,
  ].filter((text) => typeof text === 'string');
}
