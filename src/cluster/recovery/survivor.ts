/**
 * Makes a new cluster of one master from the log of a survivor, after the majority is lost for good.
 *
 * The new master has a new name, and so a folder and a replica id of its own. The old files are only read. One write of
 * the roster (the saved list of masters) commits the recovery: before it, the old cluster is unchanged, and after it,
 * no old master is a member.
 */

import { assert, must } from '../../base/assert.ts';
import { membershipOf } from '../../store/raft/membership.ts';
import { type InheritedState, restoredLog, revisionBump } from '../../store/replica/bootstrap-log.ts';
import { areMajority } from '../../store/replica/member-plan.ts';
import { recoverState } from '../../store/replica/recovered-state.ts';
import { committedMembership, forgetfulMajority, newestLog } from '../../store/replica/surviving-log.ts';
import { type RecoveryReport, recoveryText } from '../reports/core/recovery-report.ts';
import type { ReplicaFiles } from '../topology/data-folder.ts';
import { type MemberList, masterName } from '../topology/member-list.ts';
import { etcdPath, gatewayPath, isElectionOfMasters, replicaIdOf } from '../topology/names.ts';
import { RecoveryError } from './recovery-error.ts';
import type { StoredLogs } from './stored-logs.ts';

export interface OldCluster {
  readonly roster: MemberList;
  readonly clusterId: string;
  readonly files: ReplicaFiles;
  readonly hasDataDirectory: boolean;
  readonly formerQuotaBytes: number | undefined;
}

export interface RecoveryPlan {
  readonly state: InheritedState;
  readonly facts: Omit<RecoveryReport, 'dryRun' | 'text'>;
}

/** Throws RecoveryError if the masters could start from their logs. */
export function refuseIfStartable({ logs }: StoredLogs): void {
  const all = [...logs.values()];
  if (all.length === 0 || forgetfulMajority(all).length > 0) return;
  const whole = [...logs].flatMap(([name, { isRolledBack }]) => (isRolledBack ? [] : [name]));
  if (!areMajority(whole.map(replicaIdOf), committedMembership(newestLog(all)))) return;
  throw new RecoveryError(
    'hasQuorum',
    `there is nothing to recover: a majority of the masters has its log (${whole.join(', ')}). Start or resume them, and no write is lost`,
  );
}

/**
 * Plans with the newest log of the candidates; of equal ones, with the first. Throws RecoveryError if they have none.
 */
export function planRecovery(
  old: OldCluster,
  { logs, problems }: StoredLogs,
  candidates: readonly string[],
): RecoveryPlan {
  const { roster, files, hasDataDirectory, formerQuotaBytes } = old;
  const usable = candidates.flatMap((name) => logs.get(name) ?? []);
  if (usable.length === 0) {
    const reasons = candidates.map((name) => `${name}: ${problems.get(name) ?? 'there is no such master'}`);
    const remedy =
      logs.size === 0
        ? 'Use a backup: `threemaster snapshot restore`'
        : `Name one of these as the survivor: ${[...logs.keys()].join(', ')}`;
    throw new RecoveryError(
      'noSurvivor',
      `no survivor has a log to recover from (${reasons.join('; ')}). Nothing was changed. ${remedy}`,
    );
  }
  const newest = newestLog(usable);
  const survivor = must(
    candidates.find((name) => logs.get(name) === newest),
    'a log has a master',
  );
  const { state, keptRevision, lostKeys } = recoverState(newest, [...logs.values()], formerQuotaBytes);
  return {
    state: { ...state, keyValues: state.keyValues.filter(({ key }) => !isElectionOfMasters(key)) },
    facts: {
      master: masterName(roster.record.next),
      survivor,
      replaced: roster.present(),
      keptRevision,
      revision: state.revision + revisionBump,
      oldFiles: hasDataDirectory ? files.folder(survivor) : null,
      lostKeys: lostKeys.filter((key) => !isElectionOfMasters(key)),
      unreadable: [...problems.keys(), ...[...logs].flatMap(([name, log]) => (log.isRolledBack ? [name] : []))],
    },
  };
}

export function reportRecovery({ facts }: RecoveryPlan, dryRun: boolean): RecoveryReport {
  return { ...facts, dryRun, text: recoveryText({ ...facts, dryRun }) };
}

/**
 * Carries out a plan. No replica may run. `beforeCommit` is called right before the new master becomes the only one.
 */
export async function replaceMasters(
  { roster, clusterId, files }: OldCluster,
  { state, facts }: RecoveryPlan,
  beforeCommit: () => void | Promise<void>,
): Promise<void> {
  const master = await roster.reserve();
  assert(master === facts.master, 'no master has joined since the plan', { master });
  const replica = replicaIdOf(master);
  await files.write(master, restoredLog({ clusterId, replica }, membershipOf([replica]), state));
  await beforeCommit();
  await roster.replaceAll(master);
}

/** Gives the new master the ports of the survivor, so that its clients find it. */
export function inheritPorts(ports: Record<string, number>, { facts: { master, survivor } }: RecoveryPlan): void {
  for (const pathOf of [gatewayPath, etcdPath]) {
    const port = ports[pathOf(survivor)];
    if (port !== undefined) ports[pathOf(master)] = port;
  }
}
