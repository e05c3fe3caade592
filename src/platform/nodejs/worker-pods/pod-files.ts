/**
 * Shows a module the volumes of its pod through `node:fs`, so that it and its packages find the token of the service
 * account, ConfigMaps and data at their mount paths. All other paths are those of the machine. This is not a security
 * boundary: native code, threads and processes that a module starts use the original calls.
 */
import fs from 'node:fs';
import { dirname, posix, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ContainerStartup } from '../../../kubernetes/ports/container-thread.ts';
import { ContainerPath, mountAt } from '../../system/container-path.ts';
import { replace } from '../patch.ts';
import { errorNumber } from '../sockets/socket-handles.ts';

type Call = (...args: unknown[]) => unknown;
type Mount = Omit<ContainerStartup['mounts'][number], 'containerPath'> & { readonly containerPath: ContainerPath };

/** What a call does with each of its leading arguments. With `opens`, the flags decide. */
type Use = 'reads' | 'writes' | 'opens' | 'none';

const reading = 'access exists glob lstat opendir readdir readFile readlink realpath stat statfs openAsBlob';
const watching = 'watch watchFile unwatchFile';
const writing = 'appendFile chmod chown lchown lutimes mkdir mkdtemp rm rmdir truncate unlink utimes writeFile';

/** Streams are not listed, because they call `open`. */
const uses: Readonly<Record<string, readonly Use[]>> = {
  ...Object.fromEntries(`${reading} ${watching}`.split(' ').map((name) => [name, ['reads']])),
  ...Object.fromEntries(writing.split(' ').map((name) => [name, ['writes']])),
  open: ['opens'],
  copyFile: ['reads', 'writes'],
  cp: ['reads', 'writes'],
  link: ['reads', 'writes'],
  rename: ['writes', 'writes'],
  symlink: ['reads', 'writes'],
};

/** These calls return a path. */
const returnsPath: ReadonlySet<string> = new Set(['realpath', 'readlink', 'mkdtemp', 'mkdir']);

/** Changes `node:fs` for this thread. The caller must then call `publishPatches`. */
export function mountVolumes(startup: ContainerStartup, moduleUrl: string): void {
  if (startup.mounts.length === 0) return;
  const volumes = new Volumes(startup, moduleUrl);
  const redirectMember = (holder: object, key: string, name: string, style: Style): void => {
    const own = Reflect.get(holder, key) as (Call & { readonly native?: Call }) | undefined;
    if (own === undefined) return;
    const redirected = redirect(own, name, style, volumes);
    // Such as `native`, and the symbols of `util.promisify`.
    Object.defineProperties(redirected, Object.getOwnPropertyDescriptors(own));
    if (own.native !== undefined) Reflect.set(redirected, 'native', redirect(own.native, name, style, volumes));
    replace(holder as Record<string, Call>, key, redirected);
  };
  for (const name of Object.keys(uses)) {
    redirectMember(fs.promises, name, name, 'promise');
    redirectMember(fs, name, name, 'callback');
    redirectMember(fs, `${name}Sync`, name, 'sync');
  }
}

type Style = 'sync' | 'callback' | 'promise';

function redirect(own: Call, name: string, style: Style, volumes: Volumes): Call {
  return function (this: unknown, ...args): unknown {
    const found = (uses[name] ?? []).map((_, index) => volumes.find(args[index]));
    if (found.every((each) => each === null)) return own.apply(this, args);
    const callback = args.at(-1) as Call;
    const refused = found.find((each, index) => each?.mount.isReadOnly && isWrite(name, index, args, each));
    if (refused) {
      const error = readOnlyError(name, refused.given);
      if (style === 'sync') throw error;
      return style === 'promise' ? Promise.reject(error) : process.nextTick(callback, error);
    }
    const passed = args.map((each, index) => found[index]?.host ?? each);
    if (!returnsPath.has(name)) return own.apply(this, passed);
    const shown = (path: unknown): unknown => volumes.show(path);
    if (style === 'sync') return shown(own.apply(this, passed));
    if (style === 'promise') return (own.apply(this, passed) as Promise<unknown>).then(shown);
    return own.call(this, ...passed.slice(0, -1), (error: unknown, path: unknown) => callback(error, shown(path)));
  };
}

