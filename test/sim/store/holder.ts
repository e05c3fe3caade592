/** Clients with leases: one keeps keys alive for some time, and one takes part in an election. */

import { utf8 } from '../../../src/base/bytes.ts';
import { type Flow, sleep } from '../../../src/runtime/actor/flow.ts';
import type { LeaseId } from '../../../src/store/mvcc/key-value.ts';
import { noLease } from '../../../src/store/mvcc/key-value.ts';
import type { Transaction } from '../../../src/store/mvcc/transaction.ts';
import { putOperation } from '../../../src/store/mvcc/transaction.ts';
import { campaign, type Fence, fenced, readCampaign, resign } from '../../../src/store/replica/recipes/election.ts';
import type { StoreReply } from '../../../src/store/replica/store-request.ts';
import { type ClientContext, request } from './client.ts';

export const leaderKey = 'election/leader';
/** Leaders write the revision of their fence here. */
export const workKey = 'leader/work';

/** Uses one lease after another. */
export function* withLeases(
  context: ClientContext,
  use: (context: ClientContext, id: LeaseId) => Flow<void>,
): Flow<void> {
  const { random } = context;
  while (!context.isOver()) {
    const reply = yield* request(context, { type: 'leaseGrant', id: 0 as LeaseId, ttlSeconds: random.pick([1, 1, 2]) });
    if (reply?.type === 'leaseGranted') yield* use(context, reply.id);
    yield* sleep(random.fraction() * 300);
  }
}

/** Attaches a key, renews the lease a few times, and then revokes it or lets it expire. */
export function* holdKey(context: ClientContext, id: LeaseId): Flow<void> {
  const { random } = context;
  yield* transact(context, putOf(`lease/${id}`, 'x', id));
  for (let count = random.integer(0, 6); count > 0 && !context.isOver(); count -= 1) {
    yield* sleep(random.fraction() * 700);
    yield* request(context, { type: 'leaseKeepAlive', id });
  }
  if (random.chance(0.7)) yield* sleep(random.fraction() * 2_000);
  else yield* request(context, { type: 'leaseRevoke', id });
}

/** Writes while it believes that it leads. It often sleeps for longer than its lease, and the store must refuse it. */
export function* lead(context: ClientContext, id: LeaseId): Flow<void> {
  const { random, evidence } = context;
  const fence = yield* win(context, id);
  if (fence === null) return;
  evidence.marks.add('leadership won');
  for (let number = 1; !context.isOver(); number += 1) {
    const reply = yield* transact(context, fenced(fence, putOf(workKey, `${fence.createRevision} ${number}`)));
    if (reply?.type === 'transaction' && !reply.succeeded) return evidence.marks.add('fence refused');
    if (random.chance(0.7)) yield* request(context, { type: 'leaseKeepAlive', id });
    yield* sleep(random.fraction() * (random.chance(0.15) ? 4_000 : 60));
    if (random.chance(0.05)) return void (yield* transact(context, resign(fence)));
  }
}

/** Campaigns until it is elected. Returns null if the lease ends before. */
function* win(context: ClientContext, id: LeaseId): Flow<Fence | null> {
  while (!context.isOver()) {
    const reply = yield* transact(context, campaign(leaderKey, utf8(context.name), id));
    const outcome = reply?.type === 'transaction' ? readCampaign(leaderKey, id, reply) : null;
    if (outcome?.type === 'held') return outcome.fence;
    yield* sleep(50 + context.random.fraction() * 200);
    const kept = yield* request(context, { type: 'leaseKeepAlive', id });
    if (kept?.type === 'failed' && kept.error.code === 'leaseNotFound') break;
  }
  return null;
}

function transact(context: ClientContext, transaction: Transaction): Flow<StoreReply | null> {
  return request(context, { type: 'transaction', transaction });
}

function putOf(key: string, text: string, lease = noLease): Transaction {
  return { compares: [], success: [putOperation(key, utf8(text), { lease })], failure: [] };
}
