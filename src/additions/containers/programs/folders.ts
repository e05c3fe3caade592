/**
 * The folders for the programs of one node. There is a root for each container, and each pod has its volumes. They are
 * created when they are first needed.
 *
 *   FOLDER/containers/ID/          root of a container
 *   FOLDER/pods/UID/NAME/          a volume
 *   FOLDER/pods/UID/NAME/..data    in a volume with files: a link to the folder with the current ones
 */

import { spawnSync } from 'node:child_process';
import { existsSync, lstatSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { chmod, mkdir } from 'node:fs/promises';
import { dirname, join, posix } from 'node:path';
import type { ContainerFile, Mount, MountedImage, VolumeContent } from '../../../kubernetes/ports/programs-port.ts';
import type { MountPoint } from '../../../platform/system/container-path.ts';
import { ContainerPath, mountAt } from '../../../platform/system/container-path.ts';
import { nameOnMachine } from '../../../platform/system/file-names.ts';
import { removeTree, removeTreeSync } from '../../../platform/system/files.ts';
import type { HostPaths } from './host-paths.ts';
import { volumeFileBytesMax } from './limits.ts';
import { linkMount } from './mount-links.ts';
import { readEndWithin } from './open-within.ts';
import { resolvedWithin } from './resolved-within.ts';
import { makeWorkingDirectory, throughLinks, writeRootFiles } from './root-files.ts';
import { replaceFiles } from './volume-files.ts';

/** A mount whose source has been resolved: the path in the container, and the folder or file on the machine. */
export interface PlacedMount extends MountPoint {
  readonly isReadOnly: boolean;
  /** True for a volume that Kubernetes keeps in memory. Here it is a folder, too. */
  readonly isInMemory: boolean;
  readonly propagatesHostMounts?: boolean;
  readonly readOnlyBelow?: NonNullable<Mount['readOnlyBelow']>;
  /** True if no file in it can be executed. Only for Linux containers. */
  readonly isData?: boolean;
}

/** A mount whose `source` is a whole volume, and the part of it that the container gets. */
export interface VolumeMount extends PlacedMount {
  /** Empty for the whole volume. A container can change what is at this path. */
  readonly subPath: string;
}

/** The content of a container's root, in addition to its image and volumes. */
export interface RootContent {
  readonly folders?: readonly string[];
  readonly files?: readonly ContainerFile[];
  /** It is created after the mounts, because it can be in a volume. */
  readonly workingDirectory?: string;
  /** True if its programs can reach the volumes only through the root. */
  readonly isForProcess?: boolean;
}

const rootFolders = ['bin', 'dev', 'etc', 'home', 'proc', 'root', 'run', 'tmp', 'usr', 'var'];

export interface Volume {
  readonly path: string;
  readonly isReadOnly: boolean;
  readonly content: VolumeContent;
  /** True if the files of the volume are symbolic links, which are replaced after a change. */
  readonly isReplaced?: boolean;
}

export class ProgramFolders {
  readonly #parent: string;
  readonly #volumesFolder: string;
  readonly #hostPaths: HostPaths;
  #base = '';
  readonly #volumes = new Map<string, Map<string, Volume>>();
  /** The folders with the files of images that are volumes, by pod and by the image's id. */
  readonly #images = new Map<string, Map<string, Promise<string>>>();
  readonly #mounts = new Map<string, readonly PlacedMount[]>();

  /** `parent` will contain a folder for this node, and `volumesFolder` a folder for each persistent volume. */
  constructor(parent: string, volumesFolder: string, hostPaths: HostPaths) {
    this.#parent = parent;
    this.#volumesFolder = volumesFolder;
    this.#hostPaths = hostPaths;
  }

  /** Returns the folder for this incarnation of the node. It is created at the first call. */
  base(): string {
    if (this.#base !== '') return this.#base;
    mkdirSync(dirname(this.#parent), { recursive: true, mode: 0o700 });
    this.#base = mkdtempSync(`${this.#parent}-`);
    return this.#base;
  }

  root(container: string): string {
    return join(this.base(), 'containers', container);
  }

  mounts(container: string): readonly PlacedMount[] {
    return this.#mounts.get(container) ?? [];
  }

  /** Creates a volume or changes its content. Rejects with a message for users. */
  async setVolume(podUid: string, name: string, content: VolumeContent): Promise<void> {
    const volumes = this.#volumes.get(podUid) ?? new Map<string, Volume>();
    this.#volumes.set(podUid, volumes);
    const own = join(this.base(), 'pods', safeName(podUid), safeName(name));
    switch (content.type) {
      case 'empty':
        await makeOpenFolder(own);
        volumes.set(name, { path: own, isReadOnly: false, content });
        return;
      case 'files':
        await replaceFiles(own, content.files);
        volumes.set(name, { path: own, isReadOnly: true, isReplaced: true, content: { ...content, files: [] } });
        return;
      case 'persistent': {
        const path = join(this.#volumesFolder, safeName(content.handle));
        await mkdir(this.#volumesFolder, { recursive: true, mode: 0o700 });
        await makeOpenFolder(path);
        volumes.set(name, { path, isReadOnly: content.isReadOnly, content });
        return;
      }
      case 'host': {
        const path = await this.#hostPaths.open(content.path, content.hostPathType);
        volumes.set(name, { path, isReadOnly: false, content });
        return;
      }
    }
  }

  /**
   * Makes the images among these mounts available as volumes of the pod. `write` gets the path for a new folder, and
   * returns the folder with the files of the image. It is called once for each image of a pod.
   */
  async addImages(
    podUid: string,
    mounts: readonly Mount[],
    write: (image: MountedImage, folder: string) => Promise<string>,
  ): Promise<void> {
    for (const { image } of mounts) {
      if (image === undefined) continue;
      const images = this.#images.get(podUid) ?? new Map<string, Promise<string>>();
      this.#images.set(podUid, images);
      const written =
        images.get(image.id) ?? write(image, join(this.base(), 'pods', safeName(podUid), safeName(image.id)));
      images.set(image.id, written);
      try {
        await written;
      } catch (error) {
        images.delete(image.id);
        throw error;
      }
    }
  }

  volumes(podUid: string): readonly Volume[] {
    return [...(this.#volumes.get(podUid)?.values() ?? [])];
  }

  /** Finds the folder or file that a container mounts. Throws if the volume does not have it. */
  async placeMount(podUid: string, mount: Mount): Promise<PlacedMount> {
    const { subPath, ...found } = await this.findVolume(podUid, mount);
    const isReplaced = this.#volumes.get(podUid)?.get(mount.volume)?.isReplaced === true;
    return { ...found, source: subPathOf(found.source, subPath, isReplaced) };
  }

  /** Finds the volume that a container mounts. Throws if there is none. */
  async findVolume(podUid: string, mount: Mount): Promise<VolumeMount> {
    const image = await this.#images.get(podUid)?.get(mount.image?.id ?? '');
    // Nothing can change the files of an image, so its part can be found now.
    if (image !== undefined) return { ...placeImage(image, mount), subPath: '' };
    const volume = this.#volumes.get(podUid)?.get(mount.volume);
    if (volume === undefined) throw new Error(`volume "${mount.volume}" is not there`);
    const { content } = volume;
    const containerPath = ContainerPath.of(mount.containerPath);
    return {
      containerPath,
      source: volume.path,
      subPath: mount.subPath,
      isReadOnly: mount.isReadOnly || volume.isReadOnly,
      isInMemory: content.type === 'files' || (content.type === 'empty' && content.isMemory),
      ...(mount.propagatesHostMounts === true ? { propagatesHostMounts: true } : {}),
      ...(mount.readOnlyBelow === undefined ? {} : { readOnlyBelow: mount.readOnlyBelow }),
    };
  }

  /**
   * Returns the text of a file in a volume. Throws if there is none, or if it is too large. `mounts` is the folder in
   * which this process sees volumes in memory.
   */
  readVolumeFile(podUid: string, name: string, path: string, mounts: string): string {
    const volume = this.#volumes.get(podUid)?.get(name);
    const file = volume === undefined ? null : readEndWithin(volume.path, path, volumeFileBytesMax, { root: mounts });
    if (file === null) throw new Error(`volume "${name}" has no file "${path}"`);
    if (file.sizeBytes > volumeFileBytesMax) {
      throw new Error(`file "${path}" has ${file.sizeBytes} bytes, more than ${volumeFileBytesMax}`);
    }
    return file.text;
  }

  async removeVolumes(podUid: string): Promise<void> {
    this.#volumes.delete(podUid);
    this.#images.delete(podUid);
    if (this.#base !== '') await removeTree(join(this.#base, 'pods', safeName(podUid)));
  }

  /**
   * Creates the root of a container, in addition to the files of its image. Mounts are links in it, so that
   * processes find them. If a volume is mounted over a file, the file is replaced.
   */
  async makeRoot(
    container: string,
    podUid: string,
    mounts: readonly Mount[],
    { folders = [], files = [], workingDirectory = '', isForProcess = false }: RootContent = {},
  ): Promise<void> {
    const root = this.root(container);
    for (const folder of [...rootFolders, ...folders]) {
      const path = ContainerPath.of(folder).below(root);
      // The image can have a symbolic link here, which is kept.
      if (lstatSync(path, { throwIfNoEntry: false }) === undefined) await mkdir(path, { recursive: true });
    }
    await writeRootFiles(root, files);
    const resolvedMounts: PlacedMount[] = [];
    for (const mount of mounts) {
      const found = await this.placeMount(podUid, mount);
      const { source } = found;
      if (!existsSync(source)) await mkdir(source, { recursive: true });
      const containerPath = throughLinks(root, found.containerPath, (path) =>
        resolvedMounts.some((each) => each.containerPath.equals(path)),
      );
      resolvedMounts.push({ ...found, containerPath });
      await linkMount(root, { ...found, containerPath }, isForProcess);
    }
    this.#mounts.set(container, resolvedMounts);
    await makeWorkingDirectory(root, ContainerPath.of(workingDirectory), resolvedMounts);
  }

  async removeRoot(container: string): Promise<void> {
    this.#mounts.delete(container);
    if (this.#base !== '') await removeTree(this.root(container));
  }

  /** Returns the last `bytesMax` bytes of a file in a container. Returns an empty string if it cannot be read. */
  read(container: string, path: string, bytesMax: number): string {
    const whole = ContainerPath.of(path);
    const mount = mountAt(whole, this.mounts(container));
    const rest = mount === undefined ? whole : whole.from(mount.containerPath);
    return readEndWithin(mount?.source ?? this.root(container), rest.text, bytesMax)?.text ?? '';
  }

  /**
   * Deletes everything except for persistent volumes and host paths, synchronously. With `isInUse`, containers can
   * still change the folders for a moment. `rm` never follows a link that replaces a folder meanwhile, but Node.js can.
   */
  close(isInUse = false): void {
    if (this.#base === '') return;
    if (isInUse) spawnSync('rm', ['-rf', '--', this.#base], { stdio: 'ignore' });
    else removeTreeSync(this.#base);
    const parent = dirname(this.#base);
    if (existsSync(parent) && readdirSync(parent).length === 0) rmSync(parent, { recursive: true, force: true });
  }
}

/** Creates a folder that all users of containers can write, whatever the umask is. Leaves an existing one as it is. */
async function makeOpenFolder(path: string): Promise<void> {
  if ((await mkdir(path, { recursive: true })) !== undefined) await chmod(path, 0o777);
}

/** Returns a name that is safe to use in a path. */
function safeName(name: string): string {
  const safe = name.replaceAll(/[^A-Za-z0-9._-]/g, (character) => `%${character.charCodeAt(0).toString(16)}`);
  return safe === '.' || safe === '..' || safe === '' ? `%${safe}` : nameOnMachine(safe);
}

/** Returns the part of a volume that is mounted. Throws if it is outside of the volume. */
function subPathOf(path: string, subPath: string, isReplaced: boolean): string {
  if (subPath === '') return path;
  const way = ContainerPath.of(subPath);
  const isOutside = /^(?:\/|\.\.(?:\/|$))/.test(posix.normalize(subPath));
  const resolved = isOutside ? null : resolvedWithin(path, way);
  if (resolved === null) throw new Error(`subPath "${subPath}" leads out of its volume`);
  return isReplaced ? way.below(path) : resolved;
}

function placeImage(path: string, { containerPath, subPath, image }: Mount): PlacedMount {
  const source = subPath === '' ? path : resolvedWithin(path, ContainerPath.of(subPath));
  if (source === null || !existsSync(source)) throw new Error(`image "${image?.name}" has no "${subPath}"`);
  return {
    containerPath: ContainerPath.of(containerPath),
    source,
    isReadOnly: true,
    isInMemory: false,
    isData: true,
  };
}
