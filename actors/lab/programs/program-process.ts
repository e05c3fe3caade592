/**
 * A program that is started again and again, as a process group of its own. It ends with this process, even if this
 * process is killed.
 */

import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { makeTemporaryFolder, removeTemporaryFolder } from '../../cluster/folder/temporary-folders.ts';
import { ClusterOptionsError } from '../../cluster/options/options.ts';
import { Guard, markVariable } from '../../io/programs/guard.ts';
import { signalTree, startTree } from '../../system/processes.ts';

export interface ProcessOptions {
  /** The program and its arguments. No shell reads them. */
  readonly program: readonly string[];
  /** The text of the file to which the variable KUBECONFIG leads. */
  readonly kubeconfig: string;
  readonly variables?: Readonly<Record<string, string>>;
  /** Is called when the program has ended, but not after `kill`. */
  readonly onExit: (code: number | null) => void;
}

const outputLinesMax = 20;

export class ProgramProcess {
  readonly #options: ProcessOptions;
  readonly #folder: string;
  readonly #guard: Guard;
  #child: ChildProcess | null = null;
  #output = '';

  static async prepare(options: ProcessOptions): Promise<ProgramProcess> {
    const folder = await makeTemporaryFolder('program');
    const own = join(folder, 'program');
    await mkdir(own);
    await writeFile(join(own, 'kubeconfig'), options.kubeconfig, { mode: 0o600 });
    return new ProgramProcess(options, folder, own);
  }

  private constructor(options: ProcessOptions, folder: string, own: string) {
    this.#options = options;
    this.#folder = folder;
    // The guard removes the folder that it gets.
    this.#guard = new Guard(own);
  }

  /** The last lines that the program has written, of all its lives. */
  get output(): readonly string[] {
    return this.#output === '' ? [] : this.#output.trimEnd().split('\n').slice(-outputLinesMax);
  }

  /** Resolves when the program runs. Rejects with ClusterOptionsError if it cannot be run. */
  async start(): Promise<void> {
    const own = join(this.#folder, 'program');
    const variables = { ...this.#options.variables, KUBECONFIG: join(own, 'kubeconfig'), [markVariable]: `${own}/1` };
    const env = { ...process.env, ...variables };
    const child = startTree(this.#options.program, { env, stdio: ['ignore', 'pipe', 'pipe'] });
    for (const stream of [child.stdout, child.stderr])
      stream?.setEncoding('utf8').on('data', (text) => this.#note(text));
    child.once('exit', (code) => {
      this.#end(child);
      if (this.#child !== child) return;
      this.#child = null;
      this.#options.onExit(code);
    });
    this.#child = child;
    try {
      await once(child, 'spawn');
    } catch (error) {
      this.#child = null;
      throw new ClusterOptionsError(`the program cannot be run: ${(error as Error).message}`);
    }
    this.#guard.add(child.pid ?? 0);
  }

  /** Pauses or resumes the program with all its processes. Needs a POSIX system. */
  signal(name: 'SIGSTOP' | 'SIGCONT'): void {
    const pid = this.#child?.pid;
    if (pid !== undefined) process.kill(-pid, name);
  }

  /** Kills the program with all its processes. Resolves when it has ended. */
  async kill(): Promise<void> {
    const child = this.#child;
    if (child === null) return;
    this.#child = null;
    const exit = once(child, 'exit');
    this.#end(child);
    await exit;
  }

  async close(): Promise<void> {
    await this.kill();
    this.#guard.close();
    await rm(join(this.#folder, 'program'), { recursive: true, force: true });
    await removeTemporaryFolder(this.#folder);
  }

  #note(text: string): void {
    this.#output = `${this.#output}${text}`.slice(-20_000);
  }

  #end(child: ChildProcess): void {
    const { pid = 0 } = child;
    if (pid === 0) return;
    signalTree(child, 'SIGKILL');
    this.#guard.remove(pid);
  }
}
