/** Checks the data directory that the CLI has saved for a named cluster, before it starts that cluster again. */
import { readdir } from 'node:fs/promises';
import { typedWord } from '../platform/system/user-shell.ts';
import { CommandError } from './command-error.ts';

/** Throws CommandError if the directory is gone or empty, because the cluster would start without its data. */
export async function checkSavedDirectory(name: string, path: string | null): Promise<void> {
  if (path === null) return;
  const isGone = await readdir(path).then(
    (names) => names.length === 0,
    ({ code }: NodeJS.ErrnoException) => code === 'ENOENT',
  );
  if (!isGone) return;
  throw new CommandError(
    `the data directory ${path} of cluster ${name} is missing or empty. Put it back, or restore a backup into it. To start an empty cluster there: threemaster start --name ${name} --data-dir ${typedWord(path)}`,
  );
}
