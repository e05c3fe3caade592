/** The errors of clients, and the histories that their timeouts leave. */
import { AssertionError } from 'node:assert';
import { expect, test } from 'vitest';
import { conflictOf } from '../../../src/lab/checks/core/linearizability/conflict.ts';
import { judgeHistory } from '../../../src/lab/checks/core/linearizability/windows.ts';
import { networkOutcome } from '../../../src/lab/common/network-errors.ts';

const error = (message: string, fields = {}) => Object.assign(new Error(message), fields);
class SocketClosedUnexpectedlyError extends Error {}

test.each([
  [error('fetch failed', { cause: error('connect', { code: 'ECONNREFUSED' }) }), 'refused'],
  [error("READONLY You can't write against a read only replica."), 'refused'],
  [error('Command timed out'), 'unclear'],
  [new SocketClosedUnexpectedlyError(), 'unclear'],
  [error('Connection terminated unexpectedly'), 'unclear'],
  [error('14 UNAVAILABLE: No connection established', { code: 14 }), 'unclear'],
  [error('Service Unavailable', { response: { status: 503 } }), 'unclear'],
  [error('Internal Server Error', { response: { status: 500 } }), undefined],
  [error('fetch failed', { cause: error('bad port') }), undefined],
  [error('the order was lost after ECONNRESET'), undefined],
  [new AssertionError({ message: 'Command timed out' }), undefined],
  [null, undefined],
])('%s counts as %s', (given, expected) => expect(networkOutcome(given)).toBe(expected));

const done = (op, value, at: number) => ({ client: 0, key: 'x', op, value, call_ns: at, return_ns: at + 1 });
const open = (op, value) => ({ client: 1, key: 'x', op, value, call_ns: 0, unknown: true });

test('many indeterminate puts do not hide a lost write, but an indeterminate deletion may explain it', () => {
  const puts = Array.from({ length: 20 }, (_, index) => open('put', String(index)));
  const lost = [...puts, done('put', 'a', 10), done('get', null, 20)];
  expect(judgeHistory(lost).type).toBe('ILLEGAL');
  expect(judgeHistory([open('delete', null), ...lost]).type).toBe('UNKNOWN');
});

test('a stale read conflicts with the write that it saw and the last write before it', () => {
  const puts = ['a', 'b', 'c', 'd', 'e'].map((value, index) => done('put', value, 10 * index));
  const stale = done('get', 'b', 35);
  expect(conflictOf([...puts, stale], { ...stale }).others).toEqual([puts[1], puts[3]]);
});
