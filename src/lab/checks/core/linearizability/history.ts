/**
 * Histories of puts, gets, compare-and-swaps and deletes, with one JSON object per line, and the check of them. Each
 * key is checked separately, because a history is linearizable if the history of each key is. Operations with unknown
 * outcome may have taken effect at any time after their call, or never. Gets with unknown outcome, and puts that were
 * certainly not applied, are skipped.
 */

import { accepting, text as anyText, requireArgument } from '../../../../base/argument-checks.ts';
import { addTo } from '../../../common/core/collections.ts';
import { checkLinearizable, type Operation } from './checker.ts';
import { type RegisterCall, register } from './register.ts';

export interface HistoryRecord {
  readonly client: string | number | boolean | null;
  readonly op: 'put' | 'get' | 'cas' | 'delete';
  readonly key: string;
  readonly value?: string | null;
  readonly expected?: string | null;
  readonly ok?: boolean;
  readonly call_ns: number;
  readonly return_ns?: number;
  readonly unknown?: boolean;
}

export type HistoryVerdict =
  | { readonly type: 'OK' }
  | { readonly type: 'ILLEGAL'; readonly key: string; readonly stuck: HistoryRecord }
  | { readonly type: 'UNKNOWN'; readonly key: string };

/**
 * Checks that the history of each key is linearizable. A violation takes precedence over a key that could not be
 * decided.
 * @example console.log(checkHistory(parseHistory(readFileSync('history.jsonl', 'utf8'))));
 */
export function checkHistory(records: Iterable<HistoryRecord>, stepsMax?: number): HistoryVerdict {
  requireArgument('records', iterable, records);
  let verdict: HistoryVerdict = { type: 'OK' };
  for (const [key, operations] of byKey(records)) {
    const result = checkLinearizable(register, operations, stepsMax);
    if (result.type === 'ILLEGAL') return { type: 'ILLEGAL', key, stuck: (result.stuck as Recorded).record };
    if (result.type === 'UNKNOWN') verdict = { type: 'UNKNOWN', key };
  }
  return verdict;
}

/**
 * Parses a history file. Throws SyntaxError with the line number of the first invalid line.
 * @example const records = parseHistory(readFileSync('history.jsonl', 'utf8'));
 */
export function parseHistory(text: string): HistoryRecord[] {
  requireArgument('text', anyText('the text of a history file'), text);
  return text.split('\n').flatMap((line, index) => {
    const trimmed = line.trim();
    if (trimmed === '' || trimmed.startsWith('#')) return [];
    let record: HistoryRecord;
    try {
      record = JSON.parse(trimmed) as HistoryRecord;
    } catch (cause) {
      throw new SyntaxError(`line ${index + 1} is not JSON`, { cause });
    }
    const reason = problemOf(record);
    if (reason !== null) throw new SyntaxError(`line ${index + 1}: ${reason}`);
    return [record];
  });
}

const iterable = accepting(
  'a list of records, as parseHistory returns it',
  (value) => typeof value === 'object' && value !== null && Symbol.iterator in value,
);

interface Recorded extends Operation<RegisterCall> {
  readonly record: HistoryRecord;
}

function byKey(records: Iterable<HistoryRecord>): Map<string, Recorded[]> {
  const keys = new Map<string, Recorded[]>();
  for (const record of records) {
    const call = callOf(record);
    if (call === null) continue;
    const returned = record.unknown === true ? null : (record.return_ns as number);
    addTo(keys, record.key, { call, called: record.call_ns, returned, record });
  }
  return keys;
}

function callOf({ op, value = null, expected = null, ok, unknown = false }: HistoryRecord): RegisterCall | null {
  switch (op) {
    case 'put':
      return ok === false && !unknown ? null : { type: 'put', value: value as string };
    case 'get':
      return unknown ? null : { type: 'get', value };
    case 'cas':
      return { type: 'cas', expected, value: value as string, ok: unknown ? null : (ok as boolean) };
    case 'delete':
      return { type: 'delete', ok: unknown ? null : (ok ?? null) };
  }
}

function problemOf(record: HistoryRecord): string | null {
  if (typeof record !== 'object' || record === null) return 'not an object';
  if (!['put', 'get', 'cas', 'delete'].includes(record.op)) return `unknown op ${record.op}`;
  if (typeof record.key !== 'string') return 'no key';
  if (!Number.isSafeInteger(record.call_ns)) return 'no call_ns';
  const writes = record.op === 'put' || record.op === 'cas';
  if (writes && typeof record.value !== 'string') return `${record.op} without a value`;
  if (record.unknown === true) return null;
  if (!Number.isSafeInteger(record.return_ns)) return 'neither return_ns nor unknown';
  if ((record.return_ns as number) < record.call_ns) return 'it returned before it was called';
  return record.op === 'cas' && typeof record.ok !== 'boolean' ? 'cas without ok' : null;
}
