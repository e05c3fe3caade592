/** A real program under a supervisor. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { slowness } from './control-plane.ts';

export class Program {
  process: ChildProcess | undefined;
  /** What the current process has logged. */
  log = '';
  readonly #file: string;
  readonly #flags: readonly string[];
  #isWanted = false;

  constructor(file: string, flags: readonly string[]) {
    this.#file = file;
    this.#flags = flags;
  }

  get isRunning(): boolean {
    return this.process?.exitCode === null && this.process.signalCode === null;
  }

  /** Starts the program or lets it continue. Until `end`, it is restarted as soon as it exits. */
  run(): void {
    this.#isWanted = true;
    if (this.isRunning) return void this.process?.kill('SIGCONT');
    this.log = '';
    const env = { ...process.env, GOGC: '400' };
    this.process = spawn(this.#file, this.#flags, { env, stdio: ['ignore', 'ignore', 'pipe'] });
    this.process.stderr?.on('data', (text) => {
      this.log += text;
    });
    this.process.on('exit', () => this.#isWanted && this.run());
  }

  pause(): void {
    this.process?.kill('SIGSTOP');
  }

  /** Lets the program run for only a share of the time, until the returned function is called. */
  slow(): () => void {
    let timer: NodeJS.Timeout;
    const turn = (runs: boolean): void => {
      this.process?.kill(runs ? 'SIGCONT' : 'SIGSTOP');
      timer = setTimeout(turn, runs ? slowness.runMs : slowness.ofMs - slowness.runMs, !runs);
    };
    turn(false);
    return () => {
      clearTimeout(timer);
      this.run();
    };
  }

  /** Without a signal, it waits for the program to exit by itself. */
  async end(signal?: 'SIGKILL' | 'SIGTERM'): Promise<void> {
    this.#isWanted = false;
    if (this.process === undefined || !this.isRunning) return;
    if (signal !== undefined) this.process.kill(signal);
    await once(this.process, 'exit');
  }
}

/** Returns the version of a program. Throws with `remedy` if it does not run. */
export function versionOf(file: string, flag: string, remedy: string): string {
  const { error, stdout } = spawnSync(file, [flag], { encoding: 'utf8' });
  const version = /\d+(\.\d+)+/.exec(stdout ?? '')?.[0];
  if (version !== undefined) return version;
  throw new Error(
    `The real side needs ${file}, but "${file} ${flag}" gave ${error?.message ?? 'no version'}. ${remedy}`,
  );
}
