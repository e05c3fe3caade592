/** Translates between the paths that the module of a container uses and those of the machine. */
import fs from 'node:fs';
import { dirname, isAbsolute, posix, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ContainerStartup, ProjectPlace } from '../../../kubernetes/ports/container-thread.ts';
import type { Access } from '../../../programs/container/container-paths.ts';
import { isOmitted } from '../../io/programs/omitted-paths.ts';
import { ContainerPath, mountAt } from '../../system/container-path.ts';
import { foldersAround, isWithin, withAlias, withoutAlias } from '../project-paths.ts';
import { ProjectLayer } from './project-layer.ts';

type Mount = Omit<ContainerStartup['mounts'][number], 'containerPath'> & { readonly containerPath: ContainerPath };

export interface MountedPath {
  readonly given: string;
  readonly host: string;
  readonly isReadOnly: boolean;
  readonly isThroughAlias?: boolean;
}

interface PathUse {
  readonly access?: Access;
  readonly canBeRelative?: boolean;
}

/** The originals, because the patched ones ask this file. */
const { existsSync, statSync } = fs;
const tokenFolder = /\/secrets\/kubernetes\.io\/serviceaccount$/;

export class PodPaths {
  /** Null for a pulled image, whose relative paths are those of the machine. */
  workingDirectory: string | null;
  readonly #project: ProjectPlace | null;
  /** Null unless the project has an alias. */
  readonly #layer: ProjectLayer | null;
  readonly #realDirectory = process.cwd();
  readonly #mounts: readonly Mount[];
  /**
   * The folders of the machine that a mount around them does not hide, such as one at /tmp: the code of the program
   * and of this thread, and the volumes themselves, whose paths Node.js passes from one of its functions to the next.
   */
  readonly #kept: readonly ContainerPath[];
  /** The folders of the volumes on the machine, also without symbolic links. */
  readonly #sources: readonly (readonly [string, Mount])[];

