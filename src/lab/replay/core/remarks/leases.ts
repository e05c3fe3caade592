/** Remarks about leases that end at the wrong time. */

import { durationText } from '../../../reports/core/format.ts';
import { isStore } from '../places.ts';
import { byName, type Evidence, type Remark, said } from './remark.ts';

/** Each new leader gives a lease its whole time again, so a lease can last some times as long as it was asked for. */
const overdueFactor = 5;

/** Finds leases that the store ends by itself in the first half of their time. The clock of a store can be fast. */
export function earlyEnds(evidence: Evidence): readonly Remark[] {
  const renewals = byName(said(evidence, 'renewal'));
  return [...byName(said(evidence, 'revocation')).values()].flatMap(([first]) => {
    if (first === undefined || !isStore(first.message.from)) return [];
    const { number, atMs } = first.message;
    const last = renewals.get(first.name)?.findLast(({ message }) => message.number < number);
    if (last === undefined || atMs - last.message.atMs > last.ttlMs / 2) return [];
    const since = durationText(atMs - last.message.atMs);
    const renewed = `message ${last.message.number} granted a TTL of ${durationText(last.ttlMs)} only ${since} ago`;
    return [{ about: number, cites: [last.message.number], text: `No client revoked ${first.name}, and ${renewed}.` }];
  });
}

/** Finds keys that still exist long after the time of their lease. */
export function overdueLeases(evidence: Evidence): readonly Remark[] {
  const renewals = byName(said(evidence, 'renewal'));
  return said(evidence, 'read').flatMap(({ related, message: { number, atMs } }) => {
    const ofLease = related.flatMap((name) => renewals.get(name) ?? []);
    const last = ofLease.findLast(({ message }) => message.number < number);
    if (last === undefined || atMs - last.message.atMs < last.ttlMs * overdueFactor) return [];
    const renewed = `${durationText(atMs - last.message.atMs)} ago, for ${durationText(last.ttlMs)} (${last.message.number})`;
    const overdue = `The key still exists, although ${last.name} was last renewed ${renewed}`;
    const text = `${overdue}. No master has revoked the lease.`;
    return [{ about: number, cites: [last.message.number], text }];
  });
}
