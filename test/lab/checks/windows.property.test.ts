/**
 * Histories that are checked in windows, compared with a simple check of the whole history. Method: clients use a
 * register at the same time, some responses are lost, and some histories are falsified. Long histories show that the
 * time is proportional to the length.
 */
import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random.ts';
import { checkHistory, type HistoryRecord } from '../../../src/lab/checks/core/linearizability/history.ts';
import { pinWrites } from '../../../src/lab/checks/core/linearizability/pin-writes.ts';
import { judgeHistory, judgeUsedKey, windowsOf } from '../../../src/lab/checks/core/linearizability/windows.ts';

/** Each operation takes effect at a moment between its call and its return; one without a reply later, or never. */
function historyOf(length: number, random: Random, lostShare: number): HistoryRecord[] {
  const drawn = Array.from({ length }, (_, index) => {
    const call_ns = index * 10 + random.integer(0, 5);
    const return_ns = call_ns + random.integer(0, 25);
    const isLost = random.chance(lostShare);
    const effect = isLost ? call_ns + random.integer(0, 200) : call_ns + random.fraction() * (return_ns - call_ns);
    return { index, call_ns, return_ns, isLost, effect: isLost && random.chance(0.3) ? null : effect };
  });
  let value: string | null = null;
  const records = new Map<number, HistoryRecord>();
  const inOrder = drawn.toSorted((left, right) => (left.effect ?? 0) - (right.effect ?? 0));
  for (const { index, call_ns, return_ns, isLost, effect } of inOrder) {
    const end = isLost ? { unknown: true } : { return_ns };
    const when = { client: index, key: 'k', call_ns, ...end };
    const draw = random.fraction();
    const written = `v${index}`;
    const expected = random.chance(0.6) ? value : null;
    if (draw < 0.45) records.set(index, { ...when, op: 'get', value });
    else if (draw < 0.75) records.set(index, { ...when, op: 'put', value: written, ok: true });
    else if (draw < 0.9) records.set(index, { ...when, op: 'cas', value: written, expected, ok: value === expected });
    else records.set(index, { ...when, op: 'delete', ok: value !== null });
    if (effect === null || draw < 0.45) continue;
    if (draw < 0.75 || (draw < 0.9 && value === expected)) value = written;
    else if (draw >= 0.9) value = null;
  }
  return drawn.map(({ index }) => records.get(index) as HistoryRecord);
}

/** Lets one read find what another one found. */
function spoil(history: readonly HistoryRecord[], random: Random): HistoryRecord[] {
  const reads = history.filter(({ op, unknown }) => op === 'get' && unknown !== true);
  if (reads.length < 2) return [...history];
  const [one, other] = [random.pick(reads), random.pick(reads)];
  return history.map((record) => (record === one ? { ...record, value: other.value ?? null } : record));
}

test('writes that were found get their times without any other verdict', () => {
  const verdicts = new Map<string, number>();
  for (let seed = 1; seed <= 1_500; seed += 1) {
    const random = new Random(seed);
    const legal = historyOf(16, random, 0.2);
    expect([seed, checkHistory(legal).type]).toEqual([seed, 'OK']);
    for (const history of [legal, spoil(legal, random)]) {
      const { type } = checkHistory(history);
      verdicts.set(type, (verdicts.get(type) ?? 0) + 1);
      expect([seed, checkHistory(pinWrites(history)).type]).toEqual([seed, type]);
      // Small windows may leave something open; they never blame a history that is in order.
      if (type === 'OK') expect([seed, judgeHistory(history, 3).type]).not.toEqual([seed, 'ILLEGAL']);
    }
  }
  expect(verdicts.get('ILLEGAL')).toBeGreaterThan(200);
});

test('long histories are judged in a time that grows with their length, and a planted read is detected', () => {
  const random = new Random(1);
  const history = historyOf(30_000, random, 0.005).filter(({ op, ok }) => op !== 'cas' || ok === true);
  expect(windowsOf(history).length).toBeGreaterThan(20);
  expect(judgeHistory(history)).toEqual({ type: 'OK' });
  const index = history.findLastIndex(({ op, unknown }) => op === 'get' && unknown !== true);
  const old = history.find(({ op }) => op === 'put')?.value ?? '';
  for (const value of ['never written', old]) {
    const wrong = history.with(index, { ...(history[index] as HistoryRecord), value });
    expect(judgeHistory(wrong).type).not.toBe('OK');
  }
});

test('a key may have had a value before, but not two', () => {
  const at = (call_ns: number) => ({ client: 1, key: 'k', call_ns, return_ns: call_ns + 1 });
  const read = (call_ns: number, value: string | null): HistoryRecord => ({ ...at(call_ns), op: 'get', value });
  const write: HistoryRecord = { ...at(20), op: 'put', value: 'new' };
  const judge = (...records: HistoryRecord[]): string => judgeUsedKey(records).type;
  expect(judge(read(10, 'old'), write, read(30, 'new'))).toBe('OK');
  expect(judge(read(10, 'new'), write, read(30, 'new'))).toBe('OK');
  expect(judge({ ...at(10), op: 'delete', ok: true }, write, read(30, 'new'))).toBe('OK');
  expect(judge(read(10, 'old'), write, read(30, 'old'))).toBe('ILLEGAL');
  expect(judge(read(10, 'old'), read(15, 'older'), write)).toBe('ILLEGAL');
  expect(judgeHistory([read(10, 'old'), write]).type).toBe('ILLEGAL');
});
