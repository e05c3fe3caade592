/**
 * Finds leases that ended too early or too late in a recorded run. Each finding is a remark: a line that the trace of a
 * failure prints below the message concerned.
 */

import { durationText } from '../../../reports/core/format.ts';
import { isStore } from '../participants.ts';
import { byName, type Evidence, lastBefore, type Remark, sentParts } from './remark.ts';
import { stableTimeBefore } from './stable-time.ts';

/** A lease ends a little late, because the leader must commit its revocation. The rest is a margin. */
const overdueFactor = 5;

/**
 * Finds leases that the store ends by itself in the first half of their time. A fast clock can explain that, and so can
 * a former leader that does not know of the last renewal.
 */
export function earlyEnds(evidence: Evidence): readonly Remark[] {
  const renewals = byName(sentParts(evidence, 'renewal'));
  const stableMs = stableTimeBefore(evidence.events);
  return [...byName(sentParts(evidence, 'revocation')).values()].flatMap(([first]) => {
    if (first === undefined || !isStore(first.message.from)) return [];
    const { number, atMs } = first.message;
    const last = lastBefore(renewals.get(first.name), number);
    // The time of a lease can begin as soon as the request is sent.
    const asked = evidence.messages[(last?.message.answers ?? 0) - 1];
    if (last === undefined || asked === undefined) return [];
    if (atMs - asked.atMs > Math.min(last.ttlMs / 2, stableMs(first.message))) return [];
    const since = durationText(atMs - last.message.atMs);
    const renewed = `message ${last.message.number} granted a TTL of ${durationText(last.ttlMs)} only ${since} ago`;
    return [{ about: number, cites: [last.message.number], text: `No client revoked ${first.name}, and ${renewed}.` }];
  });
}

/**
 * Finds keys that still exist long after their lease's TTL. Only time without elections and faults counts, because each
 * new leader restarts the TTL.
 */
export function overdueLeases(evidence: Evidence): readonly Remark[] {
  const { messages } = evidence;
  const renewals = byName(sentParts(evidence, 'renewal'));
  // A renewal whose reply is missing can have taken effect.
  const attempts = byName(sentParts({ messages: messages.filter(({ type }) => type === 'renew') }, 'mention'));
  const stableMs = stableTimeBefore(evidence.events);
  return sentParts(evidence, 'read').flatMap(({ related, message }) => {
    const { number, atMs, answers = number } = message;
    const last = lastBefore(renewals.get(related.at(-1) ?? ''), number);
    const asked = messages[answers - 1];
    if (last === undefined || asked === undefined) return [];
    const renewedMs = Math.max(last.message.atMs, lastBefore(attempts.get(last.name), number)?.message.atMs ?? 0);
    if (Math.min(asked.atMs - renewedMs, stableMs(asked)) < last.ttlMs * overdueFactor) return [];
    const renewed = `${durationText(atMs - last.message.atMs)} ago, for ${durationText(last.ttlMs)} (${last.message.number})`;
    const overdue = `The key still exists, although ${last.name} was last renewed ${renewed}`;
    const text = `${overdue}. No master has revoked the lease.`;
    return [{ about: number, cites: [last.message.number], text }];
  });
}
