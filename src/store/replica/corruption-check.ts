/**
 * Finds replicas whose states differ at the same entry of the log. Each replica reports the hash of its state at its
 * last entry, and at the last few multiples of `hashEveryEntries`, so that replicas under load have an index in common.
 * Follows etcd server/etcdserver/corrupt.go.
 */
import { mixNumber } from '../../base/hash.ts';
import type { LogIndex, ReplicaId, SnapshotMetadata } from '../raft/message.ts';
import type { StateMachine } from './state-machine.ts';

/** A hash of the replicated state after the entry `index`: keys with history, leases, sessions and members. */
export interface StateHash {
  readonly index: LogIndex;
  readonly hash: number;
}

export const hashEveryEntries = 256;
export const keptHashes = 4;

/** Hashes a state. The time does not depend on the number of keys or leases. */
export function hashState(machine: StateMachine, { index, term, membership }: SnapshotMetadata): StateHash {
  const { keyspace, leases, revision, compactRevision } = machine.mvcc;
  const { voters, learners } = membership;
  const numbers = [term, revision, compactRevision, keyspace.hash, leases.hash, voters.length, ...voters, ...learners];
  for (const { replica, session, lastNumber } of machine.sessions()) numbers.push(replica, session, lastNumber);
  return { index, hash: numbers.reduce(mixNumber, 0) };
}

export interface Divergence {
  readonly index: LogIndex;
  /** The replicas that differ from the majority. If no majority agrees: all that were compared. */
  readonly suspects: readonly ReplicaId[];
  readonly hasMajority: boolean;
}

/** Returns a difference between the replicas, or null. Prefers an index at which a majority of them agrees. */
export function findDivergence(
  replicas: readonly { readonly id: ReplicaId; readonly hashes?: readonly StateHash[] }[],
): Divergence | null {
  const all = replicas.flatMap(({ id, hashes = [] }) => hashes.map((hash) => ({ id, ...hash })));
  const found = [...new Set(all.map(({ index }) => index))].flatMap((index): Divergence[] => {
    const compared = all.filter((one) => one.index === index);
    if (new Set(compared.map(({ hash }) => hash)).size === 1) return [];
    const outvoted = compared.filter(
      ({ hash }) => compared.filter((one) => one.hash === hash).length * 2 <= replicas.length,
    );
    return [{ index, suspects: outvoted.map(({ id }) => id), hasMajority: outvoted.length < compared.length }];
  });
  return found.find(({ hasMajority }) => hasMajority) ?? found[0] ?? null;
}
