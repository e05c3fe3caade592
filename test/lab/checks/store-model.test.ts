/** Tests the model of the store: it finds each falsified answer, watch, write and message of Raft. */
import { expect, test } from 'vitest';
import { utf8 } from '../../../src/base/bytes.ts';
import { CommittedLog } from '../../../src/lab/checks/core/committed-log.ts';
import { RaftModel } from '../../../src/lab/checks/core/raft-model.ts';
import { ReplicaStates } from '../../../src/lab/checks/core/replica-states.ts';
import { StoreLedger } from '../../../src/lab/checks/core/store-ledger.ts';
import { storeReplyProblem, storeWatchJudge } from '../../../src/lab/checks/core/store-model.ts';
import type { Event } from '../../../src/store/mvcc/event.ts';
import { everyKey, singleKey } from '../../../src/store/mvcc/key-range.ts';
import { Mvcc } from '../../../src/store/mvcc/mvcc.ts';
import { putOperation, rangeQuery } from '../../../src/store/mvcc/transaction.ts';
import type { StoreRequest } from '../../../src/store/replica/store-request.ts';

function put(modRevision: number, key: string, text: string, lease = 0): Event {
  const keyValue = { key, value: utf8(text), modRevision, createRevision: modRevision, version: 1, lease };
  return { type: 'put', keyValue, previous: null } as Event;
}

function transaction(...success: readonly object[]): StoreRequest {
  return { type: 'transaction', transaction: { compares: [], success, failure: [] } } as StoreRequest;
}

const changes = [put(2, 'a', 'x'), put(3, 'b', 'y'), put(4, 'a', 'z')] as const;
const log = new CommittedLog();
log.restart(1, []);
for (const change of changes) log.append(change);

const write = (key: string, text: string): StoreRequest => transaction(putOperation(key, utf8(text)));

test('a lost, a misplaced and an antedated write are detected', () => {
  const reply = { type: 'transaction', revision: 2, succeeded: true, results: [{ type: 'put' }] } as never;
  expect(storeReplyProblem(log, write('a', 'x'), reply, 1)).toBeNull();
  expect(storeReplyProblem(log, write('a', 'lost'), reply, 1)).toContain('which the log does not have');
  expect(storeReplyProblem(log, write('b', 'x'), reply, 1)).toContain('which the log does not have');
  expect(storeReplyProblem(log, write('a', 'x'), reply, 2)).toContain('committed before the request');
});

test('a wrong former state and a wrong count of deleted keys are detected', () => {
  const faultOf = (operation: object, result: object): string | null => {
    const reply = { type: 'transaction', revision: 4, succeeded: true, results: [result] } as never;
    return storeReplyProblem(log, transaction(operation), reply, 3);
  };
  const replace = putOperation('a', utf8('z'), { previous: true });
  expect(faultOf(replace, { type: 'put', previous: changes[0].keyValue })).toBeNull();
  expect(faultOf(replace, { type: 'put', previous: null })).toContain('as the previous value of a write');
  const remove = { type: 'deleteRange', range: singleKey('a') };
  expect(faultOf(remove, { type: 'deleteRange', deleted: 2 })).toContain('miscounts the 1 keys');
});

test('a stale and a wrong read are detected', () => {
  const request = { type: 'range', query: rangeQuery(singleKey('a')), serializable: false } as const;
  const read = (revision: number, { keyValue }: Event, known: number): string | null =>
    storeReplyProblem(
      log,
      request,
      { type: 'range', revision, keyValues: [keyValue], count: 1, more: false } as never,
      known,
    );
  expect(read(4, changes[2], 4)).toBeNull();
  expect(read(3, changes[0], 4)).toContain('committed before the request');
  expect(read(4, changes[0], 1)).toContain('where the log has a of revision 4');
});

