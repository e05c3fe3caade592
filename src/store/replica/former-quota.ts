/**
 * Infers the storage quota that was in force when an old Raft log (entry format 1) was written. Those entries do not
 * record the quota, but replaying them needs it, because it decides which writes were refused.
 *
 * The log has evidence. A compare such as `modRevision(a) = 17` says that a client has seen a write of `a` at revision
 * 17. A wrong quota accepts or refuses other writes, so later revisions shift, and such compares name versions that
 * never existed. The snapshot of one replica is evidence for the log of another in the same way. Only the outcome of
 * the writes after the last evidence remains uncertain.
 */
import { isSingleKey } from '../mvcc/key-range.ts';
import type { Revision } from '../mvcc/key-value.ts';
import { quotaBytesDefault } from '../mvcc/limits.ts';
import type { Mvcc } from '../mvcc/mvcc.ts';
import type { Transaction } from '../mvcc/transaction.ts';
import { checkPlan, neededQuota, planTransaction, type TransactionPlan } from '../mvcc/transaction-plan.ts';
import { initialState, type SurvivingLog } from './surviving-log.ts';

export interface FormerQuota {
  readonly quotaBytes: number;
  /** The keys of the writes that this quota refuses. */
  readonly refused: readonly string[];
  /** The keys of the writes that a smaller quota may have refused without a trace, the last first. */
  readonly unconfirmed: readonly string[];
}

/** A write of format 1 that depends on the quota. */
interface Write {
  readonly key: string;
  readonly neededBytes: number;
  /** The revision that it has, or would have had. */
  readonly revision: number;
}

/** The outcome of all logs with one quota. */
interface Replay {
  readonly quotaBytes: number;
  readonly writes: Write[];
  /** The revisions for which evidence agrees with the replay, and those for which it does not. */
  readonly confirmed: Set<number>;
  readonly contradicted: Set<number>;
}

/** Limits the search to about a minute. */
const replayedBytesMax = 1024 * 1024 * 1024;

/**
 * Returns `assumedBytes` unless the logs contradict it and agree with another quota. Returns null if they contradict
 * it, and the search for another one takes too long.
 */
export function findFormerQuota(logs: readonly SurvivingLog[], assumedBytes: number): FormerQuota | null {
  const snapshots = new Map(logs.map((one) => [one.log.snapshot.index, initialState(one, undefined).mvcc.revision]));
  const assumed = replay(logs, snapshots, assumedBytes);
  if (firstContradiction(assumed) === null) return summarize(assumed);
  const sizes = logs.flatMap(({ log, state }) => [state?.length ?? 0, ...log.entries.map(({ data }) => data.length)]);
  let best = assumed;
  let quotaBytes = assumedBytes < quotaBytesDefault ? quotaBytesDefault : Number.MAX_SAFE_INTEGER;
  for (let left = 1 + replayedBytesMax / sizes.reduce((total, size) => total + size, 1); left > 0; left -= 1) {
    const tried = replay(logs, snapshots, quotaBytes);
    const contradiction = firstContradiction(tried);
    if (tried.confirmed.size > best.confirmed.size && tried.contradicted.size < best.contradicted.size) best = tried;
    if (contradiction === null) return summarize(best);
    // The next smaller quota with another outcome.
    quotaBytes = highestNeed(tried, contradiction) - 1;
    // No quota explains all compares, so a client has made up a revision.
    if (quotaBytes < confirmedNeed(best)) return summarize(best);
  }
  return null;
}

function firstContradiction({ contradicted }: Replay): number | null {
  return contradicted.size === 0 ? null : [...contradicted].reduce((first, revision) => Math.min(first, revision));
}

/**
 * Returns the quota that the cluster must have had at least. Evidence after a refusal does not count: it cannot tell
 * which of two writes in a row was refused.
 */
function confirmedNeed(replayed: Replay): number {
  const refused = replayed.writes.find(({ neededBytes }) => neededBytes > replayed.quotaBytes);
  const end = Math.min(firstContradiction(replayed) ?? Infinity, refused?.revision ?? Infinity);
  const last = [...replayed.confirmed].reduce((found, one) => (one < end ? Math.max(found, one) : found), 0);
  return highestNeed(replayed, last);
}

/** Returns the smallest quota that accepts the same writes up to a revision. */
function highestNeed({ writes, quotaBytes }: Replay, through: number): number {
  const accepted = writes.filter(({ revision, neededBytes }) => revision <= through && neededBytes <= quotaBytes);
  return accepted.reduce((highest, { neededBytes }) => Math.max(highest, neededBytes), 0);
}

function summarize(replayed: Replay): FormerQuota {
  const { quotaBytes, writes, confirmed } = replayed;
  const certainBytes = confirmedNeed(replayed);
  const keys = (matches: (write: Write) => boolean): readonly string[] => [
    ...new Set(
      writes
        .filter(matches)
        .reverse()
        .map(({ key }) => key),
    ),
  ];
  return {
    quotaBytes,
    refused: keys(({ neededBytes }) => neededBytes > quotaBytes),
    unconfirmed: keys(
      ({ neededBytes, revision }) =>
        neededBytes > certainBytes && neededBytes <= quotaBytes && !confirmed.has(revision),
    ),
  };
}

/** `snapshots` has the revision at the index of each snapshot. */
function replay(logs: readonly SurvivingLog[], snapshots: ReadonlyMap<number, number>, quotaBytes: number): Replay {
  const replayed: Replay = { quotaBytes, writes: [], confirmed: new Set(), contradicted: new Set() };
  for (const surviving of logs) {
    const machine = initialState(surviving, quotaBytes);
    const { mvcc } = machine;
    const base = mvcc.revision;
    let highest: number = base;
    // No quota gives a revision outside of these bounds to an entry.
    const note = (revision: number, agrees: boolean): void => {
      if (revision > base && revision <= highest) (agrees ? replayed.confirmed : replayed.contradicted).add(revision);
    };
    for (const { type, index, data } of surviving.log.entries) {
      if (type !== 'membership' && data.length > 0) {
        machine.apply(data, (command, batch) => {
          if (command.type === 'transaction') {
            noteCompares(mvcc, command.transaction, note);
            if (batch.quotaBytes === null) replayed.writes.push(...writeOf(mvcc, command.transaction));
          }
          highest += 1;
        });
      }
      const revision = snapshots.get(index);
      if (revision !== undefined && index <= surviving.log.hardState.commit) note(revision, revision === mvcc.revision);
    }
  }
  return replayed;
}

function noteCompares(
  { keyspace }: Mvcc,
  { compares }: Transaction,
  note: (revision: number, agrees: boolean) => void,
): void {
  for (const { type, operator, range, operand } of compares) {
    if ((type !== 'modRevision' && type !== 'createRevision') || operator !== '=' || !isSingleKey(range)) continue;
    const agrees = keyspace.nextChange(range.start, operand as Revision) === operand;
    if (agrees || operand >= keyspace.compactRevision) note(operand, agrees);
  }
}

function writeOf(mvcc: Mvcc, transaction: Transaction): readonly Write[] {
  const plan = planTransaction(mvcc, transaction);
  if (checkPlan(mvcc, plan) !== null) return [];
  return putKeys(plan).map((key) => ({ key, neededBytes: neededQuota(mvcc, plan), revision: mvcc.revision + 1 }));
}

function putKeys({ operations }: TransactionPlan): readonly string[] {
  return operations.flatMap((one) => {
    if (one.type === 'plan') return putKeys(one);
    return one.type === 'put' ? [one.key] : [];
  });
}
