/**
 * The leases of the cluster's own components have IDs from a range of their own. So the ID tells the owner from the
 * moment of the grant, before any key is attached. The range is narrow and lies at no round number, because clients of
 * etcd may choose their IDs.
 */
import type { LeaseId } from '../mvcc/key-value.ts';

const firstReserved = 0x1e_3333_0000_0000;
const reservedCount = 2 ** 32;

export function isReservedLease(id: number): boolean {
  return id >= firstReserved && id < firstReserved + reservedCount;
}

/** Returns the ID of a new lease, from a random integer below 2^53. */
export function leaseIdFrom(drawn: number, isReserved = false): LeaseId {
  if (isReserved) return (firstReserved + Math.floor(drawn / 2 ** 21)) as LeaseId;
  return (isReservedLease(drawn) ? drawn - reservedCount : drawn) as LeaseId;
}
