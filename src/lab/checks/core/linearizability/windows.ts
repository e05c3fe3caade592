/**
 * Checks the history of one key in windows, so that the time grows only linearly with the length. A window can end
 * after an operation that overlaps with no other and after which the value of the key is known. The next window starts
 * by writing that value.
 *
 * A write with unknown outcome whose value was never read can explain only a failed swap or deletion. The check tries
 * the last few of these writes. If they do not explain the history, an earlier one might, so the result is unknown.
 */
import { checkHistory, type HistoryRecord, type HistoryVerdict } from './history.ts';
import { pinWrites } from './pin-writes.ts';

export interface HistoryWindow {
  readonly records: readonly HistoryRecord[];
  /** True if writes with unknown outcome were left out that might explain the history. */
  readonly isPartial: boolean;
}

const sizeMinDefault = 500;
const openMax = 8;

/** Checks the history of a key that did not exist before. */
export function judgeHistory(records: readonly HistoryRecord[], sizeMin = sizeMinDefault): HistoryVerdict {
  let verdict: HistoryVerdict = { type: 'OK' };
  for (const { records: window, isPartial } of windowsOf(records, sizeMin)) {
    const result = checkHistory(window);
    if (result.type === 'ILLEGAL' && !isPartial) return result;
    if (result.type !== 'OK') verdict = { type: 'UNKNOWN', key: result.key };
  }
  return verdict;
}

/** Checks the history of a key that may have had a value before. Any earlier value is accepted. */
export function judgeUsedKey(records: readonly HistoryRecord[]): HistoryVerdict {
  const verdict = judgeHistory(records);
  if (verdict.type !== 'ILLEGAL') return verdict;
  const written = new Set(records.flatMap(({ op, value }) => (op === 'get' ? [] : [value])));
  const reads = records
    .filter(({ op, unknown = false }) => op === 'get' && !unknown)
    .toSorted((left, right) => (left.return_ns ?? 0) - (right.return_ns ?? 0));
  const foreign = reads.find(({ value }) => !written.has(value));
  const isExplained = [foreign?.value, reads[0]?.value, 'a value that nobody read'].some(
    (value) => typeof value === 'string' && judgeHistory([beginWith(verdict.key, value, -1), ...records]).type === 'OK',
  );
  return isExplained ? { type: 'OK' } : verdict;
}

/** Returns the windows in order. Each has at least `sizeMin` records, except for the last one. */
export function windowsOf(records: readonly HistoryRecord[], sizeMin = sizeMinDefault): HistoryWindow[] {
  const ordered = pinWrites(records).toSorted((left, right) => left.call_ns - right.call_ns);
  const windows: HistoryWindow[] = [];
  /** Writes with unknown outcome whose values were never read. */
  let open: HistoryRecord[] = [];
  let window: HistoryRecord[] = [];
  let latestReturn = Number.NEGATIVE_INFINITY;
  const close = (): void => {
    const isPartial = open.length > openMax && mayNeedMore(window, open);
    windows.push({ records: [...window, ...open.slice(-openMax)], isPartial });
  };
  for (const [index, record] of ordered.entries()) {
    const { call_ns, return_ns = call_ns, unknown = false } = record;
    if (unknown) {
      open.push(record);
      continue;
    }
    window.push(record);
    const isAlone = latestReturn < call_ns && return_ns < (ordered[index + 1]?.call_ns ?? Number.POSITIVE_INFINITY);
    latestReturn = Math.max(latestReturn, return_ns);
    const value = valueAfter(record);
    if (!isAlone || value === undefined || window.length < sizeMin) continue;
    close();
    open = open.map((write) => ({ ...write, call_ns: return_ns + 1 }));
    window = [beginWith(record.key, value, return_ns)];
  }
  close();
  return windows;
}

/**
 * Returns the value of the key after an operation without concurrent operations, or undefined if the reply does not
 * determine it.
 */
function valueAfter({ op, value = null, ok }: HistoryRecord): string | null | undefined {
  if (op === 'get') return value;
  if (op === 'delete') return null;
  const isWritten = op === 'put' ? ok !== false : ok === true;
  return isWritten ? value : undefined;
}

function beginWith(key: string, value: string | null, atNs: number): HistoryRecord {
  const when = { client: 'window', key, call_ns: atNs, return_ns: atNs };
  return value === null ? { ...when, op: 'delete' } : { ...when, op: 'put', value };
}

/** Returns whether a write with unknown outcome could explain something in this window. */
function mayNeedMore(window: readonly HistoryRecord[], open: readonly HistoryRecord[]): boolean {
  const values = new Set(open.map(({ op, value }) => (op === 'delete' ? null : value)));
  return window.some(({ op, ok, value = null }) =>
    op === 'get' ? values.has(value) : op !== 'put' && ok !== undefined,
  );
}
