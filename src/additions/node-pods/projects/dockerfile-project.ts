/**
 * Builds the project of a `worker` image that the option `images` maps to a folder or a Dockerfile. The project is the
 * folder on this machine with the image's code. Nothing is built: the Dockerfile is only read, to find the command and
 * the paths at which the container expects these files.
 */

import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { utf8Text } from '../../../base/bytes.ts';
import type { ContainerProject, Omissions, ProjectPlace } from '../../../kubernetes/ports/container-thread.ts';
import type { ImageFacts } from '../../../kubernetes/ports/image-facts.ts';
import type { Doubt } from '../../../lab/stress/core/evidence/rule.ts';
import { asShellPath, foldersAround, isWithin, packageFolderOf } from '../../../platform/nodejs/project-paths.ts';
import {
  type DockerfileImage,
  defaultDockerfile,
  hasUnknownParts,
  readDockerfile,
} from '../../containers/images/dockerfile-image.ts';
import { rootOwner } from '../../containers/images/image-accounts.ts';
import { dialectOf, programsOf } from '../../containers/images/image-programs.ts';
import type { ImageConfig } from '../../containers/images/manifest.ts';
import { canBuild, namesIn } from '../../containers/images/omitted-files.ts';
import { type BuildContext, layoutOf, type ProjectLayout } from '../../containers/images/project-layout.ts';
import { imagePath } from '../../containers/programs/environment.ts';
import { joinPath } from '../../shell/interpreter/paths.ts';
import { type DoubtedPackages, lackedPackages } from './development-packages.ts';
import { doubtsOf, unpacksArchive } from './dockerfile-doubts.ts';
import { verifyInstalls } from './image-permissions.ts';
import { newerNodeOfBuild } from './newer-versions.ts';
import { isFreeFor } from './project-place.ts';
import { manifestIn, projectPathOf, readIfFile } from './project-view.ts';

export interface OpenProject {
  readonly project: ContainerProject;
  /** Null if the image is mapped to a module. */
  readonly config: ImageConfig | null;
  /** Not empty if this machine has a newer Node.js than the Dockerfile. */
  readonly newerNode?: readonly Doubt[];
  /** What its Dockerfile does that the container cannot have. */
  readonly doubts: readonly Doubt[];
  /** The packages that its image may lack, which matter once a program uses them. */
  readonly doubtedPackages?: readonly DoubtedPackages[];
  /** Ends a message with the stage that is used, if the Dockerfile has a choice. */
  readonly stageNote: string;
}

/** Where the project is shown if it cannot be where the image has it. */
const spareAliases = ['/app', '/srv/app'];
const fileTool = /\b(?:ch(?:mod|own|grp)|dos2unix)\b/;

/** Returns whether the value of the option `images` is a folder or a Dockerfile, and not a module. */
export function isBuildable(url: string): boolean {
  const path = fileURLToPath(url);
  const isDockerfile =
    /(?:^|\.)(?:docker|container)file(?:$|[.-])/i.test(basename(path)) && !/\.[cm]?[jt]s$/.test(path);
  return isDockerfile || statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}

export function dockerfileIn(folder: string): string | undefined {
  return ['Dockerfile', 'dockerfile', 'Containerfile']
    .map((name) => join(folder, name))
    .find((path) => existsSync(path));
}

/** The fragment of `url` names a stage, and `asked` is the `workingDir` of the container.
 * Throws an error with a message for users. */
export function openDockerfileProject(url: string, asked: string, mounts: readonly string[]): OpenProject {
  const path = realpathSync(fileURLToPath(url));
  const isFolder = statSync(path).isDirectory();
  const file = isFolder ? dockerfileIn(path) : path;
  const own = isFolder ? path : dirname(path);
  const scripts = [own, packageFolderOf(own) ?? own].flatMap((each) =>
    Object.values(manifestIn(each, readIfFile)?.scripts ?? {}),
  );
  const target = new URL(url).hash.slice(1) || null;
  const shown = shownPath(file ?? path);
  const request = {
    path: imagePath,
    target,
    scriptsChangeFiles: scripts.some((each) => fileTool.test(String(each))),
  };
  const image = readDockerfile(file === undefined ? defaultDockerfile : utf8Text(readFileSync(file)), request);
  if (image.type === 'invalid') throw new Error(`${shown}, ${image.message}`);
  const folder = outerContextOf(image, own) ?? (isFolder ? own : (packageFolderOf(own) ?? own));
  const isFree = isFreeFor(folder, mounts);
  const aliasFor = (wanted: string): string | null =>
    mounts.some((mount) => isWithin(resolve(wanted), resolve(mount)))
      ? null
      : ([wanted, ...spareAliases].find((each) => isFree(resolve(each))) ?? null);
  const { config, lacks } = image;
  const dialect = dialectOf(image);
  const layout = layoutOf(image, contextIn(folder), asked || config.workingDirectory || '/', aliasFor);
  const copies = layout.copies
    .map((copy) => ({ path: resolve(copy.path), source: resolve(folder, `.${copy.source}`) }))
    .filter((copy) => isFree(copy.path))
    .toReversed();
  const alias = layout.alias === null ? null : resolve(layout.alias);
  const workingDirectory = resolve(layout.workingDirectory);
  const bare = { folder, alias, copies, workingDirectory };
  const { omissions, doubtedPackages = [] } = file === undefined ? {} : omissionsOf(image, file, bare, layout);
  const place = omissions === undefined ? bare : { omissions, facts: factsOf(image, shown, layout), ...bare };
  verifyInstalls(image, place);
  const unbuilt = layout.unbuilt.map((source) => source.slice(1));
  const project = { place, main: null, mounts, unbuilt, lacks, dialect };
  return {
    config,
    newerNode: newerNodeOfBuild(image),
    project,
    doubts: doubtsOf(image, place),
    doubtedPackages,
    stageNote: stageNoteOf(image, shown, target !== null),
  };
}

