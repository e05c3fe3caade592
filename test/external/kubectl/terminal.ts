/** A command in a real pseudo-terminal, which `script` of util-linux provides. */
import { type ChildProcessWithoutNullStreams, type SpawnOptionsWithoutStdio, spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, vi } from 'vitest';

export class Terminal implements Disposable {
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #exit: Promise<unknown[]>;
  #output = '';

  /** `within` is a command that runs another one, such as `setpriv`. */
  constructor(argv: readonly string[], within: readonly string[] = [], options: SpawnOptionsWithoutStdio = {}) {
    this.#child = spawn('env', [...within, 'script', '-qec', argv.join(' '), '/dev/null'], options);
    this.#exit = once(this.#child, 'exit');
    this.#child.stdin.on('error', () => {});
    this.#child.stdout.setEncoding('utf8').on('data', (part: string) => (this.#output += part));
  }

  /** The output since the last keys. */
  get output(): string {
    return this.#output;
  }

  /** Waits for output since the last keys. */
  async shows(expected: string | RegExp): Promise<void> {
    await vi.waitFor(() => expect(this.#output).toMatch(expected), { timeout: 60_000, interval: 10 });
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
