/** Runs the command `threemaster` in separate processes, with a home folder only for the test. */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { Home } from '../../src/cli/home.ts';

export interface Outcome {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** What `start --output json` prints. */
export interface Started {
  readonly pid: number;
  readonly url: string;
  readonly kubeconfig: string;
  readonly masters: number;
}

const timeoutMs = 240_000;

export class CommandLine implements AsyncDisposable {
  readonly folder = mkdtempSync(join(tmpdir(), 'threemaster-command-'));
  readonly #environment = { ...process.env, THREEMASTER_HOME: join(this.folder, 'home') };
  readonly #children: ChildProcess[] = [];
  readonly #program: readonly string[];

  /** The working directory of the commands. */
  cwd = process.cwd();

  /** `within` is a command that runs another one, such as `ip netns exec NAME`. */
  constructor(within: readonly string[] = []) {
    this.#program = [...within, process.execPath, resolve('dist/command.js')];
  }

  /** Runs a command to its end. Never rejects for an exit code. */
  run(line: string): Promise<Outcome> {
    const [program = '', ...words] = [...this.#program, ...line.split(' ')];
    return this.#execute(program, words);
  }

  #execute(program: string, words: readonly string[]): Promise<Outcome> {
    return new Promise((done) => {
      const options = { timeout: timeoutMs, env: this.#environment, cwd: this.cwd };
      execFile(program, words, options, (error, stdout, stderr) => {
        const code = error === null ? 0 : typeof error.code === 'number' ? error.code : -1;
        done({ code, stdout, stderr });
      });
    });
  }

  /** Runs a line as a shell does. */
  type(line: string): Promise<Outcome> {
    return this.#execute('/bin/sh', ['-c', line]);
  }

  /** Runs a command that ends well and prints JSON. */
  async json<T>(line: string): Promise<T> {
    const { code, stdout, stderr } = await this.run(`${line} --output json`);
    if (code !== 0) throw new Error(`${line}: exit code ${code}: ${stderr}`);
    return JSON.parse(stdout) as T;
  }

  /** Runs a command that the test ends itself. Its output is ignored by default. */
  begin(line: string, output: 'ignore' | 'pipe' = 'ignore'): ChildProcess {
    const child = spawn(process.execPath, ['dist/command.js', ...line.split(' ')], {
      env: this.#environment,
      stdio: ['ignore', output, 'ignore'],
    });
    this.#children.push(child);
    return child;
  }

  /** Starts a cluster in a process that stays, and resolves when it is ready. */
  async start(line: string): Promise<Started> {
    const child = spawn(process.execPath, ['dist/command.js', 'start', ...line.split(' '), '-o', 'json'], {
      env: this.#environment,
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    this.#children.push(child);
    const [text] = (await once(createInterface({ input: child.stdout }), 'line')) as [string];
    return JSON.parse(text) as Started;
  }

  /** Kills the process of the last `start`, as kill -9 does, and resolves when it is gone. */
  async killProcess(): Promise<void> {
    const child = this.#children.pop();
    if (child === undefined) throw new Error('nothing was started');
    if (child.exitCode !== null || child.signalCode !== null) return;
    const gone = once(child, 'exit');
    child.kill('SIGKILL');
    await gone;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    while (this.#children.length > 0) await this.killProcess();
    for (const name of await new Home(this.#environment).names()) await this.run(`delete --name ${name}`);
    rmSync(this.folder, { recursive: true, force: true });
  }
}
