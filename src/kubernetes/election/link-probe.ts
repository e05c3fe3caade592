/**
 * Finds out whether the links of a leader lose messages (a gray failure). Such a leader still renews its lease now and
 * then, but its work waits for one timeout after another. A slow store or a busy machine is no reason to step down,
 * because the next leader would be no better off. They are told apart by order: a link delivers in order, so a
 * request without a reply before one with a reply was lost, and is not late.
 */

import { memberOf } from '../../runtime/actor/address.ts';
import { askAll, type Flow } from '../../runtime/actor/flow.ts';
import { askRequest } from '../../runtime/actor/messages.ts';
import { electionAskTimeoutMs } from '../../store/coordination/limits.ts';
import type { StoreRef } from '../../store/protocol/store.ts';
import { linkProbes } from './limits.ts';

/** Returns true if the links to at least two other masters lose messages, and no link to another one works well. */
export function* areLinksLossy(self: string, replicas: readonly StoreRef[]): Flow<boolean> {
  const others = replicas.filter((replica) => memberOf(replica) !== memberOf(self));
  // With a single link, nobody can tell which end is to blame.
  if (others.length < 2) return false;
  const probe = (replica: StoreRef) => askRequest(replica, 'request', { type: 'status' }, electionAskTimeoutMs);
  const outcomes = yield* askAll(others.flatMap((replica) => Array.from({ length: linkProbes }, () => probe(replica))));
  const links = others.map((_, index) => {
    const own = outcomes.slice(index * linkProbes, (index + 1) * linkProbes);
    const lastReply = own.findLastIndex(({ type }) => type === 'reply');
    const firstLoss = own.findIndex((each) => each.type === 'failed' && each.failure.code === 'deadlineExceeded');
    return lastReply === -1 ? 'silent' : firstLoss !== -1 && firstLoss < lastReply ? 'lossy' : 'sound';
  });
  return !links.includes('sound') && links.filter((link) => link === 'lossy').length >= 2;
}
