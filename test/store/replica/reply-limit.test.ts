/** The limits of a reply and of nested transactions, through the log and for reads. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { everyKey, singleKey } from '../../../src/store/mvcc/key-range.ts';
import { Mvcc } from '../../../src/store/mvcc/mvcc.ts';
import { returnedBytes } from '../../../src/store/mvcc/reply-size.ts';
import { type Operation, putOperation, rangeQuery } from '../../../src/store/mvcc/transaction.ts';
import { readBackup } from '../../../src/store/replica/backup.ts';
import { commandOf } from '../../../src/store/replica/command.ts';
import { encodeBatch } from '../../../src/store/replica/command-codec.ts';
import { readReply } from '../../../src/store/replica/reply.ts';
import { checkRequest } from '../../../src/store/replica/request-check.ts';
import { StateMachine } from '../../../src/store/replica/state-machine.ts';

const megabyte = new Uint8Array(1_000_000);
const all: Operation = { type: 'range', query: rangeQuery(everyKey) };
const of = (success: readonly Operation[]) =>
  ({ type: 'transaction', transaction: { compares: [], success, failure: [] } }) as const;
const puts = (count: number, prefix = 'k', value = new Uint8Array(1)): Operation[] =>
  Array.from({ length: count }, (_, index) => putOperation(`${prefix}${index}`, value));

function machineWith(megabytes: number): StateMachine {
  const machine = new StateMachine();
  for (const put of puts(megabytes, 'k', megabyte)) machine.mvcc.transact(of([put]).transaction);
  return machine;
}

function apply(machine: StateMachine, command: object, reserveBytes: number | null = 0): unknown {
  const batch = { origin: { replica: 1, session: 1 }, firstNumber: 1, quotaBytes: 2 ** 31, reserveBytes };
  const applied = machine.apply(encodeBatch({ ...batch, commands: [command] } as never));
  return applied.type === 'applied' && applied.outcomes[0].result.type;
}

test('a write with too large a reply has no effect, except in the log of an earlier version', () => {
  const request = of([putOperation('written', new Uint8Array(1)), ...Array.from({ length: 64 }, () => all)]);
  const machine = machineWith(10);
  const before = machine.mvcc.hash();
  expect(apply(machine, commandOf(request))).toBe('replyTooLarge');
  expect([machine.mvcc.revision, machine.mvcc.hash()]).toEqual([11, before]);
  const former = machineWith(10);
  expect(apply(former, request, null)).toBe('transaction');
  expect(former.mvcc.keyspace.latest('written')).not.toBeNull();
});

test('a vital write passes the quota, but not the limit of its reply', () => {
  const write = (command: object) => apply(machineWith(1), command, 2 ** 31);
  const request = of([...puts(1, 'written'), all]);
  expect(write(commandOf(request))).toBe('noSpace');
  expect(write(commandOf({ ...request, isVital: true }))).toBe('transaction');
  expect(write(commandOf({ ...request, isVital: true, replyBytesMax: 1_000 }))).toBe('replyTooLarge');
});

test('a read above the limit is refused with advice, and a backup of the same keys is complete', () => {
  const { mvcc } = machineWith(70);
  const error = { code: 'replyTooLarge', definite: true, message: expect.stringMatching(/64 MiB.*fewer keys/) };
  for (const request of [{ type: 'range', query: all.query, serializable: true } as const, of([all])])
    expect(readReply(mvcc, request, true)).toEqual({ type: 'failed', error: { revision: null, ...error } });
  const steps = readBackup(true);
  let step = steps.next();
  while (step.done !== true) step = steps.next(readReply(mvcc, step.value as never, true));
  expect(new Set(step.value.keyValues.map(({ key }) => key)).size).toBe(70);
});

test('no transaction returns more than its limit, whatever it writes before it reads', async () => {
  const key = fc.constantFrom('a', 'b', 'c', 'd');
  const value = fc.nat(3_000).map((length) => new Uint8Array(length));
  const range = fc.oneof(
    key.map(singleKey),
    key.map((start) => ({ start, end: null })),
  );
  const plain = fc.oneof(
    fc
      .tuple(key, value, fc.boolean(), fc.boolean())
      .map(([name, bytes, previous, ignoreValue]) => putOperation(name, bytes, { previous, ignoreValue })),
    fc.record({ type: fc.constant('deleteRange'), range, previous: fc.boolean() }),
    fc
      .tuple(range, fc.nat(2), fc.nat(1))
      .map(([keys, limit, at]) => ({ type: 'range', query: rangeQuery(keys, { limit, revision: (at * 2) as never }) })),
  ) as fc.Arbitrary<Operation>;
  const operations = fc.array(fc.oneof(plain, fc.array(plain, { maxLength: 2 }).map(of)), { maxLength: 4 });
  const sizeOf = (part: object | null): number => {
    if (typeof part !== 'object' || part === null) return 0;
    if ('key' in part) return returnedBytes(part.key as string, (part as never as { value: Uint8Array }).value.length);
    return Object.values(part).reduce((sum, each) => sum + sizeOf(each), 0);
  };
  const property = fc.property(fc.tuple(value, value, value), operations, (values, success) => {
    const run = (limit?: number) => {
      const mvcc = new Mvcc();
      mvcc.transact(of(values.map((bytes, index) => putOperation('abc'[index], bytes))).transaction);
      return mvcc.transact(of(success).transaction, undefined, limit);
    };
    const result = run();
    const bytes = result.type === 'transaction' ? sizeOf(result) : 0;
    if (bytes > 0) expect(run(bytes - 1).type).toBe('replyTooLarge');
  });
  await fc.assert(property, { numRuns: 2_000 });
});

test('a transaction whose counts or compares would examine too many keys has no effect', () => {
  const count: Operation = { type: 'range', query: rangeQuery(everyKey, { countOnly: true }) };
  const compares = Array.from({ length: 64 }, () => ({ type: 'version', range: everyKey, operator: '>', operand: 0 }));
  for (const transaction of [
    of(Array.from({ length: 64 }, () => count)).transaction,
    { compares, success: [], failure: [] },
  ]) {
    const machine = new StateMachine();
    machine.mvcc.transact(of(puts(1_000)).transaction);
    const request = of([...puts(1), ...Array.from({ length: 60 }, () => ({ type: 'transaction', transaction }))]);
    expect([apply(machine, commandOf(request)), machine.mvcc.revision]).toEqual(['tooManyOperations', 2]);
  }
});

test('a nested transaction shares the limit of operations with those around it, as in etcd', () => {
  const nested = (outer: number, inner: number) =>
    checkRequest(of(Array.from({ length: outer }, (_, index) => of(puts(inner, `${index}/`)))));
  expect([nested(64, 64), nested(1, 127)]).toEqual([null, null]);
  expect(nested(1, 128)).toMatchObject({ code: 'tooManyOperations' });
  expect(nested(100, 100)?.message).toMatch(/200 operations, and the limit is 128; split/);
});

test('a transaction that is nested 100,000 deep is refused with its limit', () => {
  let request = of([]);
  for (let depth = 0; depth < 100_000; depth += 1) request = of([request]);
  expect(checkRequest(request)).toMatchObject({ definite: true, message: expect.stringContaining('at most 8 levels') });
});
