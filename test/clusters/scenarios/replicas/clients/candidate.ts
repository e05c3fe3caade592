/**
 * A client that takes part in an election, and writes while it believes to be the leader, always with a fence. It is
 * paused and isolated, and sleeps, so that it often writes after it was replaced. The store must refuse these writes.
 */

import { utf8 } from '../../../../../src/base/bytes.ts';
import { type Flow, sleep } from '../../../../../src/runtime/actor/flow.ts';
import type { LeaseId } from '../../../../../src/store/mvcc/key-value.ts';
import { putOperation } from '../../../../../src/store/mvcc/transaction.ts';
import {
  campaign,
  type Fence,
  fenced,
  readCampaign,
  resign,
} from '../../../../../src/store/replica/recipes/election.ts';
import type { FencedWrite, LeaseRecord } from '../evidence.ts';
import { type ClientContext, request } from './client.ts';
import { grantLease, keepLease } from './lease-holder.ts';

export const leaderKey = 'election/leader';
/** Written by leaders only. */
export const workKey = 'leader/work';

export function* runForLeader(context: ClientContext, id: string): Flow<void> {
  for (let term = 1; !context.isOver(); term += 1) {
    const lease = yield* grantLease(context, id, 1);
    if (lease !== null) yield* hold(context, id, term, lease);
    yield* sleep(context.random.fraction() * 200);
  }
}

function* hold(context: ClientContext, id: string, term: number, lease: LeaseRecord): Flow<void> {
  const { random, evidence } = context;
  const fence = yield* win(context, id, lease);
  if (fence === null) return;
  evidence.marks.add('leadership won');
  for (let number = 1; !context.isOver(); number += 1) {
    const isStanding = yield* writeFenced(context, { client: id, fence, value: `${id}-${term}-${number}` });
    if (!isStanding) return;
    if (random.chance(0.7)) yield* keepLease(context, lease);
    // A leader that sleeps for longer than its lease writes again all the same.
    yield* sleep(random.chance(0.15) ? random.fraction() * 4_000 : random.fraction() * 60);
    if (!random.chance(0.05)) continue;
    yield* request(context, { type: 'transaction', transaction: resign(fence) });
    return;
  }
}

/** Campaigns until it is elected; null when the lease ends before. */
function* win(context: ClientContext, id: string, lease: LeaseRecord): Flow<Fence | null> {
  while (!context.isOver()) {
    const transaction = campaign(leaderKey, utf8(id), lease.id as LeaseId);
    const reply = yield* request(context, { type: 'transaction', transaction });
    if (reply.type === 'failed' && reply.code === 'leaseNotFound') return null;
    if (reply.type === 'reply' && reply.reply.type === 'transaction') {
      const outcome = readCampaign(leaderKey, lease.id as LeaseId, reply.reply);
      if (outcome.type === 'held') return outcome.fence;
    }
    yield* sleep(50 + context.random.fraction() * 200);
    if (!(yield* keepLease(context, lease)) && context.nowMs() - lease.keptAtMs > lease.ttlMs) return null;
  }
  return null;
}

/** Returns whether the client may still take itself for the leader. */
function* writeFenced(context: ClientContext, what: Omit<FencedWrite, 'outcome'>): Flow<boolean> {
  const { evidence } = context;
  const write: FencedWrite = { ...what, outcome: 'pending' };
  evidence.fencedWrites.push(write);
  const put = { compares: [], success: [putOperation(workKey, utf8(what.value))], failure: [] };
  const reply = yield* request(context, { type: 'transaction', transaction: fenced(what.fence, put) });
  if (reply.type === 'failed') {
    write.outcome = reply.definite ? 'refused' : 'unknown';
    return true;
  }
  const isWritten = reply.reply.type === 'transaction' && reply.reply.succeeded;
  write.outcome = isWritten ? 'written' : 'refused';
  if (!isWritten) evidence.marks.add('fence refused');
  return isWritten;
}
