/** The options of a recovery, and its report. Both are plain data, and are sent as JSON. */
import { firstFew } from '../../../base/first-few.ts';

export interface RecoveryOptions {
  /** Changes nothing, and only reports what a recovery would keep and lose. */
  readonly dryRun?: boolean;
  /** Recovers from this master, even if others have newer data or form a majority. */
  readonly survivor?: string;
}

export interface RecoveryReport {
  /** The only master of the new cluster. */
  readonly master: string;
  /** The old master whose data is kept. */
  readonly survivor: string;
  /** All masters of the old cluster. They cannot rejoin. */
  readonly replaced: readonly string[];
  /** The last revision that is kept. Writes with a higher one are lost, even if they were acknowledged. */
  readonly keptRevision: number;
  /** The first revision of the new cluster. */
  readonly revision: number;
  /** The folder with the unchanged files of the survivor. Null without a data directory. */
  readonly oldFiles: string | null;
  /** The keys whose last writes are lost, as far as the logs of the other masters can be read. */
  readonly lostKeys: readonly string[];
  /** The masters whose logs are lost, damaged or older copies. They may have had further writes. */
  readonly unreadable: readonly string[];
  /** True if nothing was changed. */
  readonly dryRun: boolean;
  /** The report as human-readable text. */
  readonly text: string;
}

export function recoveryText(facts: Omit<RecoveryReport, 'text'>): string {
  const { master, survivor, replaced, keptRevision, revision, oldFiles, lostKeys, unreadable, dryRun } = facts;
  return [
    ...(dryRun ? ['This is a dry run, and nothing was changed. A recovery does this:'] : []),
    `${master} replaces ${replaced.join(', ')}. It has the data of ${survivor}, up to revision ${keptRevision}.`,
    `Writes that were acknowledged with a higher revision are lost. Revisions continue at ${revision}, and all watchers must relist.`,
    lostKeys.length === 0
      ? 'No other readable log has later writes.'
      : `The last writes of these keys are lost: ${firstFew(lostKeys)}.`,
    ...(unreadable.length === 0
      ? []
      : [`The logs of ${unreadable.join(', ')} are incomplete, and may have held later writes.`]),
    ...(oldFiles === null ? [] : [`The old files are kept in ${oldFiles}.`]),
  ].join('\n');
}

export interface SavedSnapshot {
  /** The store revision of the snapshot. */
  readonly revision: number;
  readonly keys: number;
  /**
   * Present if no majority of the masters responded: the master from which the snapshot was taken. It may lack the
   * latest writes.
   */
  readonly survivor?: string;
}
