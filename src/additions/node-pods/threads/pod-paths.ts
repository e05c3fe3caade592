/**
 * Translates between the paths that the module of a container uses and those of the machine. A path leads to a volume,
 * to the image (`image-folders.ts`), or else into the root folder of the container, which its shell uses too.
 */

import fs from 'node:fs';
import { devNull } from 'node:os';
import { basename, dirname, isAbsolute, join, posix, relative, resolve, sep } from 'node:path';
import { unescape as percentDecoded } from 'node:querystring';
import { fileURLToPath } from 'node:url';
import type { ContainerStartup, ProjectPlace } from '../../../kubernetes/ports/container-thread.ts';
import { isLoading } from '../../../platform/nodejs/loader-reads.ts';
import {
  asShellPath,
  foldersAround,
  isWithin,
  withAlias,
  withoutAlias,
} from '../../../platform/nodejs/project-paths.ts';
import { ContainerPath, mountAt } from '../../../platform/system/container-path.ts';
import { nameInContainer } from '../../../platform/system/file-names.ts';
import { permissionsOf } from '../../../platform/system/files.ts';
import { linksMax } from '../../containers/programs/limits.ts';
import { type Access, isWritableInRoot } from '../container/container-paths.ts';
import { ContainerUser, type FileUse } from '../container/container-user.ts';
import { isOmitted } from '../projects/omitted-paths.ts';
import { ImageFolders } from './image-folders.ts';

type Mount = Omit<ContainerStartup['mounts'][number], 'containerPath'> & { readonly containerPath: ContainerPath };

interface Place {
  readonly host: string;
  readonly isReadOnly: boolean;
  /** True if `host` is a file of the machine, which no call may change. */
  readonly isOriginal?: boolean;
}

export interface MountedPath extends Place {
  readonly given: string;
  /** False if the argument can be passed on as it is. */
  readonly isMoved: boolean;
  readonly isThroughAlias: boolean;
}

export interface PathUse {
  /** The name of the function of `node:fs`. */
  readonly call?: string;
  readonly access?: Access;
  /** Whether a symbolic link at the end of the path is followed. */
  readonly follows?: boolean;
  /** Is asked only about a file of the machine that the container does not have. */
  readonly isOfLoader?: () => boolean;
}

/** The original functions are saved here, because the patched `node:fs` calls this file. */
const { existsSync, lstatSync, mkdirSync, readlinkSync, realpathSync, statSync } = fs;
const devices = /^\/(?:dev\/(?:null|zero|full|u?random|std(?:in|out|err)|fd\/\d+)|proc\/self\/fd\/\d+)$/;
/** Images of Node.js have these, so programs write there without creating them. */
const usualFolders = ['/dev/shm', '/var/log', '/var/tmp'];
const kernelFolders = /^\/(?:proc|sys)(?:\/|$)/;
/** Packages look for these files before they start a child process or load an add-on. */
const systemFiles = /^\/(?:(?:usr\/(?:local\/)?)?(?:s?bin|lib\w*)|etc\/ssl\/certs)\/|^\/etc\/(?:os|alpine)-release$/;

export class PodPaths {
  workingDirectory: string;
  readonly user: ContainerUser;
  readonly #main: string;
  readonly #root: string;
  /** The root folder, also without symbolic links. */
  readonly #roots: readonly string[];
  readonly #onlyWritableFile: string | null;
  readonly #project: ProjectPlace | null;
  readonly #image: ImageFolders;
  readonly #mounts: readonly Mount[];
  /** The folders with code that a mount around them does not hide, such as one at /tmp. */
  readonly #kept: readonly ContainerPath[];
  /** The folders of the volumes on the machine, also without symbolic links. */
  readonly #sources: readonly (readonly [string, Mount])[];

