/**
 * Makes a new cluster of one master from the log of a survivor, after the majority is lost for good.
 *
 * The new master has a new name, and so a folder and a replica id of its own. The old files are only read. One write of
 * the roster commits the recovery: before it, the old cluster is unchanged, and after it, no old master is a member.
 */

import type { KeyValue, Revision } from '../../store/mvcc/key-value.ts';
import { membershipOf } from '../../store/raft/membership.ts';
import type { Term } from '../../store/raft/message.ts';
import { restoredLog, revisionBump } from '../../store/replica/bootstrap-log.ts';
import { areMajority } from '../../store/replica/member-plan.ts';
import { defaultReplicaSettings } from '../../store/replica/replica-options.ts';
import {
  committedMembership,
  finalState,
  isNewer,
  readSurvivingLog,
  type SurvivingLog,
} from '../../store/replica/surviving-log.ts';
import type { RecoveryReport } from '../core/recovery-report.ts';
import { recoveryText } from '../core/recovery-report.ts';
import type { ReplicaFiles } from '../topology/data-folder.ts';
import type { MemberList } from '../topology/member-list.ts';
import { electionKeys, replicaIdOf } from '../topology/names.ts';
import { RecoveryError } from './recovery-error.ts';

export interface RecoverySources {
  readonly roster: MemberList;
  readonly clusterId: string;
  readonly files: ReplicaFiles;
  /** The masters whose data may be used. No replica may run. */
  readonly candidates: readonly string[];
  readonly dataDirectory: string | null;
  readonly quotaBytes?: number | undefined;
  /** Called with the name of the new master, right before it becomes the only member. */
  readonly beforeCommit?: (master: string) => void;
}

/** Rejects with RecoveryError, and changes nothing, if a majority of the candidates has a log, or none has. */
export async function replaceMasters(sources: RecoverySources): Promise<RecoveryReport> {
  const { roster, clusterId, files, dataDirectory, quotaBytes = defaultReplicaSettings.quotaBytes } = sources;
  const replaced = roster.replicas();
  const { survivor, newest, term } = await chooseSurvivor(sources);
  const state = finalState(newest, quotaBytes);
  // The old masters have ended, so nobody has to wait for their leases.
  const held: readonly string[] = Object.values(electionKeys);
  const keyValues = state.keyValues.filter(({ key }) => !held.includes(key)).map(asNewest);
  const master = await roster.reserve();
  const replica = replicaIdOf(master);
  await files.write(
    master,
    restoredLog({ clusterId, replica }, membershipOf([replica]), { ...state, keyValues, term }),
  );
  sources.beforeCommit?.(master);
  await roster.replaceAll(master);
  const facts = {
    master,
    survivor,
    replaced,
    keptRevision: state.revision,
    revision: state.revision + revisionBump,
    oldFiles: dataDirectory === null ? null : files.folder(survivor),
  };
  return { ...facts, text: recoveryText(facts) };
}

/**
 * Moves the last change of a key behind all revisions of the old cluster, but before the first of the new one. Clients
 * may hold a later version that is lost, and would take the surviving one for outdated.
 */
function asNewest(keyValue: KeyValue): KeyValue {
  return { ...keyValue, modRevision: (keyValue.modRevision + revisionBump - 1) as Revision };
}

interface Choice {
  readonly survivor: string;
  readonly newest: SurvivingLog;
  /** The highest term in any log. */
  readonly term: Term;
}

async function chooseSurvivor({ roster, clusterId, files, candidates }: RecoverySources): Promise<Choice> {
  let best: Omit<Choice, 'term'> | null = null;
  let term = 0 as Term;
  const usable: string[] = [];
  const problems: string[] = [];
  for (const name of roster.replicas()) {
    const owner = { clusterId, replica: replicaIdOf(name) };
    const found = await files.read(name).then(
      (content) => readSurvivingLog(owner, content),
      ({ message }: Error) => `the log cannot be read: ${message}`,
    );
    if (typeof found !== 'string') term = Math.max(term, found.log.hardState.term) as Term;
    if (!candidates.includes(name)) continue;
    if (typeof found === 'string') problems.push(`${name}: ${found}`);
    else {
      usable.push(name);
      if (best === null || isNewer(found, best.newest)) best = { survivor: name, newest: found };
    }
  }
  if (best === null) {
    const remedy = 'Nothing was changed. Use a backup: `threemaster snapshot restore`';
    throw new RecoveryError('noSurvivor', `no master has a log to recover from (${problems.join('; ')}). ${remedy}`);
  }
  if (areMajority(usable.map(replicaIdOf), committedMembership(best.newest))) {
    throw new RecoveryError(
      'hasQuorum',
      `there is nothing to recover: a majority of the masters has its log (${usable.join(', ')}). Start them, and no write is lost`,
    );
  }
  return { ...best, term };
}
