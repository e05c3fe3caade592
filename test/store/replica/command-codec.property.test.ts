/**
 * A log entry can be encoded and decoded, and has only one valid encoding. Damaged bytes are refused without an
 * exception.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { KeyRange } from '../../../src/store/mvcc/key-range.ts';
import type { LeaseId, Revision } from '../../../src/store/mvcc/key-value.ts';
import { Keyspace } from '../../../src/store/mvcc/keyspace.ts';
import type { Compare, Operation, Transaction } from '../../../src/store/mvcc/transaction.ts';
import type { ReplicaId } from '../../../src/store/raft/message.ts';
import type { Command, CommandBatch, ProposalNumber, Session } from '../../../src/store/replica/command.ts';
import { decodeBatch, encodeBatch } from '../../../src/store/replica/command-codec.ts';

const key = fc.string({ unit: fc.nat(255).map((unit) => String.fromCharCode(unit)), maxLength: 6 });
const bytes = fc.uint8Array({ maxLength: 20 });
const number = fc.oneof(fc.nat(300), fc.maxSafeNat());
const revision = number.map((value) => value as Revision);
const lease = number.map((value) => value as LeaseId);
const plainRange: fc.Arbitrary<KeyRange> = fc.oneof(
  key.map((start) => ({ start, end: `${start}\0` })),
  fc.record({ start: key, end: fc.option(key) }),
);
const range = fc.oneof(
  plainRange,
  fc.tuple(plainRange, fc.array(plainRange, { maxLength: 2 })).map(([whole, except]) => ({ ...whole, except })),
);
const operator = fc.constantFrom('=', '!=', '<', '>' as const);
const compare: fc.Arbitrary<Compare> = fc.oneof(
  fc.record({
    type: fc.constantFrom('version', 'createRevision', 'modRevision', 'lease' as const),
    operator,
    range,
    operand: number,
  }),
  fc.record({ type: fc.constant('value' as const), operator, range, operand: bytes }),
);
const { transaction } = fc.letrec<{ transaction: Transaction; operation: Operation }>((tie) => ({
  operation: fc.oneof(
    { depthSize: 'small', withCrossShrink: true },
    fc.record({
      type: fc.constant('put' as const),
      key,
      value: bytes,
      lease,
      ignoreValue: fc.boolean(),
      ignoreLease: fc.boolean(),
      previous: fc.boolean(),
    }),
    fc.record({ type: fc.constant('deleteRange' as const), range, previous: fc.boolean() }),
    fc.record({
      type: fc.constant('range' as const),
      query: fc.record({ range, revision, limit: number, keysOnly: fc.boolean(), countOnly: fc.boolean() }),
    }),
    fc.record({ type: fc.constant('transaction' as const), transaction: tie('transaction') }),
  ),
  transaction: fc.record({
    compares: fc.array(compare, { maxLength: 2 }),
    success: fc.array(tie('operation'), { maxLength: 2, depthIdentifier: 'transaction' }),
    failure: fc.array(tie('operation'), { maxLength: 2, depthIdentifier: 'transaction' }),
  }),
}));
const command: fc.Arbitrary<Command> = fc.oneof(
  fc.record({ type: fc.constant('transaction' as const), transaction }),
  fc.record({ type: fc.constant('leaseGrant' as const), id: lease, ttlSeconds: number }),
  fc.record(
    { type: fc.constant('transaction' as const), transaction, isVital: fc.constant(true), replyBytesMax: number },
    { requiredKeys: ['type', 'transaction'] },
  ),
  fc.record({ type: fc.constant('leaseGrant' as const), id: lease, ttlSeconds: number, isVital: fc.constant(true) }),
  fc.record({ type: fc.constant('leaseRevoke' as const), id: lease }),
  fc.record({
    type: fc.constant('leaseCheckpoint' as const),
    checkpoints: fc.array(fc.record({ id: lease, remainingTtlSeconds: number }), { maxLength: 3 }),
  }),
  fc.record({ type: fc.constant('compact' as const), revision }),
);
const batch: fc.Arbitrary<CommandBatch> = fc
  .record({
    origin: fc.record({
      replica: number.map((value) => value as ReplicaId),
      session: number.map((value) => value as Session),
    }),
    firstNumber: number.map((value) => value as ProposalNumber),
    quotaBytes: fc.option(number),
    reserveBytes: fc.option(number),
    commands: fc.array(command, { maxLength: 4 }),
  })
  .filter(({ quotaBytes, reserveBytes }) => quotaBytes !== null || reserveBytes === null);

test('every batch round-trips', async () => {
  await fc.assert(
    fc.property(batch, (original) => {
      expect(decodeBatch(encodeBatch(original))).toEqual(original);
    }),
    { numRuns: 300 },
  );
});

test('the encoding is canonical: corrupted bytes that decode encode to the same bytes', async () => {
  let accepted = 0;
  await fc.assert(
    fc.property(batch, fc.nat(), fc.nat(255), fc.boolean(), (original, position, byte, isCut) => {
      const damaged = encodeBatch(original);
      const at = position % damaged.length;
      const isChanged = damaged[at] !== byte;
      damaged[at] = byte;
      const input = isCut ? damaged.subarray(0, at) : damaged;
      const decoded = decodeBatch(input);
      if (decoded === null) return;
      expect(encodeBatch(decoded)).toEqual(input);
      if (isChanged) accepted += 1;
    }),
    { numRuns: 500 },
  );
  expect(accepted).toBeGreaterThan(0);
});

test('a stored value does not hold on to the entry', () => {
  const value = new Uint8Array([1, 2, 3]);
  const put = { type: 'put', key: 'k', value, lease: 0, ignoreValue: false, ignoreLease: false, previous: false };
  const entry = encodeBatch({
    origin: { replica: 1 as ReplicaId, session: 1 as Session },
    firstNumber: 1 as ProposalNumber,
    quotaBytes: 1_000,
    reserveBytes: 100,
    commands: [{ type: 'transaction', transaction: { compares: [], success: [put as Operation], failure: [] } }],
  });
  const decoded = decodeBatch(entry);
  const [first] = decoded?.commands ?? [];
  const operation = first?.type === 'transaction' ? first.transaction.success[0] : undefined;
  const keyspace = new Keyspace();
  keyspace.put('k', operation.value, 0);
  entry.fill(0);
  expect([...keyspace.latest('k').value]).toEqual([1, 2, 3]);
});
