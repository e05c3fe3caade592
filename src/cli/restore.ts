/** `threemaster snapshot restore`: makes a data directory from a snapshot of an etcd. */

import { resolve } from 'node:path';
import type { RestoreOptions } from '../cluster/recovery/files/restore-snapshot.ts';
import { typedWord } from '../platform/system/user-shell.ts';
import type { CommandContext } from './control.ts';
import type { OutputFormat } from './core/invocation.ts';
import { printResult } from './terminal.ts';

const shownMax = 10;

/** Returns the exit code. */
export async function restoreFromEtcd(
  { terminal, command }: CommandContext,
  { path, dataDirectory, masters, prefix }: RestoreOptions & { readonly path: string },
  output: OutputFormat,
): Promise<number> {
  // Loaded only when needed, so that the other commands start faster.
  const { restoreSnapshot } = await import('../cluster/recovery/files/restore-snapshot.ts');
  const folder = resolve(dataDirectory);
  const options = { dataDirectory: folder, masters, ...(prefix === undefined ? {} : { prefix }) };
  const { keys, ignored } = await restoreSnapshot(resolve(path), options);
  for (const key of ignored.slice(0, shownMax)) terminal.warn(`${key} cannot be read, and is left out`);
  if (ignored.length > shownMax) terminal.warn(`and ${ignored.length - shownMax} more`);
  const text = `restored ${keys} keys to ${folder}; start the cluster with: ${command} start --data-dir ${typedWord(folder)}`;
  printResult(terminal, output, text, { ok: true, keys, ignored, dataDirectory: folder });
  return 0;
}
