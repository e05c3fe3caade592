/**
 * Allocates the ids of the requests ("asks") that a store replica sends to its peers: ReadIndex rounds, lease requests
 * to the leader and snapshot transfers. A reply can arrive after the replica has restarted, so each incarnation
 * (*session*) uses its own range of ids. A replica sends no request before its session number is durable.
 */
import { assert } from '../../base/assert.ts';

/** Enough for seven weeks with a thousand requests a second. */
const numbersPerSession = 2 ** 32;
/**
 * Keeps ids within safe integers. A session number is a WAL segment number, so ids repeat after two million segments.
 */
const sessionsMax = 2 ** 21;

/** Returns the first number of a start. Each request takes the next one. */
export function firstAskNumber(session: number): number {
  assert(Number.isSafeInteger(session) && session > 0, 'sessions count from 1', { session });
  return (session % sessionsMax) * numbersPerSession + 1;
}
