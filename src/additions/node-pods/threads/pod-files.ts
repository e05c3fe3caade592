/**
 * Shows a module the files of its container through `node:fs`: its volumes, its image and its own root folder. So no
 * call changes a file of the machine. This is not a security boundary: native code and the processes that a module
 * starts use the original calls.
 */

import fs from 'node:fs';
import { dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { callbackify } from 'node:util';
import { asLoader } from '../../../platform/nodejs/loader-reads.ts';
import { replace } from '../../../platform/nodejs/patch.ts';
import { errorNumber } from '../../../platform/nodejs/sockets/socket-handles.ts';
import { captureStack, framesOf } from '../../../platform/system/stack-frames.ts';
import type { Access } from '../container/container-paths.ts';
import type { FileUse } from '../container/container-user.ts';
import { globFunctions } from '../nodejs/glob.ts';
import { OriginalDescriptors } from './original-descriptors.ts';
import { type MountedPath, type PodPaths, textOf } from './pod-paths.ts';

type Call = (...args: unknown[]) => unknown;
type Style = 'sync' | 'callback' | 'promise';

/** What a call does with each of its leading arguments. With `opens`, the flags decide. */
type Use = 'reads' | 'writes' | 'opens';

const reading = 'access exists lstat opendir readdir readlink realpath stat statfs openAsBlob';
const watching = 'watch watchFile unwatchFile';
const writing =
  'appendFile chmod chown lchmod lchown lutimes mkdir mkdtemp mkdtempDisposable mkstemp rm rmdir truncate unlink utimes writeFile';

/** Streams are not listed, because they call `open`. */
const uses: Readonly<Record<string, readonly Use[]>> = {
  ...Object.fromEntries(`${reading} ${watching}`.split(' ').map((name) => [name, ['reads']])),
  ...Object.fromEntries(writing.split(' ').map((name) => [name, ['writes']])),
  open: ['opens'],
  readFile: ['opens'],
  copyFile: ['reads', 'writes'],
  cp: ['reads', 'writes'],
  link: ['reads', 'writes'],
  rename: ['writes', 'writes'],
  symlink: ['reads', 'writes'],
};

/** These calls act on a symbolic link itself. */
const keepsLink = /^(?:l(?:stat|chmod|chown|utimes|ink)|readlink|mk[ds]temp\w*|rm|rmdir|unlink|rename|symlink)$/;
/** These calls report their results in a way of their own, and return no path. */
const returnsAtOnce = /^(?:exists|watch|watchFile|unwatchFile|openAsBlob)$/;

/** Any other call that changes a path writes to it. */
const fileUses: readonly (readonly [calls: RegExp, use: FileUse])[] = [
  [/^(?:mkd|mkstemp|symlink|link)/, 'create'],
  [/^(?:rm|unlink|rename)/, 'unlink'],
  [/^l?ch(?:mod|own)$/, 'attributes'],
];
const reasons = { EROFS: 'read-only file system', EACCES: 'permission denied', EPERM: 'operation not permitted' };

/** Changes `node:fs` for this thread. The caller must then call `publishPatches`. */
export function confineFiles(paths: PodPaths): void {
  const descriptors = new OriginalDescriptors();
  const redirectMember = (holder: object, key: string, name: string, style: Style): void => {
    const own = Reflect.get(holder, key) as (Call & { readonly native?: Call }) | undefined;
    if (own === undefined) return;
    const redirected = redirect(own, name, style, paths, descriptors);
    // Such as `native`, and the symbols of `util.promisify`.
    Object.defineProperties(redirected, Object.getOwnPropertyDescriptors(own));
    if (own.native) Reflect.set(redirected, 'native', redirect(own.native, name, style, paths, descriptors));
    replace(holder as Record<string, Call>, key, redirected);
  };
  for (const name of Object.keys(uses)) {
    redirectMember(fs.promises, name, name, 'promise');
    redirectMember(fs, name, name, 'callback');
    redirectMember(fs, `${name}Sync`, name, 'sync');
  }
  const { glob, globSync, iterate } = globFunctions(fs, setImmediate);
  const replaceIn = (holder: object, key: string, call: unknown): unknown =>
    replace(holder as Record<string, unknown>, key, call);
  replaceIn(fs, 'glob', callbackify(glob));
  replaceIn(fs, 'globSync', globSync);
  replaceIn(fs.promises, 'glob', iterate);
}

function redirect(own: Call, name: string, style: Style, paths: PodPaths, descriptors: OriginalDescriptors): Call {
  // The module loader of Node.js also reads files outside of the hooks in pod-loader.ts.
  const isOfLoader = (): boolean =>
    framesOf(captureStack(1, redirected))[0]?.file.startsWith('node:internal/modules/') === true;
  function redirected(this: unknown, ...args: unknown[]): unknown {
    const found = (uses[name] ?? []).map((_, index) => findArgument(paths, name, index, args, isOfLoader));
    const passed = args.map((each, index) => (found[index]?.isMoved ? found[index].host : each));
    const refused = found.find((each, index) => each?.isReadOnly && isWrite(name, index, args, each));
    if (refused) return fail(fileError('EROFS', name, refused.given), style, args);
    const denial = denialOf(paths, name, args, found);
    if (denial !== null) return fail(denial, style, args);
    // It passes the path on to `open`, which must find the same file.
    if (name === 'readFile' && found[0]?.isOriginal) return asLoader(() => own.apply(this, passed))();
    const isAsGiven = name !== 'open' && found.every((each) => !each?.isMoved);
    if (isAsGiven || returnsAtOnce.test(name)) return own.apply(this, passed);
    const [first = null] = found;
    const shown = (result: unknown): unknown => {
      if (name === 'open')
        descriptors.opened(result as number, first?.isOriginal ? resolve(paths.workingDirectory, first.given) : null);
      return first?.isMoved ? shownResult(paths, name, result, first) : result;
    };
    return callWith((all) => own.apply(this, all), passed, style, { shown, explained: withGivenPaths(found) });
  }
  return redirected;
}

function findArgument(
  paths: PodPaths,
  call: string,
  index: number,
  args: readonly unknown[],
  isOfLoader: () => boolean,
): MountedPath | null {
  const text = textOf(args[index]);
  // The target of a link is not relative to the working directory.
  if (call === 'symlink' && index === 0 && !isAbsolute(text)) return null;
  const follows = followsLink(call, index, args) || /[\\/]$/.test(text);
  const use = { call, access: accessOf(call, index, args), follows, isOfLoader };
  if (!/^mk[ds]temp/.test(call)) return paths.find(args[index], use);
  // The prefix is the beginning of a name, even if a folder has that very name.
  const found = text === '' && args[index] !== '' ? null : paths.find(`${text}XXXXXX`, use);
  return found && { ...found, given: text, host: found.host.slice(0, -'XXXXXX'.length) };
}

/** Returns whether a call follows a symbolic link at the end of a path. One that must create a new file does not. */
function followsLink(call: string, index: number, [, second, third]: readonly unknown[]): boolean {
  const { O_EXCL, O_NOFOLLOW = 0, COPYFILE_EXCL } = fs.constants;
  if (call === 'cp') return index === 1;
  if (call === 'copyFile') return index === 0 || (Number(third) & COPYFILE_EXCL) === 0;
  if (call === 'mkdir') return Boolean(Reflect.get(Object(second), 'recursive'));
  const flags: unknown = call === 'open' ? second : Reflect.get(Object(call === 'readFile' ? second : third), 'flag');
  const isExclusive = typeof flags === 'number' ? (flags & (O_EXCL | O_NOFOLLOW)) !== 0 : /x/.test(textOf(flags));
  return !isExclusive && !keepsLink.test(call);
}

interface Outcomes {
  readonly shown: (result: unknown) => unknown;
  readonly explained: (error: unknown) => unknown;
}

function callWith(call: (args: unknown[]) => unknown, args: unknown[], style: Style, outcomes: Outcomes): unknown {
  const { shown, explained } = outcomes;
  if (style === 'promise')
    return (call(args) as Promise<unknown>).then(shown, (error: unknown) => Promise.reject(explained(error)));
  if (style === 'callback') {
    const at = args.findLastIndex((each) => typeof each === 'function');
    const callback = args[at] as Call;
    const done = (error: unknown, ...results: unknown[]): unknown =>
      error ? callback(explained(error)) : callback(error, ...results.map(shown));
    return call(at === -1 ? args : args.with(at, done));
  }
  try {
    return shown(call(args));
  } catch (error) {
    throw explained(error);
  }
}

function fail(error: Error, style: Style, args: readonly unknown[]): unknown {
  if (style === 'sync') throw error;
  return style === 'promise' ? Promise.reject(error) : process.nextTick(args.at(-1) as Call, error);
}

/** Replaces the paths of the machine in the result of a call. */
function shownResult(paths: PodPaths, name: string, result: unknown, first: MountedPath): unknown {
  const show = (path: unknown): unknown =>
    Buffer.isBuffer(path)
      ? Buffer.from(paths.show(path.toString(), first.isThroughAlias))
      : paths.show(path, first.isThroughAlias);
  if (name === 'readdir') return withGivenParents(result as readonly unknown[], first);
  if (name === 'mkdtempDisposable' || name === 'mkstemp')
    return Object.assign(result as object, { path: show(Reflect.get(result as object, 'path')) });
  return /^(?:realpath|readlink|mkdtemp|mkdir)$/.test(name) ? show(result) : result;
}

function withGivenParents(entries: readonly unknown[], { given, host }: MountedPath): readonly unknown[] {
  for (const entry of entries) {
    if (!(entry instanceof fs.Dirent)) continue;
    const below = relative(host, String(entry.parentPath));
    const parentPath = below === '' ? given : join(given, below);
    Object.assign(entry, { parentPath });
  }
  return entries;
}

/** Returns a function that makes an error name the paths that the program has passed. */
function withGivenPaths(found: readonly (MountedPath | null)[]): (error: unknown) => unknown {
  return (error) => {
    for (const each of found.filter((path) => path?.isMoved)) {
      for (const key of ['message', 'stack', 'path', 'dest']) {
        const text: unknown = Reflect.get(Object(error), key);
        if (each && typeof text === 'string') Reflect.set(error as object, key, text.split(each.host).join(each.given));
      }
    }
    return error;
  };
}

function accessOf(name: string, index: number, args: readonly unknown[]): Access {
  // A link must not lead to the project, because native code would write through it.
  if (index === 0 && /^(?:rename|link|symlink)$/.test(name)) return 'moves';
  // These reach the entries of a folder by paths of the machine.
  if (name === 'cp') return index === 0 ? 'walks' : 'moves';
  if (name === 'opendir' || (name === 'readdir' && Reflect.get(Object(args[1]), 'recursive'))) return 'walks';
  return changes(name, index, args) ? 'writes' : 'reads';
}

function isWrite(name: string, index: number, args: readonly unknown[], { given }: MountedPath): boolean {
  // A folder that exists is left as it is, so that is no error of the file system. Nor is a file that is gone already.
  if (name === 'mkdir') return !fs.existsSync(given);
  if (/^(?:rm|rmdir|unlink)$/.test(name)) return fs.lstatSync(given, { throwIfNoEntry: false }) !== undefined;
  // Through a hard link, the program could write to the file itself.
  return name === 'link' || changes(name, index, args);
}

function changes(name: string, index: number, [, options]: readonly unknown[]): boolean {
  const use = uses[name]?.[index];
  if (use !== 'opens') return use === 'writes';
  const flags: unknown = name === 'open' ? options : Reflect.get(Object(options), 'flag');
  const { O_WRONLY, O_RDWR, O_CREAT, O_TRUNC } = fs.constants;
  if (typeof flags === 'number') return (flags & (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC)) !== 0;
  return typeof flags === 'string' && /[wa+]/.test(flags);
}

/** Returns the error for a change that the user of the container may not make. */
function denialOf(
  paths: PodPaths,
  name: string,
  args: readonly unknown[],
  found: readonly (MountedPath | null)[],
): Error | null {
  const [first] = found;
  if (uses[name]?.[0] === 'opens' && first && !paths.mayRead(first)) return fileError('EACCES', 'open', first.given);
  const asksToWrite = name === 'access' && (Number(args[1]) & fs.constants.W_OK) !== 0;
  for (const [index, each] of found.entries()) {
    if (each === null || !(asksToWrite || changes(name, index, args))) continue;
    const use = fileUses.find(([names]) => names.test(name))?.[1] ?? 'write';
    const code = paths.refusal(each, use);
    const needed = name === 'access' ? each.given : dirname(each.given);
    // The call itself reports a path that does not exist.
    if (
      code !== null &&
      (/^(?:mkdir|cp)$/.test(name) || fs.existsSync(needed)) &&
      (asksToWrite || isWrite(name, index, args, each))
    )
      return fileError(code, name.endsWith('File') ? 'open' : name, each.given);
  }
  return null;
}

function fileError(code: keyof typeof reasons, syscall: string, path: string): Error {
  const error = new Error(`${code}: ${reasons[code]}, ${syscall} '${path}'`);
  return Object.assign(error, { errno: errorNumber(code), code, syscall, path });
}
