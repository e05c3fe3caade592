/** Writes the logs of built-in programs, in order and in the formats of the Go programs that they stand in for. */
import type { AsyncWriter } from './async-tool.ts';

const two = (value: number): string => String(value).padStart(2, '0');

/** The log of a program. It writes lines to the standard error stream. */
export class Log {
  readonly #stderr: Pick<AsyncWriter, 'write'>;
  #last: Promise<void> = Promise.resolve();

  constructor({ stderr }: { readonly stderr: Pick<AsyncWriter, 'write'> }) {
    this.#stderr = stderr;
  }

  /** Writes a line in the format of Go's package `log`: `2026/01/31 12:00:00 message`. */
  print(message: string): void {
    const now = new Date();
    const date = `${now.getUTCFullYear()}/${two(now.getUTCMonth() + 1)}/${two(now.getUTCDate())}`;
    this.write(`${date} ${timeOf(now)} ${message.replace(/\n$/, '')}\n`);
  }

  /** Writes a line in the format of klog: `I0131 12:00:00.000000       1 file.go:1] message`. */
  info(sourceLine: string, message: string, severity: 'I' | 'E' = 'I'): void {
    const now = new Date();
    const head = `${severity}${two(now.getUTCMonth() + 1)}${two(now.getUTCDate())} ${timeOf(now)}`;
    const micros = `${String(now.getUTCMilliseconds()).padStart(3, '0')}000`;
    this.write(`${head}.${micros}       1 ${sourceLine}] ${message}\n`);
  }

  /** Writes text. Errors are ignored. */
  write(text: string): void {
    this.#last = this.#last.then(() => this.#stderr.write(text)).catch(() => {});
  }

  /** Resolves when all lines are written. */
  written(): Promise<void> {
    return this.#last;
  }
}

function timeOf(date: Date): string {
  return `${two(date.getUTCHours())}:${two(date.getUTCMinutes())}:${two(date.getUTCSeconds())}`;
}
