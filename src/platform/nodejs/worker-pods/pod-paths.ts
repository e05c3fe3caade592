/** Translates between the paths that the module of a container uses and those of the machine. */
import fs from 'node:fs';
import { dirname, isAbsolute, posix, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ContainerStartup, ProjectPlace } from '../../../kubernetes/ports/container-thread.ts';
import { ContainerPath, mountAt } from '../../system/container-path.ts';
import { foldersAround, withoutAlias } from '../project-paths.ts';

type Mount = Omit<ContainerStartup['mounts'][number], 'containerPath'> & { readonly containerPath: ContainerPath };

export interface MountedPath {
  readonly given: string;
  readonly host: string;
  readonly isReadOnly: boolean;
}

/** The original, because the patched one asks this file. */
const { existsSync } = fs;
const tokenFolder = /\/secrets\/kubernetes\.io\/serviceaccount$/;

export class PodPaths {
  /** Null for a pulled image, whose relative paths are those of the machine. */
  workingDirectory: string | null;
  readonly #project: ProjectPlace | null;
  readonly #realDirectory = process.cwd();
  readonly #mounts: readonly Mount[];
  /**
   * The folders of the machine that a mount around them does not hide, such as one at /tmp: the code of the program,
   * and the volumes themselves, whose paths Node.js passes from one of its functions to the next.
   */
  readonly #kept: readonly ContainerPath[];
  /** The folders of the volumes on the machine, also without symbolic links. */
  readonly #sources: readonly (readonly [string, Mount])[];

  constructor({ mounts, root, node }: ContainerStartup, moduleUrl: string) {
    this.#project = node?.project ?? null;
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
    const code = moduleUrl.startsWith('file:') ? [dirname(fileURLToPath(moduleUrl))] : [];
    const isBelowMount = (folder: string): boolean =>
      this.#mounts.some(({ containerPath }) => absolute(folder)?.parent.equals(containerPath));
    const workspace = this.#project === null ? [] : foldersAround(this.#project.folder).filter(isBelowMount);
    const kept = [root, ...code, ...workspace, ...this.#sources.map(([source]) => source)];
    this.#kept = kept.flatMap((each) => absolute(each) ?? []);
  }

  /** Whether a module can be somewhere else than its path says. */
  get canMoveModules(): boolean {
    const hasAlias = (this.#project?.alias ?? null) !== null;
    return hasAlias || this.#mounts.some(({ containerPath }) => !tokenFolder.test(containerPath.text));
  }

  /** Returns where an argument of a call leads, or null if it means the same on the machine. */
  find(argument: unknown, canBeRelative = true): MountedPath | null {
    const given = textOf(argument);
    const isRelative = !isAbsolute(given);
    if (given === '' || (isRelative && (!canBeRelative || this.workingDirectory === null))) return null;
    const whole = resolve(this.workingDirectory ?? '/', given);
    const path = this.#withoutAlias(whole);
    const mounted = this.#inVolume(path);
    const host = mounted?.host ?? (isRelative ? this.#orFormer(given, path) : path);
    if (host === (isRelative ? resolve(this.#realDirectory, given) : whole)) return null;
    // The prefix of `mkdtemp` can end with a slash.
    const end = /[\\/]$/.test(given) ? sep : '';
    return { given, host: host + end, isReadOnly: mounted?.isReadOnly ?? false };
  }

  /** Returns a path of the machine as the program knows it. */
  show<Path>(path: Path): Path | string {
    if (typeof path !== 'string') return path;
    const [source, mount] = this.#sources.find(([each]) => `${path}${sep}`.startsWith(`${each}${sep}`)) ?? [];
    return mount?.containerPath.join(path.slice(source?.length).replaceAll(sep, posix.sep)).text ?? path;
  }

  #withoutAlias(path: string): string {
    return this.#project === null ? path : withoutAlias(path, this.#project);
  }

  #orFormer(given: string, path: string): string {
    const { formerDirectory = null, workingDirectory } = this.#project ?? {};
    if (formerDirectory === null || workingDirectory !== this.workingDirectory) return path;
    const former = resolve(formerDirectory, given);
    return former !== path && !existsSync(path) && existsSync(former) ? former : path;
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
