/**
 * Runs in the worker thread of a container, and maps the paths of its Unix sockets to the container's files. So it
 * shares the sockets in a volume with the other containers of its pod, and reaches no socket of the machine. Socket
 * names that are not files belong to the pod's network.
 */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { requireInternals } from '../../../platform/nodejs/internals.ts';
import { replace } from '../../../platform/nodejs/patch.ts';
import { errorNumber } from '../../../platform/nodejs/sockets/socket-handles.ts';
import type { PodPaths } from './pod-paths.ts';

interface PipeHandle {
  bind(path: string): number;
  connect(request: { oncomplete(status: number, ...rest: unknown[]): void }, path: string): number | undefined;
  close(...args: unknown[]): void;
}

/** The originals, which reach the machine. */
const { mkdtempSync, rmdirSync, symlinkSync, unlinkSync, existsSync } = fs;
/** The abstract sockets of Linux, and the named pipes of Windows. */
const namespace = /^(?:\0|[\\/]{2}[.?][\\/]pipe[\\/])/;
/** The limit of macOS, which is a little lower than that of Linux. */
const pathBytesMax = 103;

/** `address` is that of the pod. Must be called before `os.tmpdir` is replaced. */
export function confineUnixSockets(paths: PodPaths, address: string): void {
  const prototype = requireInternals('pipe handles') as PipeHandle;
  const { bind, connect, close } = prototype;
  const temporary = tmpdir();
  const bound = new WeakMap<PipeHandle, string>();
  const inPod = (name: string): string => name.replace(namespace, `$&${address}-`);

  /** Calls `use` with a path that is short enough for a socket. */
  function withShortPath<Result>(host: string, use: (path: string) => Result): Result {
    if (Buffer.byteLength(host) <= pathBytesMax) return use(host);
    const link = join(mkdtempSync(join(temporary, 'tm-')), 'l');
    symlinkSync(dirname(host), link);
    try {
      return use(join(link, basename(host)));
    } finally {
      unlinkSync(link);
      rmdirSync(dirname(link));
    }
  }

  replace(prototype, 'bind', function (this: PipeHandle, path): number {
    if (namespace.test(path)) return bind.call(this, inPod(path));
    const found = paths.find(path, { access: 'writes', follows: false });
    if (found === null || found.isReadOnly) return errorNumber(found === null ? 'EINVAL' : 'EROFS');
    if (paths.refusal(found, 'create') !== null) return errorNumber('EACCES');
    const error = withShortPath(found.host, (short) => bind.call(this, short));
    if (error === 0) bound.set(this, found.host);
    return error;
  });
  replace(prototype, 'connect', function (this: PipeHandle, request, path): number | undefined {
    if (namespace.test(path)) return connect.call(this, request, inPod(path));
    const found = paths.find(path);
    // A socket in the project belongs to a program of the machine.
    if (found !== null && !found.isOriginal)
      return withShortPath(found.host, (short) => connect.call(this, request, short));
    setImmediate(() => request.oncomplete(errorNumber('ENOENT'), this, request, false, false));
    return 0;
  });
  replace(prototype, 'close', function (this: PipeHandle, ...args): void {
    close.apply(this, args);
    // libuv removes the file by the path that it was given, which a short one no longer is.
    const host = bound.get(this);
    if (bound.delete(this) && existsSync(host ?? '')) unlinkSync(host ?? '');
  });
}
