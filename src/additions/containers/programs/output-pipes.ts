/**
 * Real pipes for the output of processes. Those of Node.js are sockets, which Linux cannot open by a path, so writing
 * to /dev/stdout would fail. `cat` copies from the pipes to such sockets, because a thread cannot safely hand a
 * descriptor that it has opened to a stream: both would close it.
 */
import { type ChildProcess, spawnSync } from 'node:child_process';
import { closeSync, constants, mkdtempSync, openSync, unlinkSync } from 'node:fs';
import { join } from 'node:path';
import { searchPath, startTree } from '../../../platform/system/processes.ts';

/** Each call of `mkfifo` costs as much as the start of a program. */
const pipesPerBatch = 32;

export class OutputPipes {
  readonly #folder: string;
  readonly #unused: string[] = [];
  #pipesFolder: string | undefined;

  /** `folder` is removed with the node. */
  constructor(folder: string) {
    this.#folder = folder;
  }

  /**
   * Calls `start` with the descriptors for the standard output and error of a program. Returns its result, and the
   * process whose streams have the output. That ends when no process can write any more. Returns null without `mkfifo`.
   */
  open<Started>(start: (stdout: number, stderr: number) => Started): { started: Started; relay: ChildProcess } | null {
    if (this.#unused.length === 0 && !this.#make()) return null;
    const descriptors: number[] = [];
    const open = (path: string, flags: number): number => {
      const descriptor = openSync(path, flags);
      descriptors.push(descriptor);
      return descriptor;
    };
    const nextPipe = (): { readonly read: number; readonly write: number } => {
      const path = this.#unused.pop() ?? '';
      // Opening one end waits for the other, unless a descriptor has both.
      open(path, constants.O_RDWR);
      const ends = { read: open(path, constants.O_RDONLY), write: open(path, constants.O_WRONLY) };
      unlinkSync(path);
      return ends;
    };
    try {
      const stdout = nextPipe();
      const stderr = nextPipe();
      const relay = startTree(['/bin/sh', '-c', 'cat <&3 & cat <&4 >&2; wait'], {
        env: { PATH: searchPath() },
        stdio: ['ignore', 'pipe', 'pipe', stdout.read, stderr.read],
      });
      relay.on('error', () => {});
      return { started: start(stdout.write, stderr.write), relay };
    } finally {
      for (const descriptor of descriptors) closeSync(descriptor);
    }
  }

  #make(): boolean {
    const folder = (this.#pipesFolder ??= mkdtempSync(join(this.#folder, 'pipes-')));
    const paths = Array.from({ length: pipesPerBatch }, (_, index) => join(folder, String(index)));
    // The folder keeps other users out. A program that changes its user can still open its own output.
    if (spawnSync('mkfifo', ['-m', '666', ...paths], { stdio: 'ignore' }).status !== 0) return false;
    this.#unused.push(...paths);
    return true;
  }
}
