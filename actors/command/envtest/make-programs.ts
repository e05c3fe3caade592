/** `threemaster envtest`: makes a folder with the programs that envtest starts, and prints its path. */
import { chmod, mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { fnv1a } from '../../../src/base/hash.ts';
import { readShape, usualShape } from '../../../src/tools/cli/envtest/cluster-shape.ts';
import { type ProgramFile, programFiles } from '../../../src/tools/cli/envtest/program-files.ts';
import type { OutputFormat } from '../../../src/tools/cli/invocation.ts';
import { CommandError } from '../command-error.ts';
import type { Surroundings } from '../control.ts';
import { printResult } from '../terminal.ts';
import { launch } from './launch.ts';
import { enterSocketFolder, keyOf } from './sockets.ts';

/** Returns the exit code. */
export async function printPrograms(
  { terminal }: Surroundings,
  version: string,
  output: OutputFormat,
): Promise<number> {
  const shape = readShape(process.env);
  if (typeof shape === 'string') throw new CommandError(shape);
  const bundle = (name: string): string => fileURLToPath(new URL(name, import.meta.url));
  const [node, program] = [process.execPath, bundle('envtest.cjs')];
  // Several versions can be in use at the same time.
  const id = fnv1a([node, program, version].join('\n')).toString(36);
  const sockets = enterSocketFolder();
  const folder = join(sockets, `programs-${id}`);
  const key = keyOf(usualShape);
  await mkdir(folder, { recursive: true, mode: 0o700 });
  for (const file of programFiles({ node, program, folder, sockets, key, version })) await write(folder, file);
  printResult(terminal, output, folder, { folder });
  // The compiler needs some seconds until the first test starts. The process for that test is warm by then.
  if (process.env['THREEMASTER_STANDBY'] !== 'off') launch(bundle('envtest-cluster.js'), 'waiting');
  return 0;
}

/** A test may be starting the program at the same time, so an existing file is replaced at once or not at all. */
async function write(folder: string, { name, text, isProgram }: ProgramFile): Promise<void> {
  const path = join(folder, name);
  if ((await readFile(path, 'utf8').catch(() => '')) === text) return;
  const draft = `${path}.${process.pid}`;
  await writeFile(draft, text);
  await chmod(draft, isProgram ? 0o700 : 0o600);
  await rename(draft, path);
}
