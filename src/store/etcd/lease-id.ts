/** Maps etcd's 64-bit lease IDs to those of the store, which must be safe JavaScript integers. */
import type { LeaseId } from '../mvcc/key-value.ts';

/** Returns whether the store supports this ID of a lease. etcd also allows negative IDs, and IDs above 2^53. */
export function isLeaseId(id: number): boolean {
  return id >= 0 && id < Number.MAX_SAFE_INTEGER;
}

/** Returns the ID for a request to the store. One that it does not support becomes one that no lease has. */
export function storedId(id: number): LeaseId {
  return (isLeaseId(id) ? id : Number.MAX_SAFE_INTEGER) as LeaseId;
}
