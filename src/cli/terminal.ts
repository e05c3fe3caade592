/**
 * The output of commands. Results go to standard output, in the chosen format. Everything else goes to standard error.
 */
import type { OutputFormat } from './core/invocation.ts';
import { visibleJson, visibleText } from './core/visible-text.ts';

export interface Terminal {
  print(line: string): void;
  warn(line: string): void;
  /** Replaces the progress line if standard error is a terminal. An empty string removes the line. */
  progress(line: string): void;
}

export const processTerminal: Terminal = {
  print: (line) => process.stdout.write(`${visibleText(line)}\n`),
  warn: (line) => process.stderr.write(`${visibleText(line)}\n`),
  progress: (line) => {
    if (process.stderr.isTTY) process.stderr.write(`\r\u001B[K${visibleText(line)}`);
  },
};

/** Prints a result: `text` for people, or `facts` as one JSON object for programs. */
export function printResult(terminal: Terminal, output: OutputFormat, text: string, facts: object): void {
  terminal.print(output === 'json' ? visibleJson(facts) : text);
}
