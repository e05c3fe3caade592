/** The quota of a log of format 1 is found from the log, whichever quota is assumed. */
import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random.ts';
import { singleKey } from '../../../src/store/mvcc/key-range.ts';
import { quotaBytesDefault } from '../../../src/store/mvcc/limits.ts';
import { putOperation } from '../../../src/store/mvcc/transaction.ts';
import { encodeBatch } from '../../../src/store/replica/command-codec.ts';
import { findFormerQuota } from '../../../src/store/replica/former-quota.ts';
import { StateMachine } from '../../../src/store/replica/state-machine.ts';
import { finalState } from '../../../src/store/replica/surviving-log.ts';

/** Writes a log as version 0.3.0 did. `put` returns the revision of the write, or null if it was refused. */
function oldStore(quotaBytes: number) {
  const machine = new StateMachine(quotaBytes);
  const entries = [];
  const put = (key: string, bytes: number, operand?: number): number | null => {
    const compares =
      operand === undefined ? [] : [{ type: 'modRevision', range: singleKey(key), operator: '=', operand }];
    const transaction = { compares, success: [putOperation(key, new Uint8Array(bytes))], failure: [] };
    const header = {
      origin: { replica: 1, session: 1 },
      firstNumber: entries.length + 1,
      quotaBytes: null,
      reserveBytes: null,
    };
    const data = encodeBatch({ ...header, commands: [{ type: 'transaction', transaction }] });
    entries.push({ type: 'command', index: entries.length + 2, term: 2, data });
    const [{ revision, result }] = machine.apply(data).outcomes;
    return result.succeeded ? revision : null;
  };
  return { put, log: { state: null, log: { snapshot: { index: 1 }, hardState: { commit: 1 }, entries } } };
}

test('with any assumption, a key that differs from the true state is named', () => {
  let corrected = 0;
  for (let seed = 1; seed <= 150; seed += 1) {
    const random = new Random(seed);
    const quotaBytes = random.integer(10_000, 60_000);
    const { put, log } = oldStore(quotaBytes);
    const seen = new Map<string, number>();
    for (let count = 0; count < 40; count += 1) {
      const key = `key-${random.integer(1, 6)}`;
      if (random.chance(0.15)) put(`large-${count}`, random.integer(2_000, 20_000));
      else seen.set(key, put(key, count, seen.get(key) ?? 0) ?? seen.get(key) ?? 0);
    }
    const sizes = (quota: number) => finalState(log, quota).keyValues.map(({ key, value }) => `${key} ${value.length}`);
    const truth = sizes(quotaBytes);
    expect(findFormerQuota([log], quotaBytes)?.quotaBytes).toBe(quotaBytes);
    for (const assumed of [5_000, 80_000, quotaBytesDefault]) {
      const found = findFormerQuota([log], assumed);
      const state = sizes(found.quotaBytes);
      const wrong = [...truth, ...state].filter((one) => truth.includes(one) !== state.includes(one));
      const named = new Set([...found.refused, ...found.unconfirmed]);
      expect(
        wrong.filter((one) => !named.has(one.split(' ')[0])),
        `seed ${seed}, ${assumed}`,
      ).toEqual([]);
      if (found.quotaBytes !== assumed && wrong.length === 0) corrected += 1;
    }
  }
  expect(corrected).toBeGreaterThan(100);
});

test('a smaller quota than the former one does not refuse old writes', () => {
  const { put, log } = oldStore(quotaBytesDefault);
  put('large', 50_000);
  put('a', 2, put('a', 1));
  expect(findFormerQuota([log], 10_000)).toEqual({ quotaBytes: quotaBytesDefault, refused: [], unconfirmed: ['a'] });
});

test('without evidence the assumption holds, and the writes that depend on it are named', () => {
  const { put, log } = oldStore(10_000);
  put('a', 1);
  put('large', 50_000);
  expect(findFormerQuota([log], 10_000)).toEqual({ quotaBytes: 10_000, refused: ['large'], unconfirmed: ['a'] });
  expect(findFormerQuota([log], 90_000)).toEqual({ quotaBytes: 90_000, refused: [], unconfirmed: ['large', 'a'] });
});

test('a revision that a client has made up changes nothing', () => {
  const { put, log } = oldStore(quotaBytesDefault);
  const revision = put('a', 1);
  put('b', 1);
  put('b', 2, revision);
  put('b', 2, 999);
  expect(findFormerQuota([log], quotaBytesDefault)).toMatchObject({ quotaBytes: quotaBytesDefault, refused: [] });
});
