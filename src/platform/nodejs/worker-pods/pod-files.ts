/**
 * Shows a module the volumes of its pod through `node:fs`, so that it and its packages find the token of the service
 * account, ConfigMaps and data at their mount paths, and relative paths begin at its working directory. All other
 * paths are those of the machine. This is not a security boundary: native code, threads and processes that a module
 * starts use the original calls.
 */
import fs from 'node:fs';
import { join, relative } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { callbackify } from 'node:util';
import type { Access } from '../../../programs/container/container-paths.ts';
import { globFunctions } from '../glob.ts';
import { replace } from '../patch.ts';
import { errorNumber } from '../sockets/socket-handles.ts';
import type { MountedPath, PodPaths } from './pod-paths.ts';

type Call = (...args: unknown[]) => unknown;

/** What a call does with each of its leading arguments. With `opens`, the flags decide. */
type Use = 'reads' | 'writes' | 'opens' | 'none';

const reading = 'access exists lstat opendir readdir readFile readlink realpath stat statfs openAsBlob';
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

/** These calls return paths. */
const returnsPath: ReadonlySet<string> = new Set(['realpath', 'readlink', 'mkdtemp', 'mkdir', 'readdir']);

/** Changes `node:fs` for this thread. The caller must then call `publishPatches`. */
export function mountVolumes(volumes: PodPaths): void {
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
  if (!('glob' in fs)) return;
  const { glob, globSync, iterate } = globFunctions(fs, setImmediate);
  const replaceIn = (holder: object, key: string, call: unknown): unknown =>
    replace(holder as Record<string, unknown>, key, call);
  replaceIn(fs, 'glob', callbackify(glob));
  replaceIn(fs, 'globSync', globSync);
  replaceIn(fs.promises, 'glob', iterate);
}

type Style = 'sync' | 'callback' | 'promise';

function redirect(own: Call, name: string, style: Style, volumes: PodPaths): Call {
  return function (this: unknown, ...args): unknown {
    // The target of a link is not relative to the working directory.
    const isVerbatim = (index: number): boolean => index === 0 && name === 'symlink';
    const found = (uses[name] ?? []).map((_, index) =>
      volumes.find(args[index], { access: accessOf(name, index, args), canBeRelative: !isVerbatim(index) }),
    );
    if (found.every((each) => each === null)) return own.apply(this, args);
    const callback = args.at(-1) as Call;
    const refused = found.find((each, index) => each?.isReadOnly && isWrite(name, index, args, each));
    if (refused) {
      const error = readOnlyError(name, refused.given);
      if (style === 'sync') throw error;
      return style === 'promise' ? Promise.reject(error) : process.nextTick(callback, error);
    }
    const passed = args.map((each, index) => found[index]?.host ?? each);
    if (!returnsPath.has(name)) return own.apply(this, passed);
    const [first = null] = found;
    const shown = (result: unknown): unknown =>
      Array.isArray(result) && first !== null
        ? withGivenParents(result, first)
        : volumes.show(result, first?.isThroughAlias);
    if (style === 'sync') return shown(own.apply(this, passed));
    if (style === 'promise') return (own.apply(this, passed) as Promise<unknown>).then(shown);
    return own.call(this, ...passed.slice(0, -1), (error: unknown, path: unknown) => callback(error, shown(path)));
  };
}

/** With the path on the machine, a program that removes the entries of a folder would reach the files of the user. */
function withGivenParents(entries: readonly unknown[], { given, host }: MountedPath): readonly unknown[] {
  for (const entry of entries) {
    if (!(entry instanceof fs.Dirent)) continue;
    const below = relative(host, String(entry.parentPath));
    const parentPath = below === '' ? given : join(given, below);
    Object.assign(entry, { parentPath }, Object.hasOwn(entry, 'path') && { path: parentPath });
  }
  return entries;
}

function accessOf(name: string, index: number, args: readonly unknown[]): Access {
  // A link must not lead to the project, because the program can write through it.
  if (index === 0 && /^(?:rename|link|symlink)$/.test(name)) return 'moves';
  // These reach the entries of a folder by paths of the machine.
  if (name === 'cp' || name === 'opendir') return 'moves';
  if (name === 'readdir' && Reflect.get(Object(args[1]), 'recursive')) return 'walks';
  return changes(name, index, args) ? 'writes' : 'reads';
}

function isWrite(name: string, index: number, args: readonly unknown[], { host }: MountedPath): boolean {
  // A folder that exists is left as it is, so that is no error of the file system.
  return name === 'mkdir' ? !fs.existsSync(host) : changes(name, index, args);
}

function changes(name: string, index: number, [, flags]: readonly unknown[]): boolean {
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
