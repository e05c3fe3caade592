/** The project of an image that is mapped to a folder or a Dockerfile. */
import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import type { ContainerProject } from '../../../kubernetes/ports/container-thread.ts';
import { type DockerfileImage, defaultDockerfile, readDockerfile } from '../../../node/images/dockerfile-image.ts';
import type { ImageConfig } from '../../../node/images/manifest.ts';
import { type BuildContext, layoutOf } from '../../../node/images/project-layout.ts';
import { foldersAround, isWithin, packageFolderOf } from '../../nodejs/project-paths.ts';
import { imagePath } from './environment.ts';
import { isFreeFor } from './project-place.ts';

export interface OpenProject {
  readonly project: ContainerProject;
  /** Null if the image is mapped to a module. */
  readonly config: ImageConfig | null;
}

/** Where the project is shown if it cannot be where the image has it. */
const spareAliases = ['/app', '/srv/app'];

/** Returns whether the value of the option `images` is a folder or a Dockerfile, and not a module. */
export function isBuildable(path: string): boolean {
  const isDockerfile =
    /(?:^|\.)(?:docker|container)file(?:$|[.-])/i.test(basename(path)) && !/\.[cm]?[jt]s$/.test(path);
  return isDockerfile || statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}

export function dockerfileIn(folder: string): string | undefined {
  return ['Dockerfile', 'Containerfile'].map((name) => join(folder, name)).find((path) => existsSync(path));
}

/** `asked` is the `workingDir` of the container. Throws an error with a message for users. */
export function openDockerfileProject(mapped: string, asked: string, mounts: readonly string[]): OpenProject {
  const path = realpathSync(mapped);
  const isFolder = statSync(path).isDirectory();
  const file = isFolder ? dockerfileIn(path) : path;
  const image = readDockerfile(file === undefined ? defaultDockerfile : readFileSync(file, 'utf8'), imagePath);
  if (image.type === 'invalid') throw new Error(`${file}, ${image.message}`);
  const own = isFolder ? path : dirname(path);
  const folder = outerContextOf(image, own) ?? (isFolder ? own : (packageFolderOf(own) ?? own));
  const isFree = isFreeFor(folder, mounts);
  const aliasFor = (wanted: string): string | null =>
    mounts.some((mount) => isWithin(resolve(wanted), resolve(mount)))
      ? null
      : ([wanted, ...spareAliases].find((each) => isFree(resolve(each))) ?? null);
  const { config, dialect } = image;
  const layout = layoutOf(image, contextIn(folder), asked || config.workingDirectory || '/', aliasFor);
  const copies = layout.copies
    .map((copy) => ({ path: resolve(copy.path), source: resolve(folder, `.${copy.source}`) }))
    .filter((copy) => isFree(copy.path))
    .toReversed();
  const alias = layout.alias === null ? null : resolve(layout.alias);
  const place = { folder, alias, copies, workingDirectory: resolve(layout.workingDirectory), formerDirectory: null };
  const unbuilt = layout.unbuilt.map((source) => source.slice(1));
  return { config, project: { place, main: null, mounts, unbuilt, dialect } };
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