/** Returns a path as it would stand in the option `images`. */
export function shownPath(path: string): string {
  return asShellPath(relative(process.cwd(), path)).replace(/^(?!\.\.)/, './');
}

function stageNoteOf({ names, target, stages }: DockerfileImage, file: string, isChosen: boolean): string {
  const name = names[target] ?? '';
  if (isChosen) return `. The image is the stage "${name}" of ${file}`;
  if (names.length === 1 || (/^\d/.test(name) && !stages.includes(null))) return '';
  const others = names.filter((each) => each !== name).join(', ');
  return `. The image is the last stage of ${file}, "${name}": for another one (${others}), map it to '${file}#STAGE'`;
}

function factsOf(image: DockerfileImage, file: string, { root }: ProjectLayout): ImageFacts {
  const { target, isKnown, base } = image;
  const isComplete = !hasUnknownParts(image);
  const volumes = Object.keys(image.config.description?.Volumes ?? {}).map(
    (path) => ({ type: 'folder', path: joinPath('/', path), owner: rootOwner, line: 0 }) as const,
  );
  // An unknown base can have had any folder before, with any owner.
  const ofBase = isKnown ? [] : [{ type: 'unknown', path: '/', owner: rootOwner, line: base.line } as const];
  const stages = image.stages.map((stage, index) => [
    ...(stage?.changes ?? []),
    ...(index === target ? [...volumes, ...ofBase] : []),
  ]);
  const accounts = { ...image.accounts, isComplete };
  return { file, stages, target, root, accounts, hasUnknownBase: !isKnown, programs: programsOf(image) };
}

/** As in Docker, rules beside the Dockerfile take precedence. */
function omissionsOf(
  image: DockerfileImage,
  file: string,
  place: ProjectPlace,
  layout: ProjectLayout,
): { readonly omissions: Omissions; readonly doubtedPackages: readonly DoubtedPackages[] } {
  const { folder, workingDirectory } = place;
  const dockerignore = readIfFile(`${file}.dockerignore`) ?? readIfFile(join(folder, '.dockerignore')) ?? '';
  const projects = new Set([folder, dirname(projectPathOf(place, workingDirectory, 'package.json'))]);
  const { missing, doubted } = lackedPackages(image, folder, [...projects], dockerignore);
  const steps = image.stages.flatMap((stage) => stage?.steps ?? []);
  const runs = image.stages.flatMap((stage) => stage?.runs ?? []);
  const manifests = [folder, dirname(file)].flatMap((each) => readIfFile(join(each, 'package.json')) ?? []);
  const omissions = {
    dockerignore,
    packages: missing,
    copied: layout.copied,
    named: namesIn(runs),
    lastStageBuilds: layout.bringsMore || canBuild(image.steps, manifests) || image.steps.some(unpacksArchive),
    someStageBuilds: canBuild(steps, manifests) || steps.some(unpacksArchive),
  };
  return { omissions, doubtedPackages: doubted };
}

/** In a monorepo, the Dockerfile of a service names its own folder, by its path from the build context. */
function outerContextOf({ stages, config }: DockerfileImage, own: string): string | undefined {
  const steps = stages.flatMap((stage) => stage?.steps ?? []);
  const sources = steps.flatMap((step) => (step.type === 'copy' && step.from === null ? step.sources : []));
  const others = [config.workingDirectory, ...config.command, ...config.entrypoint];
  return foldersAround(own)
    .slice(1, -1)
    .find((outer) => {
      const way = relative(outer, own).replaceAll(sep, '/');
      const isCopied = sources.some((source) => `${source.replace(/^\.?\//, '')}/`.startsWith(`${way}/`));
      const isNamed = way.includes('/') && others.some((word) => `${word}/`.includes(`${way}/`));
      return (isCopied || (isNamed && existsSync(join(outer, 'package.json')))) && !existsSync(join(own, way));
    });
}

function contextIn(folder: string): BuildContext {
  const typeOf: BuildContext['typeOf'] = (source) => {
    const path = join(folder, source);
    return !existsSync(path) ? null : statSync(path).isDirectory() ? 'folder' : 'file';
  };
  return {
    typeOf,
    namesIn: (source) => (typeOf(source) === 'folder' ? readdirSync(join(folder, source)).toSorted() : []),
  };
}
