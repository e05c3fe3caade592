/**
 * Maps the paths of a container to paths on the machine. Mounts, `..` and symbolic links have the same meaning as in a
 * container, so no path leads out of its root and its mounts.
 */

import { lstatSync, readlinkSync } from 'node:fs';
import type { ContainerStartup } from '../../../kubernetes/ports/container-thread.ts';
import type { MountPoint } from '../../../platform/system/container-path.ts';
import { ContainerPath, machinePathOf, mountAt } from '../../../platform/system/container-path.ts';
import { system } from '../../../platform/system/system.ts';
import { ContainerUser, type FileUse } from './container-user.ts';

export interface ResolvedPath {
  /** The path on the machine. */
  readonly host: string;
  /** Without symbolic links. */
  readonly path: ContainerPath;
  readonly isReadOnly: boolean;
  readonly isInMemory: boolean;
  /** Returns the error code if the user may not do that. Absent in a volume. */
  readonly refusal?: (use: FileUse) => ReturnType<ContainerUser['refusal']>;
}

type Mount = Omit<ContainerStartup['mounts'][number], 'containerPath'> & MountPoint;

/**
 * How a path is used. `moves` changes a folder with everything in it, and `walks` reads a folder with everything in it.
 */
export type Access = 'reads' | 'walks' | 'writes' | 'moves';

/** Returns the place on the machine for a path that is neither in the root nor in a volume, or null. */
export type Overlay = (path: ContainerPath, access: Access) => string | null;

const linksMax = 40;

export class ContainerPaths {
  readonly #root: string;
  readonly #mounts: readonly Mount[];
  readonly #onlyWritableFile: string | null;
  readonly #overlay: Overlay;
  readonly #user: ContainerUser;

  constructor(
    {
      root,
      mounts,
      onlyWritableFile,
      user,
      start,
    }: Pick<ContainerStartup, 'root' | 'mounts' | 'onlyWritableFile' | 'user' | 'start'>,
    overlay: Overlay = () => null,
  ) {
    this.#overlay = overlay;
    this.#user = new ContainerUser(user, start.type === 'shell' ? start.project.place : null);
    this.#root = root;
    this.#onlyWritableFile = onlyWritableFile;
    this.#mounts = mounts.map((mount) => ({ ...mount, containerPath: ContainerPath.of(mount.containerPath) }));
  }

  /**
   * Finds a path relative to `folder`. With `follow`, a symbolic link at the end of the path is followed, too. Throws
   * ELOOP.
   */
  find(folder: string, path: string, follow = true, access: Access = 'reads'): ResolvedPath {
    const waiting = `${path.startsWith('/') ? '' : folder}/${path}`.split('/').filter(isPart);
    let at = ContainerPath.root;
    let links = 0;
    for (let part = waiting.shift(); part !== undefined; part = waiting.shift()) {
      if (part === '..') {
        at = at.parent;
        continue;
      }
      const next = at.join(part);
      const target = waiting.length > 0 || follow ? this.#linkAt(next) : null;
      if (target === null) {
        at = next;
        continue;
      }
      links += 1;
      if (links > linksMax) throw Object.assign(new Error('too many levels of symbolic links'), { code: 'ELOOP' });
      if (target.startsWith('/')) at = ContainerPath.root;
      waiting.unshift(...target.split('/').filter(isPart));
    }
    return this.#placeOf(at, access);
  }

  #linkAt(path: ContainerPath): string | null {
    if (this.#mounts.some(({ containerPath }) => containerPath.equals(path))) return null;
    const host = this.#overlay(path, 'reads') ?? machinePathOf(path, this.#root, this.#mounts);
    return lstatSync(host, { throwIfNoEntry: false })?.isSymbolicLink() === true ? readlinkSync(host) : null;
  }

  #placeOf(path: ContainerPath, access: Access): ResolvedPath {
    const host = this.#overlay(path, access);
    const mount = host === null ? mountAt(path, this.#mounts) : undefined;
    const place = { host: host ?? machinePathOf(path, this.#root, this.#mounts), path };
    if (mount !== undefined) return { isReadOnly: mount.isReadOnly, isInMemory: mount.isInMemory, ...place };
    const refusal: ResolvedPath['refusal'] = (use) => this.#user.refusal(path.text, use);
    return { isReadOnly: !this.#isWritable(path.text), isInMemory: false, refusal, ...place };
  }

  #isWritable(path: string): boolean {
    return isWritableInRoot(path, this.#onlyWritableFile);
  }
}

/** Returns whether a path outside of all mounts can be written. /dev is writable in every container. */
export function isWritableInRoot(path: string, onlyWritableFile: string | null): boolean {
  return onlyWritableFile === null || path === onlyWritableFile || path.startsWith('/dev/');
}

/** Throws EPERM on Windows, even for users who may make links: it would rewrite the target as a path of the machine. */
export function mustHaveLinks(): void {
  if (!system.hasSymbolicLinks) throw Object.assign(new Error('there are no symbolic links'), { code: 'EPERM' });
}

function isPart(part: string): boolean {
  return part !== '' && part !== '.';
}
