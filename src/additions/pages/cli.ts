/**
 * Implements the command `threemaster playground`. It writes one self-contained HTML file that runs a simulated cluster
 * in the browser, and prints the path of that file.
 */
import { writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { Terminal } from '../../cli/terminal.ts';
import { prepareOutputFile } from '../../platform/io/files/output-file.ts';
import { builtForPages, pageFile, sparePagePath } from '../../platform/io/files/page-file.ts';

export async function writePlayground(terminal: Terminal, named: string | null): Promise<number> {
  const file = named ?? sparePagePath('threemaster-playground.html');
  prepareOutputFile(file);
  const worker = builtForPages('playground-worker.js');
  await writeFile(file, pageFile('playground', 'threemaster playground', { worker }));
  terminal.print(resolve(file));
  return 0;
}
