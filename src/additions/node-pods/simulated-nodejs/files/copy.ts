/** `fs.cp` of a simulated process. As in Node.js, it consists of other calls, so a kill can leave half a copy. */
import type fs from 'node:fs';
import { basename, dirname, isAbsolute, join, posix, resolve } from 'node:path';
import { checkArguments } from './fs-checks.ts';
import { pathOf } from './fs-values.ts';

/** Yields the answer of `filter` for each entry, which can be a Promise, and gets its value back. */
type Steps = Generator<unknown, void, unknown>;

interface CopyFunctions {
  readonly cp: (...args: unknown[]) => Promise<void>;
  readonly cpSync: (...args: unknown[]) => void;
}

/** `wait` resolves after the time that a call takes. */
export function copyFunctions(own: typeof fs, wait: () => Promise<void>): CopyFunctions {
  const stepsOf = ([from, to, options]: unknown[]): Steps => {
    const hasFilter = typeof (options as fs.CopyOptions | undefined)?.filter === 'function';
    checkArguments('cp', [from, to, hasFilter ? { ...(options as object), filter: undefined } : options]);
    return copy(own, pathOf(from), pathOf(to), options ?? {});
  };
  const finish = async (steps: Steps): Promise<void> => {
    for (let step = steps.next(); !step.done; step = steps.next(await step.value)) await wait();
  };
  return {
    cp: (...args) => finish(stepsOf(args)),
    cpSync(...args): void {
      const steps = stepsOf(args);
      for (let step = steps.next(); !step.done; step = steps.next(step.value))
        if (step.value instanceof Promise) {
          const message = 'Expected boolean to be returned from the "filter" function but got an instance of Promise.';
          throw Object.assign(new TypeError(message), { code: 'ERR_INVALID_RETURN_VALUE' });
        }
    },
  };
}

function* copy(own: typeof fs, from: string, to: string, options: fs.CopyOptions): Steps {
  const { filter = () => true, dereference, recursive, force = true, errorOnExist, preserveTimestamps } = options;
  if (!(yield filter(from, to))) return;
  const stat = dereference ? own.statSync : own.lstatSync;
  const source = stat(from);
  const former = stat(to, { throwIfNoEntry: false });
  if (former?.ino === source.ino && former.dev === source.dev)
    throw copyError('CP_EINVAL', 'src and dest cannot be the same', to);
  if (former !== undefined && former.isDirectory() !== source.isDirectory())
    throw copyError(
      source.isDirectory() ? 'CP_DIR_TO_NON_DIR' : 'CP_NON_DIR_TO_DIR',
      `cannot overwrite ${to} with ${from}`,
      to,
    );
  if (source.isDirectory() && isWithin(realPathOf(own, to), own.realpathSync(from)))
    throw copyError('CP_EINVAL', `cannot copy ${from} to a subdirectory of self ${to}`, to);
  if (source.isDirectory() && !recursive) throw copyError('EISDIR', `${from} is a directory (not copied)`, from);
  own.mkdirSync(dirname(to), { recursive: true });
  if (source.isDirectory()) {
    if (former === undefined) own.mkdirSync(to);
    for (const name of own.readdirSync(from)) yield* copy(own, join(from, name), join(to, name), options);
    if (former === undefined) own.chmodSync(to, source.mode);
  } else if (source.isSymbolicLink()) {
    copyLink(own, from, to, options);
  } else if (former === undefined || force) {
    if (former !== undefined) own.unlinkSync(to);
    own.copyFileSync(from, to, options.mode);
    own.chmodSync(to, source.mode);
    if (preserveTimestamps) own.utimesSync(to, source.atime, source.mtime);
  } else if (errorOnExist) throw copyError('CP_EEXIST', `${to} already exists`, to);
}

function copyLink(own: typeof fs, from: string, to: string, { verbatimSymlinks }: fs.CopyOptions): void {
  const given = own.readlinkSync(from);
  const target = verbatimSymlinks || isAbsolute(given) ? given : resolve(dirname(from), given);
  if (own.lstatSync(to, { throwIfNoEntry: false })?.isSymbolicLink()) {
    const former = resolve(dirname(to), own.readlinkSync(to));
    const isFolder = own.statSync(from, { throwIfNoEntry: false })?.isDirectory() === true;
    if (isFolder && isWithin(realPathOf(own, former), realPathOf(own, target)))
      throw copyError('CP_EINVAL', `cannot copy ${target} to a subdirectory of self ${former}`, to);
    if (isFolder && isWithin(realPathOf(own, target), realPathOf(own, former)))
      throw copyError('CP_SYMLINK_TO_SUBDIRECTORY', `cannot overwrite ${former} with ${target}`, to);
    own.unlinkSync(to);
  }
  own.symlinkSync(target, to);
}

/** The end of the path need not exist. */
function realPathOf(own: typeof fs, path: string): string {
  if (own.existsSync(path) || dirname(path) === path) return own.realpathSync(path);
  return posix.join(realPathOf(own, dirname(path)), basename(path));
}

/** Both are real paths, which have slashes on every system. */
function isWithin(path: string, folder: string): boolean {
  return folder === '/' || `${path}/`.startsWith(`${folder}/`);
}

function copyError(kind: string, message: string, path: string): Error {
  return Object.assign(new Error(message), { code: `ERR_FS_${kind}`, syscall: 'cp', path });
}
