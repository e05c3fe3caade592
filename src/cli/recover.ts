/**
 * Implements `threemaster recover`, which rebuilds a cluster that has lost its quorum from a surviving master, either
 * in the running process or in the data directory of a stopped cluster.
 */

import { resolve } from 'node:path';
import type { RecoveryReport } from '../cluster/reports/core/recovery-report.ts';
import { recoverDataDirectory } from '../platform/recovery/recover-directory.ts';
import { typedWord } from '../platform/system/user-shell.ts';
import { CommandError } from './command-error.ts';
import { ask, type CommandContext, mustRead } from './control.ts';
import type { Invocation } from './core/invocation.ts';
import { printResult } from './terminal.ts';

/** Returns the exit code. */
export async function recoverCluster(
  context: CommandContext,
  { name, dataDirectory, output, options }: Extract<Invocation, { readonly type: 'recover' }>,
): Promise<number> {
  const { terminal, command } = context;
  const folder = dataDirectory === null ? await folderIfStopped(context, name) : resolve(dataDirectory);
  const report =
    folder === null
      ? ((await ask(context, name, { type: 'recover', options })) as RecoveryReport)
      : await recoverDataDirectory(folder, options);
  const start =
    folder === null ? [] : [`Start the cluster with: ${command} start --name ${name} --data-dir ${typedWord(folder)}`];
  const text = [report.text, ...start, `Add more masters with: ${command} add-master --name ${name}`].join('\n');
  printResult(terminal, output, report.dryRun ? report.text : text, { name, ok: true, ...report });
  return 0;
}

/** Resolves with the data directory of a cluster, or with null if the cluster runs. */
async function folderIfStopped({ home }: CommandContext, name: string): Promise<string | null> {
  const { state, dataDirectory } = home.summaryOf(name, await mustRead(home, name));
  if (state === 'running') return null;
  if (dataDirectory !== null) return dataDirectory;
  throw new CommandError(`cluster ${name} is not running and has no data directory, so there is nothing to recover`);
}
