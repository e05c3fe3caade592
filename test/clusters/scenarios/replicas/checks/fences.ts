/**
 * Compares fenced writes with the journal. Each was made while its client was the leader, so the writes of two leaders
 * are never interleaved.
 */
import { must } from '../../../../../src/base/assert.ts';
import { leaderKey, workKey } from '../clients/candidate.ts';
import type { Evidence } from '../evidence.ts';
import type { Journal } from '../journal.ts';

export function checkFences({ fencedWrites }: Evidence, journal: Journal): string[] {
  const byValue = new Map(fencedWrites.map((write) => [write.value, write]));
  const violations: string[] = [];
  let token = 0;
  for (const { value, revision } of journal.changesOf(workKey)) {
    const write = must(byValue.get(value ?? ''), 'a write of a leader');
    const leader = journal.stateOf(leaderKey, revision - 1);
    const held = leader?.type === 'put' ? leader.createRevision : null;
    if (held !== write.fence.createRevision) {
      violations.push(
        `${value} was written at ${revision} under fence ${write.fence.createRevision}, the leader's was ${held}`,
      );
    }
    if (write.fence.createRevision < token)
      violations.push(`${value} was written at ${revision} behind fence ${token}`);
    token = Math.max(token, write.fence.createRevision);
    if (write.outcome === 'refused') violations.push(`${value} was refused, and written at ${revision}`);
  }
  for (const { value, outcome } of fencedWrites) {
    if (outcome === 'written' && journal.writeOf(value) === undefined) violations.push(`${value} was lost`);
  }
  return violations;
}
