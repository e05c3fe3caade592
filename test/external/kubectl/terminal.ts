/** A command in a real pseudo-terminal, which `script` of util-linux provides. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect } from 'vitest';

export class Terminal implements Disposable {
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #exit: Promise<unknown[]>;
  #output = '';

  constructor(argv: readonly string[]) {
    this.#child = spawn('script', ['-qec', argv.join(' '), '/dev/null']);
    this.#exit = once(this.#child, 'exit');
    this.#child.stdin.on('error', () => {});
    this.#child.stdout.setEncoding('utf8').on('data', (part: string) => (this.#output += part));
  }

  /** Waits for output since the last keys. */
  async shows(expected: string | RegExp): Promise<void> {
    await expect.poll(() => this.#output, { timeout: 20_000, interval: 10 }).toMatch(expected);
  }

  /** Types keys, and waits for their effect. */
  async type(keys: string, expected: string | RegExp): Promise<void> {
    this.#output = '';
    this.#child.stdin.write(keys);
    await this.shows(expected);
  }

  /** Types keys, and waits until the command has ended. */
  async exitCodeAfter(keys: string): Promise<unknown> {
    this.#child.stdin.write(keys);
    return (await this.#exit)[0];
  }

  [Symbol.dispose](): void {
    this.#child.kill('SIGKILL');
  }
}
