/**
 * Reads and writes the log files of a cluster's store replicas directly, for the checks and the recovery that run while
 * the replicas are stopped.
 */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { replicaFolder } from '../../base/data-layout.ts';
import type { ReplicaFiles } from '../../cluster/topology/data-folder.ts';
import { replicaIdOf } from '../../cluster/topology/names.ts';
import { readDirectory } from '../../store/replica/disk-plan.ts';
import { segmentLengthsFile, watermarkFile } from '../../store/replica/segment-lengths.ts';
import { readWalRecord } from '../../store/replica/wal-record.ts';
import { syncFolder } from '../io/disk/sync-folder.ts';
import { writeLog } from './bootstrap.ts';
import { explainFullDisk } from './full-disk.ts';

/** Returns the files in the folder of a cluster. */
export function replicaFilesIn(path: string): ReplicaFiles {
  return {
    folder: (master) => join(path, master),
    read: (master) => readLogFiles(path, master),
    write: async (master, writes) => {
      await writeLog(join(path, master), writes)
        .then(() => syncFolder(path))
        .catch(explainFullDisk(path));
    },
  };
}

export function watermarkPath(path: string, master: string): string {
  return join(path, master, watermarkFile(replicaIdOf(master)));
}

/** Resolves with the ids of the clusters that the headers of the segments name. */
export async function clusterIdsOfLogs(path: string): Promise<readonly string[]> {
  const ids = new Set<string>();
  for (const master of (await readdir(path).catch(() => [])).filter((name) => replicaFolder.test(name))) {
    for (const { file } of readDirectory(await readdir(join(path, master))).segments) {
      const first = readWalRecord(await readFile(join(path, master, file)), 0, 0);
      if (first.type === 'record' && first.record.type === 'header') ids.add(first.record.header.clusterId);
    }
  }
  return [...ids];
}

async function readLogFiles(path: string, master: string): Promise<ReadonlyMap<string, Uint8Array>> {
  const folder = join(path, master);
  const watermark = await readFile(watermarkPath(path, master)).catch(() => new Uint8Array());
  const names = await readdir(folder).catch((error: NodeJS.ErrnoException): string[] => {
    if (error.code === 'ENOENT') return [];
    throw error;
  });
  const { segments, snapshots } = readDirectory(names);
  // The lengths come first, because a thread that was just killed may still be writing.
  const lengths = names.filter((name) => name === segmentLengthsFile);
  const files = new Map<string, Uint8Array>([[watermarkFile(replicaIdOf(master)), watermark]]);
  for (const name of [...lengths, ...[...segments, ...snapshots].map(({ file }) => file)]) {
    files.set(name, await readFile(join(folder, name)));
  }
  return files;
}
