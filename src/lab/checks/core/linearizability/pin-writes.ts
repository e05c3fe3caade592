/**
 * Gives times to writes with unknown outcome. Such a write could take effect at any later time, and each one doubles
 * the search. But if its unique value was read, the write did happen. It also happened after every operation that had
 * ended before the value was first read, because otherwise that operation would have overwritten or seen the value. So
 * the write gets a beginning and an end like an acknowledged write.
 */
import { countUpTo } from '../../../common/core/collections.ts';
import type { HistoryRecord } from './history.ts';

interface Ended {
  readonly returnNs: number;
  /** The latest call of this operation and all operations that ended before it. */
  readonly latestCallNs: number;
}

/** Returns the history of one key. Writes with unknown outcome have times if their value is unique and was read. */
export function pinWrites(records: readonly HistoryRecord[]): readonly HistoryRecord[] {
  if (!records.some(isOpenWrite)) return records;
  const writes = new Map<string, number>();
  const found = new Map<string, HistoryRecord>();
  for (const record of records) {
    const { op, value, expected, ok, unknown = false } = record;
    if (op !== 'get' && typeof value === 'string') writes.set(value, (writes.get(value) ?? 0) + 1);
    const seen = unknown ? null : op === 'get' ? value : op === 'cas' && ok === true ? expected : null;
    if (typeof seen !== 'string') continue;
    const earlier = found.get(seen);
    if (earlier === undefined || endOf(record) < endOf(earlier)) found.set(seen, record);
  }
  const ended = endedOperations(records);
  return records.map((record) => {
    const finder = isOpenWrite(record) && writes.get(record.value as string) === 1 && found.get(record.value as string);
    if (!finder || endOf(finder) < record.call_ns) return record;
    const call_ns = Math.max(record.call_ns, latestCallBefore(ended, finder.call_ns));
    return { ...record, unknown: false, ok: true, call_ns, return_ns: endOf(finder) };
  });
}

function isOpenWrite({ op, value, unknown }: HistoryRecord): boolean {
  return unknown === true && op !== 'get' && typeof value === 'string';
}

function endOf({ call_ns, return_ns = call_ns }: HistoryRecord): number {
  return return_ns;
}

/** Returns reads and successful writes, in the order of their ends. A failed swap or deletion gives no information. */
function endedOperations(records: readonly HistoryRecord[]): readonly Ended[] {
  let latestCallNs = Number.NEGATIVE_INFINITY;
  return records
    .filter(({ op, ok, unknown = false }) => !unknown && (op === 'get' || op === 'delete' || ok === true))
    .toSorted((left, right) => endOf(left) - endOf(right))
    .map((record) => {
      latestCallNs = Math.max(latestCallNs, record.call_ns);
      return { returnNs: endOf(record), latestCallNs };
    });
}

/** Returns the latest call among all operations that ended before `atNs`. Times are whole numbers. */
function latestCallBefore(ended: readonly Ended[], atNs: number): number {
  return ended[countUpTo(ended, atNs - 1, ({ returnNs }) => returnNs) - 1]?.latestCallNs ?? Number.NEGATIVE_INFINITY;
}
