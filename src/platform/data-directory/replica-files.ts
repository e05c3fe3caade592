/** The files of the replicas of a cluster, for those who read or write them while the replicas do not run. */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { ReplicaFiles } from '../../cluster/topology/data-folder.ts';
import { readDirectory } from '../../store/replica/disk-plan.ts';
import { segmentLengthsFile } from '../../store/replica/segment-lengths.ts';
import { syncFolder } from '../io/disk/sync-folder.ts';
import { writeLog } from './bootstrap.ts';

/** Returns the files in the folder of a cluster. */
export function replicaFilesIn(path: string): ReplicaFiles {
  return {
    folder: (master) => join(path, master),
    read: (master) => readLogFiles(join(path, master)),
    write: async (master, writes) => {
      await writeLog(join(path, master), writes);
      await syncFolder(path);
    },
  };
}

async function readLogFiles(folder: string): Promise<ReadonlyMap<string, Uint8Array>> {
  const names = await readdir(folder).catch((error: NodeJS.ErrnoException): string[] => {
    if (error.code === 'ENOENT') return [];
    throw error;
  });
  const { segments, snapshots } = readDirectory(names);
  // The lengths come first, because a thread that was just killed may still be writing.
  const lengths = names.filter((name) => name === segmentLengthsFile);
  const files = new Map<string, Uint8Array>();
  for (const name of [...lengths, ...[...segments, ...snapshots].map(({ file }) => file)]) {
    files.set(name, await readFile(join(folder, name)));
  }
  return files;
}
