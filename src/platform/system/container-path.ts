import { join, posix } from 'node:path';
import { nameOnMachine } from './file-names.ts';

/**
 * An absolute path in a container, a volume or an image, without `.` and `..`. Paths of the machine are strings, and
 * this is not one, so the compiler keeps it away from node:fs and node:path. `below` is the only way between the two.
 */
export class ContainerPath {
  static readonly root = new ContainerPath([]);
  readonly parts: readonly string[];

  private constructor(parts: readonly string[]) {
    this.parts = parts;
  }

  /** Reads a path with slashes. A relative one begins at the root, and `..` never leads above it. */
  static of(text: string): ContainerPath {
    return ContainerPath.root.join(text);
  }

  /** The path as programs in the container write it. */
  get text(): string {
    return `/${this.parts.join('/')}`;
  }

  get isRoot(): boolean {
    return this.parts.length === 0;
  }

  /** The root is its own parent. */
  get parent(): ContainerPath {
    return new ContainerPath(this.parts.slice(0, -1));
  }

  /** Appends a path with slashes, even if it is absolute. */
  join(text: string): ContainerPath {
    const whole = posix.join(this.text, text);
    return new ContainerPath(whole.split('/').filter((part) => part !== ''));
  }

  equals(other: ContainerPath): boolean {
    return this.parts.length === other.parts.length && this.isWithin(other);
  }

  /** Returns whether this is `folder` or inside of it. */
  isWithin(folder: ContainerPath): boolean {
    return folder.parts.every((part, index) => part === this.parts[index]);
  }

  /** Returns this path as if `folder`, which contains it, were the root. */
  from(folder: ContainerPath): ContainerPath {
    return new ContainerPath(this.parts.slice(folder.parts.length));
  }

  /** Returns the path on the machine, given the folder that is the root. Only symbolic links can lead out of it. */
  below(folder: string): string {
    return join(folder, ...this.parts.map(nameOnMachine));
  }
}

/** A folder or file of the machine that a container sees at a path. */
export interface MountPoint {
  readonly containerPath: ContainerPath;
  readonly source: string;
}

/** Returns the innermost mount that contains a path. */
export function mountAt<Mount extends MountPoint>(path: ContainerPath, mounts: readonly Mount[]): Mount | undefined {
  const around = mounts.filter(({ containerPath }) => path.isWithin(containerPath));
  return around.toSorted((left, right) => right.containerPath.parts.length - left.containerPath.parts.length)[0];
}

/** Returns where a file of a container is on the machine: in a mount, or below `root`. */
export function machinePathOf(path: ContainerPath, root: string, mounts: readonly MountPoint[]): string {
  const mount = mountAt(path, mounts);
  return mount === undefined ? path.below(root) : path.from(mount.containerPath).below(mount.source);
}

/** Returns a mount as plain data, for another thread or for a specification. */
export function withPathAsText<Mount extends { readonly containerPath: ContainerPath }>(
  mount: Mount,
): Omit<Mount, 'containerPath'> & { readonly containerPath: string } {
  return { ...mount, containerPath: mount.containerPath.text };
}