  constructor({ mounts, root, node, onlyWritableFile, workingDirectory, user }: ContainerStartup, moduleUrl: string) {
    const real = (path: string): string => (existsSync(path) ? realpathSync(path) : path);
    this.#main = real(textOf(new URL(moduleUrl)));
    this.#root = root;
    this.#roots = [root, real(root)];
    this.#onlyWritableFile = onlyWritableFile;
    this.#project = node?.project ?? null;
    this.user = new ContainerUser(user, this.#project);
    this.#image = new ImageFolders(root, this.#project);
    this.workingDirectory = this.#project?.workingDirectory ?? resolve('/', workingDirectory);
    this.#mounts = mounts.map((mount) => ({
      ...mount,
      containerPath: inContainer(this.#withoutAlias(resolve(mount.containerPath))),
    }));
    this.#sources = this.#mounts.flatMap((mount) =>
      [mount.source, real(mount.source)].map((at) => [at, mount] as const),
    );
    const code = [moduleUrl, import.meta.url].flatMap((url) =>
      url.startsWith('file:') ? dirname(fileURLToPath(url)) : [],
    );
    const isBelowMount = (folder: string): boolean =>
      this.#mounts.some(({ containerPath }) => inContainer(folder).parent.equals(containerPath));
    const workspace = this.#project === null ? [] : foldersAround(this.#project.folder).filter(isBelowMount);
    this.#kept = [...code, ...workspace].map(inContainer);
    for (const folder of [this.#project?.folder, this.#project?.alias]) if (folder) this.#makeFolder(dirname(folder));
    for (const folder of usualFolders) this.#makeFolder(this.#throughLinks(resolve(folder), true));
  }

  /** Returns where an argument of a call leads, or null if it is no path. */
  find(argument: unknown, use: PathUse = {}): MountedPath | null {
    const given = textOf(argument);
    if (given === '' || given === devNull || given.includes('\0')) return null;
    const whole = resolve(this.workingDirectory, given);
    const passedOn = this.#ownPlace(whole);
    const path = passedOn ? whole : this.#withoutAlias(whole);
    const { host, ...place } = passedOn ?? this.#place(this.#throughLinks(path, use.follows ?? true), use);
    // A path that ends with a slash must be a folder.
    const end = /[\\/]$/.test(given) ? sep : '';
    const isMoved = host !== whole || !isAbsolute(given);
    const isThroughAlias = !passedOn && this.#withoutAlias(whole) !== whole;
    return { given, host: host + end, isMoved, isThroughAlias, ...place };
  }

  /** Returns the error code if the user may not change what `find` has found, or null. */
  refusal({ host }: MountedPath, use: FileUse): ReturnType<ContainerUser['refusal']> {
    return this.mountedAt(host).length > 0 ? null : this.user.refusal(this.show(host), use);
  }

  mayRead({ host }: MountedPath): boolean {
    const isProjected = this.#sources.some(([at, mount]) => mount.isInMemory && mount.isReadOnly && isWithin(host, at));
    return !isProjected || this.user.mayReadProjected(() => (isFile(host) ? permissionsOf(statSync(host)) : 0o444));
  }

  /** Returns where the loader finds an absolute path. An unchanged module of the project has only one instance. */
  findModule(given: string): string {
    const path = this.#withoutAlias(resolve(given));
    if (this.#ownPlace(path)) return path;
    const hostOf = (file: string): string => this.#place(file, {}).host;
    const isOwn = (file: string): boolean => hostOf(file) !== file && isFile(hostOf(file));
    const files = ['', '.js', '.json', `${sep}index.js`].map((end) => path + end);
    const mounted = this.#inVolume(path);
    if (mounted !== null) return mounted.host;
    if (this.#image.layerOf(path) === undefined)
      return [...files, join(path, 'package.json')].some(isOwn) ? hostOf(path) : path;
    const omitted = files.some((file) => this.#isOmitted(file)) ? files.find(isFile) : undefined;
    const own = files.slice(0, -1).find(isOwn) ?? omitted;
    return own === undefined ? path : hostOf(own);
  }

  /** Lets the program read a module that the loader has found, and the rest of its package. */
  addModule(file: string): void {
    if (!this.#ownPlace(file) && isFile(file)) this.#image.addModule(file);
  }

  /** Returns a path of the machine as the program knows it. */
  show<Path>(path: Path, isThroughAlias = false): Path | string {
    if (typeof path !== 'string') return path;
    const shown = this.showModule(path);
    const root = this.#rootAround(shown);
    if (root !== undefined) return `/${relative(root, shown).split(sep).map(nameInContainer).join('/')}`;
    const project = this.#project;
    return isThroughAlias && project !== null && isWithin(shown, project.folder) ? withAlias(shown, project) : shown;
  }

  /** Does the same for the loader, for which the modules of a pulled image stay among their packages. */
  showModule(path: string): string {
    const layer = this.#image.holderOf(path);
    return layer === undefined ? (this.mountedAt(path)[0] ?? path) : layer.original + path.slice(layer.folder.length);
  }

  /** Returns the paths in the container of a file of a volume, which can have several mounts. */
  mountedAt(host: string): readonly string[] {
    return this.#sources
      .filter(([source]) => isWithin(host, source))
      .map(([source, mount]) => mount.containerPath.join(host.slice(source.length).replaceAll(sep, posix.sep)).text);
  }

  /** A child process would take the placeholders of a layer for files, so it gets the folder of the project. */
  outsideOfLayer(host: string): string {
    return this.#image.holderOf(host) && existsSync(this.showModule(host)) ? this.showModule(host) : host;
  }

  /**
   * Returns the place of a path that is in a volume or the root already. Node.js passes such paths from one of its
   * functions to the next, and they are the `__dirname` of modules there.
   */
  #ownPlace(host: string): Place | null {
    const isInRoot = this.#rootAround(host);
    // A shared folder can contain the cluster's own.
    const mounts = this.#sources.filter(([at]) => isWithin(host, at) && (!isInRoot || this.#rootAround(at)));
    if (mounts.length > 0) return { host, isReadOnly: mounts.every(([, { isReadOnly }]) => isReadOnly) };
    if (isInRoot === undefined) return null;
    return { host, isReadOnly: this.#onlyWritableFile !== null && this.#isReadOnly(this.show(host)) };
  }

  #place(path: string, { call = '', access = 'reads', isOfLoader }: PathUse): Place {
    const mounted = this.#inVolume(path);
    if (mounted !== null) return mounted;
    if (devices.test(path)) return { host: path, isReadOnly: false };
    const isReadOnly = this.#isReadOnly(path);
    const inRoot = inContainer(path).below(this.#root);
    const layer = this.#image.layerOf(path) ?? (existsSync(inRoot) ? undefined : this.#image.addPackages(path));
    const original = { host: path, isReadOnly: true, isOriginal: true };
    if (layer !== undefined) {
      const host = layer.locate(path, isReadOnly ? 'reads' : access);
      // The loader reads the main module again after it has run, by when the program can have removed it.
      const isMain = path === this.#main && !existsSync(host) && (isLoading() || isOfLoader?.() === true);
      return isMain ? original : { host, isReadOnly, isOriginal: host === path };
    }
    if (access !== 'reads' || existsSync(inRoot) || !existsSync(path)) return { host: inRoot, isReadOnly };
    if (kernelFolders.test(path) || path === process.execPath || (systemFiles.test(path) && isFile(path)))
      return original;
    if (!isLoading() && isOfLoader?.() !== true) return { host: inRoot, isReadOnly };
    if (/^(?:realpath|readFile)$/.test(call) && !/^(?:package|tsconfig.*)\.json$/.test(basename(path)))
      this.addModule(path);
    return original;
  }

  /** Follows the links that a container has made, which the machine would follow to its own files. */
  #throughLinks(start: string, follows: boolean): string {
    let path = start;
    for (let links = 0; links < linksMax; links += 1) {
      const original = this.#image.layerOf(path)?.locate(path, 'reads');
      if (original === path && this.#inVolume(path) === null) return path;
      const way = foldersAround(follows ? path : dirname(path)).toReversed();
      const link = way.find((each) => this.#targetOf(each) !== null);
      if (link === undefined) return path;
      const target = resolve(dirname(link), this.show(this.#targetOf(link) ?? ''));
      path = this.#withoutAlias(join(target, path.slice(link.length)));
    }
    // The call fails with ELOOP.
    return path;
  }

  /** Returns null unless a path is a link of the container. Those of a ConfigMap stay, because updates replace them. */
  #targetOf(path: string): string | null {
    const mount = mountAt(inContainer(path), this.#mounts);
    if (mount?.containerPath.equals(inContainer(path)) || (mount?.isInMemory && mount.isReadOnly)) return null;
    const layer = this.#image.layerOf(path);
    const host = this.#inVolume(path)?.host ?? layer?.locate(path, 'reads') ?? inContainer(path).below(this.#root);
    try {
      return host !== path && lstatSync(host, { throwIfNoEntry: false })?.isSymbolicLink() ? readlinkSync(host) : null;
    } catch {
      // The call itself reports what is wrong with the path.
      return null;
    }
  }

  /** Creates a folder that a real image would have, such as the one around the project. */
  #makeFolder(folder: string): void {
    const path = inContainer(folder);
    const host = path.below(this.#root);
    if (mountAt(path, this.#mounts) === undefined && !existsSync(host)) mkdirSync(host, { recursive: true });
  }

  #rootAround(host: string): string | undefined {
    return this.#roots.find((root) => isWithin(host, root));
  }

  #isReadOnly(path: string): boolean {
    return !isWritableInRoot(asShellPath(path), this.#onlyWritableFile);
  }

  #withoutAlias(path: string): string {
    return this.#project === null ? path : withoutAlias(path, this.#project);
  }

  #isOmitted(path: string): boolean {
    return this.#project !== null && isOmitted(path, this.#project);
  }

  #inVolume(text: string): Place | null {
    const path = inContainer(text);
    const mount = mountAt(path, this.#mounts);
    if (mount === undefined) return null;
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

/** Returns an empty string for a descriptor, and for an argument that Node.js rejects. */
export function textOf(argument: unknown): string {
  if (typeof argument === 'string') return argument;
  if (ArrayBuffer.isView(argument))
    return Buffer.from(argument.buffer, argument.byteOffset, argument.byteLength).toString();
  // Node.js also accepts the URLs of other implementations.
  const { protocol, pathname } = Object(argument) as Partial<URL>;
  const path = protocol === 'file:' ? percentDecoded(pathname ?? '') : '';
  return sep === posix.sep ? path : path.replace(/^\/(?=[a-z]:)/i, '');
}

/** On Windows, `node:path` gives the paths of a pod backslashes and a drive. */
function inContainer(path: string): ContainerPath {
  return ContainerPath.of(asShellPath(path));
}
