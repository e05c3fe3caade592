/**
 * Marks a folder into which a snapshot is being restored. The marker is the first file that a restore creates, and it
 * counts until `cluster.json` says that the cluster is founded. Without it, a start would take the partial logs for
 * those of a new cluster.
 */
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { replicaFolder, restoreCommand, restoreMarkerName } from '../../base/data-layout.ts';
import { restoredIndex } from '../../store/replica/bootstrap-log.ts';
import { readDirectory } from '../../store/replica/disk-plan.ts';
import { syncFolder } from '../io/disk/sync-folder.ts';
import { typedWord } from '../system/user-shell.ts';

/** Creates the folder with its marker. `command` is the command line that runs the restore again. */
export async function markRestore(path: string, command: string): Promise<void> {
  await mkdir(path, { recursive: true, mode: 0o700 });
  await writeFile(join(path, restoreMarkerName), `${command}\n`, { mode: 0o600 });
  await syncFolder(path);
}

export function unmarkRestore(path: string): Promise<void> {
  return rm(join(path, restoreMarkerName), { force: true });
}

/**
 * Resolves with the command that completes the restore in a folder without a founded cluster, or with null if no
 * restore was interrupted there.
 */
export async function interruptedRestore(path: string, hasClusterFile: boolean): Promise<string | null> {
  const marker = await readFile(join(path, restoreMarkerName), 'utf8').catch(() => null);
  if (marker === null && !(hasClusterFile && (await hasRestoredLog(path)))) return null;
  if (marker?.endsWith('\n')) return marker.trimEnd();
  return `${restoreCommand} FILE --data-dir ${typedWord(path)}`;
}

/** Detects a restore that left no marker, as in earlier versions, by the Raft index of the snapshot that it wrote. */
async function hasRestoredLog(path: string): Promise<boolean> {
  for (const name of (await readdir(path)).filter((entry) => replicaFolder.test(entry))) {
    const { snapshots } = readDirectory(await readdir(join(path, name)));
    if (snapshots.some(({ index }) => index === restoredIndex)) return true;
  }
  return false;
}