  constructor({ mounts, root, node }: ContainerStartup, moduleUrl: string) {
    this.#project = node?.project ?? null;
    this.#layer = this.#project?.alias ? new ProjectLayer(this.#project, root) : null;
    this.workingDirectory = this.#project?.workingDirectory ?? null;
    this.#mounts = mounts.map((mount) => ({
      ...mount,
      containerPath:
        absolute(this.#withoutAlias(resolve(mount.containerPath))) ?? ContainerPath.of(mount.containerPath),
    }));
    const real = (path: string): string => (existsSync(path) ? fs.realpathSync(path) : path);
    this.#sources = this.#mounts.flatMap((mount) =>
      [mount.source, real(mount.source)].map((at) => [at, mount] as const),
    );
    const code = [moduleUrl, import.meta.url].flatMap((url) =>
      url.startsWith('file:') ? dirname(fileURLToPath(url)) : [],
    );
    const isBelowMount = (folder: string): boolean =>
      this.#mounts.some(({ containerPath }) => absolute(folder)?.parent.equals(containerPath));
    const workspace = this.#project === null ? [] : foldersAround(this.#project.folder).filter(isBelowMount);
    const kept = [root, ...code, ...workspace, ...this.#sources.map(([source]) => source)];
    this.#kept = kept.flatMap((each) => absolute(each) ?? []);
  }

  /** Whether a module can be somewhere else than its path says. */
  get canMoveModules(): boolean {
    return this.#layer !== null || this.#mounts.some(({ containerPath }) => !tokenFolder.test(containerPath.text));
  }

  /** Returns where an argument of a call leads, or null if it means the same on the machine. */
  find(argument: unknown, { access = 'reads', canBeRelative = true }: PathUse = {}): MountedPath | null {
    const given = textOf(argument);
    const isRelative = !isAbsolute(given);
    if (given === '' || (isRelative && (!canBeRelative || this.workingDirectory === null))) return null;
    const whole = resolve(this.workingDirectory ?? '/', given);
    const path = this.#withoutAlias(whole);
    const mounted = this.#inVolume(path);
    const isThroughAlias = mounted === null && path !== whole;
    const isOfLayer = isThroughAlias || (mounted === null && this.#isOmitted(path));
    const inLayer = isOfLayer ? this.#layer?.locate(path, access) : undefined;
    const host = mounted?.host ?? inLayer ?? this.#created(path) ?? path;
    if (host === (isRelative ? resolve(this.#realDirectory, given) : whole)) return null;
    // The prefix of `mkdtemp` can end with a slash.
    const end = /[\\/]$/.test(given) ? sep : '';
    return { given, host: host + end, isReadOnly: mounted?.isReadOnly ?? false, isThroughAlias };
  }

  /** Returns where the loader finds an absolute path. An unchanged module of the project has only one instance. */
  findModule(given: string): string {
    const path = this.#withoutAlias(resolve(given));
    const isOwn = (file: string): boolean => {
      const host = this.#inLayer(file);
      return host !== file && isFile(host);
    };
    const files = ['', '.js', '.json', `${sep}index.js`].map((end) => path + end);
    const omitted = files.some((file) => this.#isOmitted(file)) ? files.find(isFile) : undefined;
    const own = files.slice(0, -1).find(isOwn) ?? omitted;
    return this.#inVolume(path)?.host ?? (own === undefined ? path : this.#inLayer(own));
  }

  /** Returns a path of the machine as the program knows it. */
  show<Path>(path: Path, isThroughAlias = false): Path | string {
    if (typeof path !== 'string') return path;
    const project = this.#project;
    const isInLayer = this.#layer !== null && isWithin(path, this.#layer.folder);
    const own = isInLayer ? (project?.folder ?? '') + path.slice(this.#layer?.folder.length) : path;
    if (isThroughAlias && project !== null && isWithin(own, project.folder)) return withAlias(own, project);
    if (isInLayer) return own;
    return this.mountedAt(path)[0] ?? path;
  }

  /** Returns the paths in the container of a file of a volume, which can have several mounts. */
  mountedAt(host: string): readonly string[] {
    return this.#sources
      .filter(([source]) => isWithin(host, source))
      .map(([source, mount]) => mount.containerPath.join(host.slice(source.length).replaceAll(sep, posix.sep)).text);
  }

  /** A child process would take the placeholders of the layer for files, so it gets the folder of the project. */
  outsideOfLayer(host: string): string {
    return this.#layer && isWithin(host, this.#layer.folder) && existsSync(this.show(host)) ? this.show(host) : host;
  }

  #withoutAlias(path: string): string {
    return this.#project === null ? path : withoutAlias(path, this.#project);
  }

  #isOmitted(path: string): boolean {
    return this.#project !== null && isOmitted(path, this.#project);
  }

  #inLayer(path: string): string {
    const isOfProject = this.#project !== null && isWithin(path, this.#project.folder);
    return isOfProject && this.#layer && !isWithin(path, this.#layer.folder) ? this.#layer.locate(path, 'reads') : path;
  }

  /** What the container has created through the alias is also at the path of the project. */
  #created(path: string): string | null {
    if (this.#layer === null || existsSync(path)) return null;
    const host = this.#inLayer(path);
    return existsSync(host) ? host : null;
  }

  #inVolume(text: string): Omit<MountedPath, 'given'> | null {
    const path = absolute(text);
    const mount = path === null ? undefined : mountAt(path, this.#mounts);
    if (path === null || mount === undefined) return null;
    const { containerPath, source, isReadOnly } = mount;
    const isKept = (folder: ContainerPath): boolean =>
      path.isWithin(folder) && folder.parts.length >= containerPath.parts.length;
    const packages = text.split(/(?<=node_modules)[\\/]/)[0] ?? '';
    if (this.#kept.some(isKept) || (packages !== text && existsSync(packages))) return null;
    return { host: path.from(containerPath).below(source), isReadOnly };
  }
}

function isFile(path: string): boolean {
  return existsSync(path) && statSync(path).isFile();
}

function textOf(argument: unknown): string {
  if (argument instanceof URL) {
    const path = argument.protocol === 'file:' ? decodeURIComponent(argument.pathname) : '';
    return sep === posix.sep ? path : path.replace(/^\/(?=[a-z]:)/i, '');
  }
  return Buffer.isBuffer(argument) || typeof argument === 'string' ? argument.toString() : '';
}

/** Returns null for a relative path. On Windows, `node:path` gives the paths of a pod backslashes and a drive. */
function absolute(text: string): ContainerPath | null {
  const path = sep === posix.sep ? text : text.replaceAll(sep, posix.sep).replace(/^\/?[a-z]:(?=\/)/i, '');
  return path.startsWith('/') ? ContainerPath.of(path) : null;
}
