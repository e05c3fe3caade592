/** Picks the few operations of a history that show a reader why it is not linearizable. */
import type { HistoryRecord } from './history.ts';
import { briefJson, type SequentialModel } from './sequential-model.ts';

export interface Conflict {
  /** The operation that has no place in any order. */
  readonly stuck: HistoryRecord;
  /** The operations that decide which values it could have seen. */
  readonly others: readonly HistoryRecord[];
  /** What a user's model expected instead. */
  readonly note?: string;
}

export interface ConflictRow {
  readonly text: string;
  readonly fromMs: number;
  /** Null if the outcome is indeterminate. */
  readonly untilMs: number | null;
  readonly isStuck: boolean;
}

const concurrentMax = 6;
const valueLengthMax = 40;
const callLengthMax = 80;
/** How many earlier calls of an object are shown for each reason to show one. */
const earlierMax = 3;

/** Returns the write that `stuck` has seen, the last write and read before it, and the operations during it. */
export function conflictOf(records: readonly HistoryRecord[], stuck: HistoryRecord): Conflict {
  const isStuck = ({ client, op, value, call_ns }: HistoryRecord): boolean =>
    client === stuck.client && op === stuck.op && value === stuck.value && call_ns === stuck.call_ns;
  const begun = records
    .filter((record) => !isStuck(record) && record.call_ns <= endOf(stuck))
    .toSorted((one, other) => one.call_ns - other.call_ns);
  const writeSeenBy = (reader: HistoryRecord | undefined): HistoryRecord | undefined =>
    reader && begun.findLast((record) => isWrite(record) && (record.value ?? null) === valueSeenBy(reader));
  const before = begun.filter((record) => endOf(record) < stuck.call_ns);
  const write = before.findLast(isWrite);
  const read = before.findLast((record) => record.op === 'get' && endOf(record) >= (write?.call_ns ?? 0));
  const during = begun.filter((record) => record.unknown !== true && endOf(record) >= stuck.call_ns);
  const chosen = new Set([writeSeenBy(stuck), write, read, writeSeenBy(read), ...during.slice(0, concurrentMax)]);
  return { stuck, others: begun.filter((record) => chosen.has(record)) };
}

/**
 * Returns the last calls that mention the actual or the expected reply of `stuck`, the last ones before it, and those
 * during it. `state` is that of the model after the longest order.
 */
export function objectConflictOf(
  model: SequentialModel,
  records: readonly HistoryRecord[],
  stuck: HistoryRecord,
  state: unknown,
): Conflict {
  const expected = model.step(state, stuck.call, stuck.reply ?? null);
  const begun = records
    .filter((record) => record !== stuck && record.call_ns <= endOf(stuck))
    .toSorted((one, other) => one.call_ns - other.call_ns);
  const mentioning = (reply: unknown): readonly HistoryRecord[] => {
    const values = new Set(valuesIn(reply));
    return begun.filter((each) => valuesIn([each.call, each.reply]).some((value) => values.has(value)));
  };
  const before = begun.filter((record) => endOf(record) < stuck.call_ns);
  const during = begun.filter((record) => record.unknown !== true && endOf(record) >= stuck.call_ns);
  const earlier = [mentioning(stuck.reply), mentioning(expected?.reply), before];
  const chosen = new Set([...earlier.flatMap((each) => each.slice(-earlierMax)), ...during.slice(0, concurrentMax)]);
  const outcome = expected === null ? 'does not allow this call' : `replies ${briefJson(expected.reply)}`;
  const note = `The longest valid order ends in the state ${briefJson(state)}, in which the model ${outcome}.`;
  return { stuck, others: begun.filter((record) => chosen.has(record)), note };
}

/** Returns the strings and numbers in JSON data. */
export function valuesIn(data: unknown): readonly unknown[] {
  if (typeof data === 'object' && data !== null) return Object.values(data).flatMap(valuesIn);
  return typeof data === 'string' || typeof data === 'number' ? [data] : [];
}

/** Describes the operations in the order of their calls. */
export function conflictRows({ stuck, others }: Conflict): readonly ConflictRow[] {
  const rows = [...others, stuck].map((record) => {
    const fromMs = record.call_ns / 1e6;
    const untilMs = record.unknown === true ? null : endOf(record) / 1e6;
    const time = `${fromMs.toFixed(1)} ${untilMs === null ? 'ms, indeterminate' : `to ${untilMs.toFixed(1)} ms`}`;
    return { text: `${record.client}: ${callText(record)} (${time})`, fromMs, untilMs, isStuck: record === stuck };
  });
  return rows.toSorted((one, other) => one.fromMs - other.fromMs);
}

export function conflictLines(conflict: Conflict | undefined): readonly string[] {
  if (conflict === undefined) return [];
  const lines = conflictRows(conflict).map(({ text, isStuck }) => `${isStuck ? '>' : ' '} ${text}`);
  return conflict.note === undefined ? lines : [...lines, `  ${conflict.note}`];
}

function callText({ op, value, expected, ok, call, reply }: HistoryRecord): string {
  if (op === 'call')
    return briefJson(call, callLengthMax) + (reply === undefined ? '' : ` returned ${briefJson(reply, callLengthMax)}`);
  if (op === 'get') return `get returned ${valueText(value)}`;
  const values = { put: ` ${valueText(value)}`, cas: ` ${valueText(expected)} to ${valueText(value)}`, delete: '' };
  return `${op}${values[op]}${ok === false ? ' changed nothing' : ''}`;
}

function valueText(value: string | null = null): string {
  return briefJson(value, valueLengthMax);
}

function valueSeenBy({ op, value = null, expected }: HistoryRecord): string | null | undefined {
  return op === 'get' ? value : expected;
}

function isWrite({ op, ok }: HistoryRecord): boolean {
  return op !== 'get' && ok !== false;
}

function endOf({ return_ns = Infinity }: HistoryRecord): number {
  return return_ns;
}
