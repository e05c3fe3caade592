/**
 * A temporary folder for one program of an operator test, and the processes that use it. A guard process ends them and
 * removes the folder when this process ends, even if it is killed.
 */

import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { must } from '../../../base/assert.ts';
import { ClusterOptionsError } from '../../../cluster/options/options.ts';
import { makeTemporaryFolder, removeTemporaryFolder } from '../../../platform/data-directory/temporary-folders.ts';
import { removeTree } from '../../../platform/system/files.ts';
import { signalTree, startTree } from '../../../platform/system/processes.ts';
import { Guard, markVariable } from '../../containers/programs/guard.ts';

const outputLinesMax = 20;

export class Workspace {
  readonly folder: string;
  readonly #guard: Guard;
  readonly #children = new Set<ChildProcess>();
  #output = '';

  static async open(): Promise<Workspace> {
    // The guard removes this folder, and the one around it.
    const folder = join(await makeTemporaryFolder('program'), 'program');
    await mkdir(folder);
    return new Workspace(folder);
  }

  private constructor(folder: string) {
    this.folder = folder;
    this.#guard = new Guard(folder);
  }

  /** The last lines that the processes have written, without the stack traces of Go and JavaScript. */
  get output(): readonly string[] {
    const lines = stripVTControlCharacters(this.#output)
      .replace(/^.*\n\t\S+\.go:\d+.*$|^ +at .*$/gm, '')
      .split(/\r?\n/);
    return lines.filter((line) => line.trim() !== '').slice(-outputLinesMax);
  }

  clearOutput(): void {
    this.#output = '';
  }

  /** Starts a process group: a line for the shell, or words that no shell reads. Rejects with ClusterOptionsError. */
  async start(
    command: string | readonly string[],
    variables: NodeJS.ProcessEnv,
    output: 'pipe' | 'ignore' = 'pipe',
  ): Promise<ChildProcess> {
    const env = { ...variables, [markVariable]: `${this.folder}/1` };
    const shell = typeof command === 'string';
    const child = startTree([command].flat(), { env, shell, stdio: ['ignore', output, output] });
    const collect = (text: string): void => {
      this.#output = `${this.#output}${text}`.slice(-20_000);
    };
    for (const stream of [child.stdout, child.stderr]) stream?.setEncoding('utf8').on('data', collect);
    await once(child, 'spawn').catch(({ message }: Error) => {
      throw new ClusterOptionsError(`the operator cannot be started: ${message}`);
    });
    const group = must(child.pid, 'a program that runs has an id');
    this.#guard.add(group);
    this.#children.add(child);
    return child.once('exit', () => {
      signalTree(child, 'SIGKILL');
      this.#guard.remove(group);
      this.#children.delete(child);
    });
  }

  /** Resolves when all processes have ended. */
  async kill(): Promise<void> {
    const ends = Array.from(this.#children, (child) => once(child, 'exit'));
    for (const child of this.#children) signalTree(child, 'SIGKILL');
    await Promise.all(ends);
  }

  async close(): Promise<void> {
    await this.kill();
    await removeTree(this.folder);
    await removeTemporaryFolder(dirname(this.folder));
    this.#guard.close();
  }
}
