/**
 * Assigns numbers to the requests of a replica: rounds of reads, requests to the leader, and transfers of snapshots.
 * A reply can arrive after the replica was restarted, so each start uses its own range of numbers. A replica asks
 * nothing before the session of its start is durable.
 */
import { assert } from '../../base/assert.ts';

/** Enough for seven weeks with a thousand requests a second. */
const numbersPerSession = 2 ** 32;
/** Keeps numbers within safe integers. They repeat after two million starts and segments. */
const sessionsMax = 2 ** 21;

/** Returns the first number of a start. Each request takes the next one. */
export function firstAskNumber(session: number): number {
  assert(Number.isSafeInteger(session) && session > 0, 'sessions count from 1', { session });
  return (session % sessionsMax) * numbersPerSession + 1;
}
