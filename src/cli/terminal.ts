/**
 * The output of commands. Results go to standard output, in the chosen format. Everything else goes to standard error.
 */
import type { OutputFormat } from './core/output-format.ts';
import { visibleJson, visibleText } from './core/visible-text.ts';

export interface Terminal {
  print(line: string): void;
  warn(line: string): void;
  /** Replaces the progress line of a terminal, and an empty string removes it. A pipe gets only the milestones. */
  progress(line: string, isMilestone?: boolean): void;
}

export const processTerminal: Terminal = {
  print: (line) => process.stdout.write(`${visibleText(line)}\n`),
  warn: (line) => process.stderr.write(`${visibleText(line)}\n`),
  progress: (line, isMilestone = false) => {
    if (process.stderr.isTTY) process.stderr.write(`\r\u001B[K${visibleText(line)}`);
    else if (isMilestone) process.stderr.write(`${visibleText(line)}\n`);
  },
};

/** Prints a result: `text` for people, or `facts` as one JSON object for programs. */
export function printResult(terminal: Terminal, output: OutputFormat, text: string, facts: object): void {
  terminal.print(output === 'json' ? visibleJson(facts) : text);
}
