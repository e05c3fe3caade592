/** `threemaster envtest`: makes a folder with the programs that envtest starts, and prints its path. */

import { chmod, mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { fnv1a } from '../../../base/hash.ts';
import { CommandError } from '../../../cli/command-error.ts';
import type { CommandContext } from '../../../cli/control.ts';
import type { EnvtestInvocation } from '../../../cli/core/invocation.ts';
import { printResult } from '../../../cli/terminal.ts';
import { emulatedVersions } from '../../../kubernetes/kinds/features/features.ts';
import { draftPath, sparePath } from '../../../platform/io/files/spare-paths.ts';
import { system } from '../../../platform/system/system.ts';
import { readEnvtestOptions } from './core/envtest-options.ts';
import { isProgramFileText, type ProgramFile, programFiles } from './core/program-files.ts';
import { type AskedVersion, assetsFolder, readVersion } from './core/versions.ts';
import { isStandbyWanted, launch } from './launch.ts';
import { enterSocketFolder } from './sockets.ts';

const withoutShell =
  'envtest does not work on Windows: its programs etcd and kube-apiserver are scripts for /bin/sh. Run the tests in ' +
  'WSL, or use `threemaster start` and set USE_EXISTING_CLUSTER=true';

/** Returns the exit code. `version` is that of Threemaster. */
export async function printPrograms(
  { terminal }: CommandContext,
  version: string,
  { kubernetesVersion, binDir, output }: EnvtestInvocation,
): Promise<number> {
  if (!system.hasPosixShell) throw new CommandError(withoutShell);
  const envtestOptions = readEnvtestOptions(process.env);
  if (typeof envtestOptions === 'string') throw new CommandError(envtestOptions);
  const asked = askedVersion(kubernetesVersion);
  const { release } = asked;
  const bundle = (name: string): string => fileURLToPath(new URL(name, import.meta.url));
  const node = process.execPath;
  const program = bundle('envtest.cjs');
  const chosen = binDir === null ? null : resolve(binDir, assetsFolder(asked, system.name, process.arch));
  // Several versions can be in use at the same time.
  const id = fnv1a([node, program, version, release].join('\n')).toString(36);
  const sockets = enterSocketFolder();
  const folder = chosen ?? join(sockets, `programs-${id}`);
  await writePrograms(folder, programFiles({ node, program, folder, version, release }));
  printResult(terminal, output, folder, { folder });
  // Go needs some seconds to compile the tests, so a spare process that starts now is warm for the first test.
  if (isStandbyWanted()) launch(bundle('envtest-cluster.js'), 'waiting');
  return 0;
}

function askedVersion(text: string): AskedVersion {
  const asked = readVersion(text === 'latest' ? (emulatedVersions.at(-1) ?? '') : text);
  if (asked !== null && emulatedVersions.includes(asked.release)) return asked;
  throw new CommandError(`the version of Kubernetes must be one of ${emulatedVersions.join(', ')}, not ${text}`);
}

async function writePrograms(folder: string, files: readonly ProgramFile[]): Promise<void> {
  for (const { name } of files) {
    const path = join(folder, name);
    if (sparePath(path, isProgramFileText) === path) continue;
    throw new CommandError(
      `${folder} already contains other binaries, such as the real ${name}; remove it, or use another --bin-dir`,
    );
  }
  try {
    await mkdir(folder, { recursive: true, mode: 0o700 });
    // The help comes first, because the programs read it.
    for (const file of files.filter(({ isProgram }) => !isProgram)) await write(folder, file);
    for (const file of files.filter(({ isProgram }) => isProgram)) await write(folder, file);
  } catch (error) {
    throw new CommandError(`the binaries cannot be written to ${folder}: ${(error as Error).message}`);
  }
}

/** A test may be starting the program at the same time, so an existing file is replaced at once or not at all. */
async function write(folder: string, { name, text, isProgram }: ProgramFile): Promise<void> {
  const path = join(folder, name);
  if ((await readFile(path, 'utf8').catch(() => '')) === text) return;
  const draft = draftPath(path);
  await writeFile(draft, text);
  await chmod(draft, isProgram ? 0o700 : 0o600);
  await rename(draft, path);
}