function isWrite(name: string, index: number, [, flags]: readonly unknown[], { host }: MountedPath): boolean {
  // A folder that exists is left as it is, so that is no error of the file system.
  if (name === 'mkdir') return !fs.existsSync(host);
  const use = uses[name]?.[index];
  if (use !== 'opens') return use === 'writes';
  const { O_WRONLY, O_RDWR } = fs.constants;
  return typeof flags === 'number' ? (flags & (O_WRONLY | O_RDWR)) !== 0 : /[wa+]/.test(stringOr(flags));
}

function stringOr(value: unknown): string {
  return typeof value === 'string' ? value : '';
}

function readOnlyError(syscall: string, path: string): Error {
  const error = new Error(`EROFS: read-only file system, ${syscall} '${path}'`);
  return Object.assign(error, { errno: errorNumber('EROFS'), code: 'EROFS', syscall, path });
}

interface MountedPath {
  readonly given: string;
  readonly host: string;
  readonly mount: Mount;
}

class Volumes {
  readonly #mounts: readonly Mount[];
  /**
   * The folders of the machine that a mount around them does not hide, such as one at /tmp: the code of the program,
   * and the volumes themselves, whose paths Node.js passes from one of its functions to the next.
   */
  readonly #kept: readonly ContainerPath[];
  /** The folders of the volumes on the machine, also without symbolic links. */
  readonly #sources: readonly (readonly [string, Mount])[];

  constructor({ mounts, root }: ContainerStartup, moduleUrl: string) {
    this.#mounts = mounts.map((mount) => ({ ...mount, containerPath: ContainerPath.of(mount.containerPath) }));
    const real = (path: string): string => (fs.existsSync(path) ? fs.realpathSync(path) : path);
    this.#sources = this.#mounts.flatMap((mount) =>
      [mount.source, real(mount.source)].map((at) => [at, mount] as const),
    );
    const code = moduleUrl.startsWith('file:') ? [dirname(fileURLToPath(moduleUrl))] : [];
    this.#kept = [root, ...code, ...this.#sources.map(([source]) => source)].flatMap((each) => absolute(each) ?? []);
  }

  /** Returns where an argument of a call leads, or null if it is no path in a volume. */
  find(argument: unknown): MountedPath | null {
    const given = textOf(argument);
    const path = absolute(given);
    const mount = path === null ? undefined : mountAt(path, this.#mounts);
    if (path === null || mount === undefined) return null;
    const { containerPath, source } = mount;
    const isKept = (folder: ContainerPath): boolean =>
      path.isWithin(folder) && folder.parts.length >= containerPath.parts.length;
    const packages = given.split(/(?<=node_modules)[\\/]/)[0] ?? '';
    if (this.#kept.some(isKept) || (packages !== given && fs.existsSync(packages))) return null;
    // The prefix of `mkdtemp` can end with a slash.
    const end = /[\\/]$/.test(given) ? sep : '';
    return { given, host: path.from(containerPath).below(source) + end, mount };
  }

  /** Returns a path of the machine as the program knows it. */
  show(path: unknown): unknown {
    if (typeof path !== 'string') return path;
    const [source, mount] = this.#sources.find(([each]) => `${path}${sep}`.startsWith(`${each}${sep}`)) ?? [];
    return mount?.containerPath.join(path.slice(source?.length).replaceAll(sep, posix.sep)).text ?? path;
  }
}

function textOf(argument: unknown): string {
  if (argument instanceof URL) return argument.protocol === 'file:' ? decodeURIComponent(argument.pathname) : '';
  return Buffer.isBuffer(argument) ? argument.toString() : stringOr(argument);
}

/** Returns null for a relative path. On Windows, `node:path` gives the paths of a pod backslashes and a drive. */
function absolute(text: string): ContainerPath | null {
  const path = sep === posix.sep ? text : text.replaceAll(sep, posix.sep).replace(/^\/?[a-z]:(?=\/)/i, '');
  return path.startsWith('/') ? ContainerPath.of(path) : null;
}
