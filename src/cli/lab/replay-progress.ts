/** Says on standard error what `threemaster lab replay` is doing, also if that is a pipe or a file. */
import { clearInterval, performance, setInterval } from '../../waiting/real-timers.ts';
import type { Terminal } from '../terminal.ts';

/** A log gets a line at least this often, even if a single run takes longer. */
const logEveryMs = 5_000;

export class ReplayProgress implements Disposable {
  readonly #terminal: Terminal;
  readonly #beganMs = performance.now();
  #timer: ReturnType<typeof setInterval> | undefined;
  #line = '';

  constructor(terminal: Terminal) {
    this.#terminal = terminal;
  }

  /** Announces a phase, and then repeats its state until the next one or the end. */
  begin(line: string): void {
    clearInterval(this.#timer);
    this.#line = line;
    this.#terminal.progress(line, true);
    const repeat = (): void =>
      this.#terminal.progress(`${this.#line} (${Math.round((performance.now() - this.#beganMs) / 1_000)} s)`, true);
    this.#timer = setInterval(repeat, logEveryMs).unref();
  }

  update(line: string): void {
    this.#line = line;
    this.#terminal.progress(line);
  }

  end(): void {
    clearInterval(this.#timer);
    this.#terminal.progress('');
  }

  [Symbol.dispose](): void {
    this.end();
  }
}