test('a watch with a gap, a repetition, a wrong order, a wrong past or false progress is detected', () => {
  const fault = (events: readonly Event[], throughRevision: number, revision = throughRevision): string | null => {
    const judge = storeWatchJudge(log, { range: everyKey, startRevision: 2 } as never, true);
    return (
      judge({ type: 'events', events, throughRevision } as never) ?? judge({ type: 'progress', revision } as never)
    );
  };
  expect(fault(changes, 4)).toBeNull();
  expect(fault([changes[0], changes[2]], 4)).toContain('has skipped b');
  expect(fault([...changes, changes[2]], 4)).toContain('not its next change');
  expect(fault(changes.toReversed(), 4)).toContain('has skipped a');
  expect(fault(changes.with(2, { ...changes[2], previous: put(2, 'a', '?').keyValue }), 4)).toContain('differs');
  expect(fault(changes.slice(0, 2), 3, 4)).toContain('has skipped a');
  expect(fault(changes, 4, 3)).toContain('goes back');
});

test('a write that is applied twice, or although it was refused, is detected', () => {
  const ledger = new StoreLedger();
  const [first, second] = [ledger.onRequest(write('a', 'x'), 0), ledger.onRequest(write('a', 'x'), 0)];
  expect(ledger.committed(changes[0], 0) ?? first(null)).toBeNull();
  expect(second(null)).toBe('rejects a write of a that is in the log');
  expect(ledger.committed(put(3, 'a', 'x'), 0)).toContain('twice');
});

test('a lease that ends early is detected, unless a client has asked for that', () => {
  const end = (atMs: number, ...requests: readonly object[]): string | null => {
    const ledger = new StoreLedger();
    ledger.onRequest({ type: 'leaseKeepAlive', id: 7 } as never, 500)({ type: 'leaseKept', ttlSeconds: 1 } as never);
    for (const request of requests) ledger.onRequest(request as never, 600);
    return ledger.committed({ ...changes[0], type: 'delete', previous: put(2, 'a', 'x', 7).keyValue }, atMs);
  };
  expect(end(1_500)).toBeNull();
  expect(end(1_400)).toBe('deletes a 100 ms before its lease expires');
  expect(end(1_400, { type: 'leaseRevoke', id: 7 })).toBeNull();
  expect(end(1_400, transaction({ type: 'deleteRange', range: everyKey }))).toBeNull();
});

const append = (term: number, commit: number, more: object = {}): object => {
  return { type: 'append', from: 1, to: 2, term, commit, previousIndex: 1, previousTerm: 1, entries: [], ...more };
};
const acknowledge = (term: number, index: number): object => {
  return { type: 'appendReply', from: 2, to: 1, term, index, rejection: null };
};
const vote = (term: number, to: number): object => ({ type: 'voteReply', from: 2, to, term, granted: true, commit: 0 });
const status = { id: 2, term: 2, commit: 1, lastIndex: 1, membership: { voters: [1, 2, 3] } };

test.for<[string | undefined, readonly object[]]>([
  [undefined, [vote(2, 1), vote(2, 1), acknowledge(2, 3), append(2, 3)]],
  ['votes for two candidates in term 2', [vote(2, 1), vote(2, 3)]],
  ['supports a replica of term 2 after one of term 3', [vote(3, 3), acknowledge(2, 3)]],
  ['is the second leader of term 2', [append(2, 1, { from: 3 })]],
  ['commits entry 3 without a majority', [acknowledge(2, 2), append(2, 3)]],
  ['commits entry 3 of an earlier term before one of its own', [acknowledge(2, 3), append(2, 3, { previousIndex: 3 })]],
])('Raft: %s', ([fault, messages]) => {
  const model = new RaftModel();
  const faults = [append(2, 1), ...messages].map((message) => model.sent(message as never, () => status as never));
  expect(faults.find((each) => each !== null)).toBe(fault);
});

