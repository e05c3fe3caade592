/** `threemaster snapshot restore`: makes a data directory from a snapshot of an etcd. */

import { resolve } from 'node:path';
import type { RestoreOptions } from '../platform/recovery/restore-snapshot.ts';
import { typedWord } from '../platform/system/user-shell.ts';
import type { CommandContext } from './control.ts';
import type { OutputFormat } from './core/output-format.ts';
import { printResult } from './terminal.ts';

const shownMax = 10;

/** Returns the exit code. */
export async function restoreFromEtcd(
  { terminal, command }: CommandContext,
  { path, dataDirectory, masters, prefix }: RestoreOptions & { readonly path: string },
  output: OutputFormat,
): Promise<number> {
  // Loaded only when needed, so that the other commands start faster.
  const { restoreSnapshot } = await import('../platform/recovery/restore-snapshot.ts');
  const folder = resolve(dataDirectory);
  const options = { dataDirectory: folder, masters, ...(prefix === undefined ? {} : { prefix }) };
  const restored = await restoreSnapshot(resolve(path), options);
  const { keys, warnings } = restored;
  for (const warning of warnings.slice(0, shownMax)) terminal.warn(warning);
  if (warnings.length > shownMax) terminal.warn(`and ${warnings.length - shownMax} more, which --output json lists`);
  const text = `restored ${keys} keys to ${folder}; start the cluster with: ${command} start --data-dir ${typedWord(folder)}`;
  printResult(terminal, output, text, { ok: true, ...restored, dataDirectory: folder });
  return 0;
}
