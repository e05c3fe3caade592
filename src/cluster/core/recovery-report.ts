/** What a recovery has done. It is plain data, and is sent as JSON. */

export interface RecoveryReport {
  /** The only master of the new cluster. */
  readonly master: string;
  /** The old master whose log was the newest. */
  readonly survivor: string;
  /** All masters of the old cluster. They cannot come back. */
  readonly replaced: readonly string[];
  /** The last revision that is kept. Writes with a higher one are lost, even if they were acknowledged. */
  readonly keptRevision: number;
  /** The first revision of the new cluster. */
  readonly revision: number;
  /** The folder with the unchanged files of the survivor. Null without a data directory. */
  readonly oldFiles: string | null;
  /** The same for people. */
  readonly text: string;
}

export function recoveryText(facts: Omit<RecoveryReport, 'text'>): string {
  const { master, survivor, replaced, keptRevision, revision, oldFiles } = facts;
  return [
    `${master} replaces ${replaced.join(', ')}. It has the data of ${survivor}, up to revision ${keptRevision}.`,
    `Writes that were acknowledged with a higher revision are lost. Revisions continue at ${revision}, and all watches list again.`,
    ...(oldFiles === null ? [] : [`The old files are kept in ${oldFiles}.`]),
  ].join('\n');
}

export interface SavedSnapshot {
  /** The revision of the store that the file has. */
  readonly revision: number;
  readonly keys: number;
  /**
   * Present if no majority of the masters answered: the master whose data were saved. The last writes can be missing,
   * and so are the keys with a lease.
   */
  readonly survivor?: string;
}
