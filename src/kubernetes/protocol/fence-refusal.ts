/**
 * The reply to a write whose sender has lost its leadership: a 409 Conflict with a cause that has this reason. All
 * other conflicts mean that the object has changed. After this conflict, the sender must stop acting as the leader.
 */
import type { Status } from '../api/status.ts';

export const fenceLostReason = 'FenceLost';

/** Returns whether a write was refused because its sender does not lead any more. */
export function isFenceRefusal(status: Status): boolean {
  return status.code === 409 && (status.details?.causes ?? []).some(({ reason }) => reason === fenceLostReason);
}