test('a replica that has forgotten its term or an acknowledged entry is detected', () => {
  const model = new RaftModel();
  for (const message of [append(2, 1), acknowledge(2, 3), append(2, 3)])
    model.sent(message as never, () => status as never);
  expect(model.restarted({ ...status, lastIndex: 3 } as never)).toBeNull();
  expect(model.restarted({ ...status, lastIndex: 2 } as never)).toContain('has acknowledged 3');
  expect(model.restarted({ ...status, term: 1 } as never)).toContain('has replied in term 2');
});

test('a read is wrong if its leader has not asked a follower since, or had a successor before', () => {
  const model = new RaftModel();
  const leader = { ...status, role: 'leader' } as never;
  model.sent(append(2, 1) as never, () => leader);
  const early = model.onRequest();
  expect(early(leader)).toBe('replies without confirming that it is still the leader');
  for (const message of [acknowledge(2, 1), append(3, 1, { from: 3 })]) model.sent(message as never, () => leader);
  expect(early(leader)).toBeNull();
  expect(model.onRequest()(leader)).toBe('replies in term 2, although term 3 had a leader before the request');
});

test('a forgotten vote is detected, and a vote for a candidate that lacks committed entries', () => {
  const model = new RaftModel();
  const vote = (term: number, lastIndex: number): string | null => {
    model.sent({ type: 'vote', from: 1, to: 2, term, lastIndex, lastTerm: 1 } as never, undefined as never);
    const reply = { type: 'voteReply', from: 2, to: 1, term, granted: true, commit: 5, commitTerm: 1 };
    return model.sent(reply as never, undefined as never);
  };
  expect(vote(2, 5)).toBeNull();
  expect(model.restarted({ id: 2, term: 2, lastIndex: 5 } as never, 1)).toBeNull();
  expect(model.restarted({ id: 2, term: 2, lastIndex: 5 } as never, 0)).toContain('forgotten its vote');
  expect(vote(3, 4)).toContain('lacks the committed entry 5');
});

test('a key without a lease that vanishes is detected', () => {
  const ledger = new StoreLedger();
  const deletion = { ...changes[2], type: 'delete', previous: changes[0].keyValue } as const;
  ledger.onRequest(write('a', 'x'), 0);
  expect(ledger.committed(deletion, 0)).toContain('no client requested it');
  ledger.onRequest(transaction({ type: 'deleteRange', range: singleKey('a') }), 0);
  expect(ledger.committed(deletion, 0)).toBeNull();
});

test('a replica that differs in more than its keys is detected', () => {
  const states = new ReplicaStates();
  const compare = (status: object, { keyspace, leases } = new Mvcc()): string | null => {
    const usual = { compactRevision: 3, membership: { voters: [1], learners: [2] } };
    return states.compare({ appliedIndex: 9, keyspace, leases, status: () => ({ ...usual, ...status }) as never }, 0);
  };
  expect([compare({}), compare({})]).toEqual([null, null]);
  expect(compare({ compactRevision: 0 })).toBe('has compactRevision 0 after entry 9, where a replica had 3');
  expect(compare({ membership: { voters: [1], learners: [] } })).toContain('has learners []');
  const detached = new Mvcc();
  detached.keyspace.put('a', utf8('x'), 7 as never);
  detached.keyspace.commit();
  expect(compare({}, detached)).toContain('a to lease 7');
});

test('a fast clock exempts only the leases that were renewed before it was right again', () => {
  const expiry = (renewedMs: number) => {
    const ledger = new StoreLedger();
    ledger.fastClockMs = 500;
    ledger.onRequest(
      { type: 'leaseKeepAlive', id: 7 } as never,
      renewedMs,
    )({ type: 'leaseKept', ttlSeconds: 1 } as never);
    return ledger.committed({ ...changes[0], type: 'delete', previous: put(2, 'a', 'x', 7).keyValue }, 1_000);
  };
  expect(expiry(400)).toEqual({ skipped: expect.stringContaining('a clock ran fast') });
  expect(expiry(600)).toBe('deletes a 600 ms before its lease expires');
});
