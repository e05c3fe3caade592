/**
 * Reads the write-ahead logs of masters directly from their folders, so that a disaster recovery can choose the newest
 * one.
 */
import { readSurvivingLog, type SurvivingLog } from '../../store/replica/surviving-log.ts';
import type { ReplicaFiles } from '../topology/data-folder.ts';
import { replicaIdOf } from '../topology/names.ts';

export interface StoredLogs {
  /** The logs that can be read, by master. */
  readonly logs: ReadonlyMap<string, SurvivingLog>;
  /** The reason for each other master. */
  readonly problems: ReadonlyMap<string, string>;
}

export async function readLogs(
  files: ReplicaFiles,
  clusterId: string,
  masters: readonly string[],
): Promise<StoredLogs> {
  const logs = new Map<string, SurvivingLog>();
  const problems = new Map<string, string>();
  for (const name of masters) {
    const found = await files.read(name).then(
      (content) => readSurvivingLog({ clusterId, replica: replicaIdOf(name) }, content),
      ({ message }: Error) => `the log cannot be read: ${message}`,
    );
    if (typeof found === 'string') problems.set(name, found);
    else logs.set(name, found);
  }
  return { logs, problems };
}
