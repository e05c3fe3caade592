/**
 * Counts the bytes that a store uses of its quota, and decides whether a write fits. These rules determine which
 * entries of a log are refused, so other rules need another format of entries.
 *
 * Versions and leases count. Tombstones do not, so that a deletion never needs space, and its compaction frees all that
 * the keys had taken. Each tombstone is smaller than the version that it ends, so their memory has the same bound.
 */
import type { MvccFailure } from './failure.ts';
import { costBytes, overheadBytes } from './key-value.ts';
import type { PlanContext, TransactionPlan } from './transaction-plan.ts';

/** The space for the writes of clients. */
export interface Space {
  readonly quotaBytes: number;
  /** The last part of the quota. A store that has grown into it is full. */
  readonly reserveBytes: number;
}

/** The bytes by which a lease counts. */
export const leaseBytes = overheadBytes;

export function usedBytes({ keyspace, leases }: PlanContext): number {
  return keyspace.bytes - keyspace.tombstoneBytes + leases.size * leaseBytes;
}

/** Returns the bytes of the versions that a plan adds. The plan must have passed `checkPlan`. */
export function addedBytes(context: PlanContext, { operations }: TransactionPlan): number {
  let bytes = 0;
  for (const operation of operations) {
    if (operation.type === 'put')
      bytes += costBytes((operation.ignoreValue ? context.keyspace.latestStored(operation.key) : null) ?? operation);
    else if (operation.type === 'plan') bytes += addedBytes(context, operation);
  }
  return bytes;
}

/** Returns the refusal of a write that adds `neededBytes`, if the store is full or would exceed its quota. */
export function checkSpace(
  bytes: number,
  neededBytes: number,
  { quotaBytes, reserveBytes }: Space,
): MvccFailure | null {
  const fits = neededBytes === 0 || bytes + Math.max(neededBytes, reserveBytes) <= quotaBytes;
  return fits ? null : { type: 'noSpace', bytes, neededBytes, quotaBytes };
}
