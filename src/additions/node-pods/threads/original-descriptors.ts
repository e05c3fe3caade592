/**
 * Keeps a container on a worker thread from changing the user's files through a file descriptor. When a file of the
 * image is opened for reading, it is the real file on the machine. Its descriptor could still change the file's mode,
 * owner and times, so those calls are made with the path instead, which applies them to the container's writable layer.
 */
import fs from 'node:fs';
import type { FileHandle } from 'node:fs/promises';
import { replace } from '../../../platform/nodejs/patch.ts';

type Calls = Record<string, (...args: unknown[]) => unknown>;

const changes = ['chmod', 'chown', 'utimes'];

export class OriginalDescriptors {
  readonly #paths = new Map<unknown, string>();

  /** Changes `node:fs` for this thread. */
  constructor() {
    const calls = fs as unknown as Calls;
    const paths = this.#paths;
    for (const name of changes.flatMap((each) => [each, `${each}Sync`])) {
      const own = calls[`f${name}`];
      replace(calls, `f${name}`, (descriptor, ...rest) =>
        paths.has(descriptor) ? calls[name]?.(paths.get(descriptor), ...rest) : own?.(descriptor, ...rest),
      );
    }
    for (const name of ['close', 'closeSync']) {
      const own = calls[name];
      replace(calls, name, (descriptor, ...rest) => {
        paths.delete(descriptor);
        return own?.(descriptor, ...rest);
      });
    }
  }

  /** Records the result of `open`. `path` is null for a file of the container. */
  opened(file: number | FileHandle, path: string | null): void {
    const descriptor = typeof file === 'number' ? file : file.fd;
    if (path === null) return void this.#paths.delete(descriptor);
    this.#paths.set(descriptor, path);
    if (typeof file === 'number') return undefined;
    (file as unknown as NodeJS.EventEmitter).once('close', () => this.#paths.delete(descriptor));
    const byPath = fs.promises as unknown as Calls;
    for (const name of changes) replace(file as unknown as Calls, name, (...rest) => byPath[name]?.(path, ...rest));
    return undefined;
  }
}
