/** The patterns of the workload `conformance`, and how changes are compared with them. */
import { expect, test } from 'vitest';
import { Expectations } from '../../../src/lab/stress/core/conformance/expectations.ts';
import { groupMismatch, mismatch, only, positive } from '../../../src/lab/stress/core/conformance/pattern.ts';

test.each([
  [{ a: { b: 1, c: 2 } }, { a: { b: 1 } }, null],
  [{ a: { b: 1 } }, { a: { b: 2 } }, '.a.b is 1 instead of 2'],
  [{}, { a: { b: /x/ } }, '.a.b is absent instead of "/x/"'],
  [{ a: 0 }, { a: undefined }, '.a is 0 instead of absent'],
  [{ a: 0 }, { a: positive }, '.a is 0 instead of "positive"'],
  [{ a: [{ b: 1 }] }, { a: [{ b: 2 }] }, '.a[0].b is 1 instead of 2'],
  [{ a: [1, 2, 3] }, { a: [positive, 1] }, null],
  [{ a: [1, 2] }, { a: [1, 1] }, '.a lacks [1,1]'],
  [{ a: [1, 2] }, { a: only(2, 1) }, null],
  [{ a: [1, 2] }, { a: only(1) }, '.a is [1,2] instead of "only [1]"'],
])('%j is compared with %j', (value, pattern, difference) => {
  expect(mismatch(value, pattern)).toBe(difference);
});

test('a group has exactly one object for each pattern', () => {
  expect(groupMismatch([], [])).toBeNull();
  expect(groupMismatch([{ a: 1 }, { a: 2 }], [{ a: 1 }])).toBe('there are 2 instead of 1');
  expect(groupMismatch([{ a: 1 }, { a: 2 }], [{ a: 1 }, { a: 1 }])).toMatch(/^they differ/);
});

const pod = (name: string, phase: string) => ({ kind: 'Pod', metadata: { name }, status: { phase } });
const running = { status: { phase: 'Running' } };

test('an expectation is met by a state that passes, and says what is missing until then', () => {
  const expectations = new Expectations(new Map([['other', pod('other', 'Running')]]));
  const expectation = expectations.expect({ kind: 'Pod', name: 'web-' }, [running]);
  expectations.take('web', pod('web-0', 'Pending'));
  expect(expectations.missing()).toBe('Pod web-: .status.phase is "Pending" instead of "Running"');
  expectations.take('web', pod('web-0', 'Running'));
  expectations.take('web', null);
  expect(expectation.met).toEqual([pod('web-0', 'Running')]);
  expect(expectations.missing()).toBeNull();
});

test('a state is a violation only while it is forbidden', () => {
  const expectations = new Expectations(new Map());
  expectations.forbid({ kind: 'Pod', name: 'a' }, running)();
  expectations.forbid({ kind: 'Pod', name: 'b' }, running);
  expectations.take('a', pod('a', 'Running'));
  expect(expectations.violation).toBeNull();
  expectations.take('b', pod('b', 'Running'));
  expect(expectations.violation).toMatch(/^Pod b has a forbidden state/);
});
