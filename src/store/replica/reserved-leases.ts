/**
 * Reserves a range of lease IDs for the cluster's own components, so that pods that use the etcd API can be denied
 * access to those leases. The ID identifies such a lease from the moment of its grant, before any key is attached. The
 * range is narrow and starts at an arbitrary number, because etcd clients may choose their own IDs.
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
