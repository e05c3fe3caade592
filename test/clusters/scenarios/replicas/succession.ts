/**
 * The two ways in which an administrator makes a new cluster of an old one. Each is compared with the journal of the
 * old cluster, and gives the data with which the next run begins.
 */
import { concatBytes } from '../../../../src/base/bytes.ts';
import type { Random } from '../../../../src/base/random.ts';
import { snapshotFile } from '../../../../src/store/etcd/snapshot-file.ts';
import { readSnapshotFile } from '../../../../src/store/etcd/snapshot-reader.ts';
import { everyKey } from '../../../../src/store/mvcc/key-range.ts';
import type { KeyValue } from '../../../../src/store/mvcc/key-value.ts';
import type { Term } from '../../../../src/store/raft/message.ts';
import type { Backup } from '../../../../src/store/replica/backup.ts';
import type { InheritedState } from '../../../../src/store/replica/bootstrap-log.ts';
import { recoverState } from '../../../../src/store/replica/recovered-state.ts';
import { newestLog, type SurvivingLog } from '../../../../src/store/replica/surviving-log.ts';
import type { Evidence } from './evidence.ts';
import { type Change, changeOf, type Journal } from './journal.ts';

/** Saves a backup as a file and reads it again. It must have every key of its revision, each with its lease. */
export function restore(backup: Backup, journal: Journal, { marks, violations }: Evidence): InheritedState {
  const restored = readSnapshotFile(concatBytes(snapshotFile({ ...backup, clusterId: null })));
  const wrong = differing(restored.keyValues, journal.range(everyKey, backup.revision), JSON.stringify);
  if (wrong.length > 0) violations.push(`the restore of revision ${backup.revision} changes ${wrong.join(', ')}`);
  if (restored.revision !== backup.revision)
    violations.push(`revision ${backup.revision} is restored as ${restored.revision}`);
  if (restored.keyValues.some(({ lease }) => lease !== 0)) marks.add('restored a key with a lease');
  return { ...restored, term: 0 as Term };
}

/**
 * Recovers from a log of the end of the run, or from an earlier one that the administrator names. The recovery must
 * name exactly the keys that it loses, and no version may go back.
 */
export function recover(
  logs: { readonly early: SurvivingLog; readonly last: SurvivingLog },
  random: Random,
  journal: Journal,
  { marks, violations }: Evidence,
): InheritedState {
  const both = random.shuffle([logs.early, logs.last]);
  const isNamed = random.chance(0.5);
  const { state, lostKeys } = recoverState(isNamed ? logs.early : newestLog(both), both, undefined);
  const lost = differing(
    state.keyValues,
    journal.range(everyKey, journal.last),
    ({ value, lease }) => `${value} ${lease}`,
  );
  if (!isNamed && lost.length > 0) violations.push(`the recovery loses ${lost.join(', ')}`);
  if (lost.join() !== lostKeys.join())
    violations.push(`the recovery loses [${lost.join()}], and names [${lostKeys.join()}]`);
  for (const { key, modRevision } of state.keyValues) {
    if (modRevision <= journal.last)
      violations.push(`${key} is recovered at ${modRevision}, not above ${journal.last}`);
  }
  marks.add(lost.length > 0 ? 'recovered with a named loss' : 'recovered without a loss');
  return state;
}

export function putOf(keyValue: KeyValue): Change {
  return changeOf({ type: 'put', keyValue, previous: null });
}

function differing(
  found: readonly KeyValue[],
  expected: readonly Change[],
  show: (change: Change) => string,
): string[] {
  const byKey = (changes: readonly Change[]) => new Map(changes.map((change) => [change.key, show(change)]));
  const left = byKey(found.map(putOf));
  const right = byKey(expected);
  return [...new Set([...left.keys(), ...right.keys()])].filter((key) => left.get(key) !== right.get(key)).sort();
}
