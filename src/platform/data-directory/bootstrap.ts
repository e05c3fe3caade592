/**
 * Writes the initial Raft log of each store replica of a new cluster, before any actor starts. Afterwards
 * `cluster.json` in the data directory marks the cluster as founded (bootstrapped), and only then does it serve. So a
 * process that is killed during its first start leaves either no acknowledged write, or logs that the next start can
 * use.
 */
import { mkdir, open, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { assert } from '../../base/assert.ts';
import { masterName } from '../../cluster/topology/member-list.ts';
import type { Membership, ReplicaId } from '../../store/raft/message.ts';
import { bootstrapLog, writtenMembership } from '../../store/replica/bootstrap-log.ts';
import { type DiskWrite, readDirectory } from '../../store/replica/disk-plan.ts';
import { syncFolder } from '../io/disk/sync-folder.ts';

/** Writes the first log of each member that has none. Resolves when the logs are durable. */
export async function writeBootstrapLogs(path: string, clusterId: string, membership: Membership): Promise<void> {
  const replicas = [...membership.voters, ...membership.learners];
  await Promise.all(replicas.map((replica) => writeFoundingLog(path, { clusterId, replica }, membership)));
  await syncFolder(path);
}

/**
 * Returns the members of a cluster that served although it was not marked as founded, as earlier versions allowed.
 * Returns null if nothing was written to the logs of `masters`.
 */
export async function servedMembership(
  path: string,
  clusterId: string,
  masters: readonly string[],
): Promise<Membership | null> {
  for (const master of masters) {
    const folder = join(path, master);
    const { segments } = readDirectory(await readdir(folder));
    const files = segments.map(async ({ file, sequence }) => ({ sequence, bytes: await readFile(join(folder, file)) }));
    const membership = writtenMembership({ clusterId, replica: replicaOf(master) }, await Promise.all(files));
    if (membership !== null) return membership;
  }
  return null;
}

async function writeFoundingLog(
  path: string,
  owner: { readonly clusterId: string; readonly replica: ReplicaId },
  membership: Membership,
): Promise<void> {
  const folder = join(path, masterName(owner.replica - 1));
  await mkdir(folder, { recursive: true });
  if (readDirectory(await readdir(folder)).segments.length > 0) return;
  await writeLog(folder, bootstrapLog(owner, membership));
}

/** Writes the first files of a log. Resolves when they are durable. */
export async function writeLog(folder: string, writes: readonly DiskWrite[]): Promise<void> {
  await mkdir(folder, { recursive: true, mode: 0o700 });
  for (const write of writes) {
    assert(write.type !== 'append', 'a log begins with new files', { type: write.type });
    const file = await open(join(folder, write.file), 'w');
    try {
      for (const bytes of write.type === 'replace' ? write.chunks : [write.bytes]) await file.writeFile(bytes);
      await file.sync();
    } finally {
      await file.close();
    }
  }
  await syncFolder(folder);
}

function replicaOf(master: string): ReplicaId {
  return (Number(master.slice('master-'.length)) + 1) as ReplicaId;
}
