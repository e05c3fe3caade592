/** A cluster in a process of its own, so that its memory can be told from that of its clients. */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export interface Target {
  readonly url: string;
  readonly token: string;
  readonly authority: string;
  readonly endpoint: string;
  readonly credentials: { readonly ca: string; readonly cert: string; readonly key: string };
  /** The revision before the data was stored. */
  readonly firstRevision: number;
  readonly lease: number;
}

export class LoadedCluster implements AsyncDisposable {
  /** The process is killed, so it cannot remove its temporary files. */
  readonly #folder = mkdtempSync(join(tmpdir(), 'threemaster-load-'));
  readonly #child: ChildProcess;
  readonly #exited: Promise<unknown>;
  #last: Promise<unknown>;

  /** `root` is the folder of a built release. */
  constructor(root = '.') {
    const env = { ...process.env, TMPDIR: this.#folder };
    this.#child = fork('test/support/cases/loads/cluster-process.mjs', [root], { env, execArgv: [] });
    this.#exited = once(this.#child, 'exit');
    this.#last = this.#reply();
  }

  /** Starts to measure the memory. */
  begin(): Promise<Target> {
    return this.ask('begin');
  }

  /** Resolves with the bytes by which the process was at most larger than at `begin`. */
  growth(): Promise<number> {
    return this.ask('growth');
  }

  /** Runs a command of cluster-process.mjs, after the earlier ones. */
  ask<Result>(command: string): Promise<Result> {
    const result = this.#last.then(() => {
      this.#child.send(command);
      return this.#reply<Result>();
    });
    this.#last = result;
    return result;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#exited;
    rmSync(this.#folder, { recursive: true, force: true });
  }

  async #reply<Result>(): Promise<Result> {
    const message = await Promise.race([once(this.#child, 'message'), this.#exited.then(() => null)]);
    if (message === null) throw new Error('the process of the cluster has ended');
    return message[0].result;
  }
}
