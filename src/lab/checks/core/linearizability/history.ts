/**
 * Histories of puts, gets, compare-and-swaps, deletes and the calls of a user's model, with one JSON object per line,
 * and the check of them. Each key is checked separately, because a history is linearizable if the history of each key
 * is. Operations with unknown outcome may have taken effect at any time after their call, or never. Gets with unknown
 * outcome, and puts that were certainly not applied, are skipped.
 */

import {
  ArgumentError,
  accepting,
  text as anyText,
  numberFrom,
  optional,
  requireArgument,
} from '../../../../base/argument-checks.ts';
import { addTo } from '../../../common/core/collections.ts';
import { type CheckResult, checkLinearizable, type Operation } from './checker.ts';
import { type RegisterCall, register } from './register.ts';
import {
  adaptModel,
  briefJson,
  keyOfCall,
  type ModelCall,
  type ModelState,
  type SequentialModel,
  sequentialModel,
} from './sequential-model.ts';

export interface HistoryRecord {
  readonly client: string | number | boolean | null;
  /** `call` is an operation of a `SequentialModel`, and the others are those of a register. */
  readonly op: 'put' | 'get' | 'cas' | 'delete' | 'call';
  /** For a model without `key`, this is the name of the workload. */
  readonly key: string;
  /** What the model's `step` receives. */
  readonly call?: unknown;
  /** The reply to `call`. */
  readonly reply?: unknown;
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
 * decided within `stepsMax` steps, which by default take some seconds.
 * @example console.log(checkHistory(parseHistory(readFileSync('history.jsonl', 'utf8'))));
 */
export function checkHistory(records: Iterable<HistoryRecord>, stepsMax?: number): HistoryVerdict;
/** Does the same for records with the op `call`. Throws a TypeError if the model is invalid or throws. */
export function checkHistory<State, Call>(
  records: Iterable<HistoryRecord>,
  model: SequentialModel<State, Call>,
  stepsMax?: number,
): HistoryVerdict;
export function checkHistory(
  records: Iterable<HistoryRecord>,
  second?: SequentialModel | number,
  third?: number,
): HistoryVerdict {
  const model = typeof second === 'number' ? undefined : second;
  const stepsMax = typeof second === 'number' ? second : third;
  requireArgument('records', iterable, records);
  requireArgument('model', optional(sequentialModel), model);
  requireArgument('stepsMax', optional(numberFrom(0)), stepsMax);
  const { registers, objects } = byKey(records, model);
  if (model !== undefined && objects.size === 0 && registers.size > 0)
    throw new ArgumentError("the model applies to records with the op 'call', and this history has none");
  let verdict: HistoryVerdict = { type: 'OK' };
  for (const [key, result] of results()) {
    if (result.type === 'ILLEGAL') return { type: 'ILLEGAL', key, stuck: (result.stuck as Recorded<unknown>).record };
    if (result.type === 'UNKNOWN') verdict = { type: 'UNKNOWN', key };
  }
  return verdict;

  function* results(): Generator<readonly [string, CheckResult<unknown, unknown>]> {
    for (const [key, operations] of registers) yield [key, checkLinearizable(register, operations, stepsMax)];
    for (const [key, calls] of objects) yield [key, checkObject(model as SequentialModel, calls, stepsMax)];
  }
}

/** Checks the calls of one object. Throws ArgumentError if the model fails. */
export function checkObject(
  model: SequentialModel,
  records: readonly HistoryRecord[],
  stepsMax?: number,
): CheckResult<ModelState, ModelCall> {
  const operations = records.map((record) =>
    recorded(record, { call: record.call, reply: record.unknown === true ? undefined : (record.reply ?? null) }),
  );
  return checkLinearizable(adaptModel(model), operations, stepsMax);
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

export interface Recorded<Call> extends Operation<Call> {
  readonly record: HistoryRecord;
}

function recorded<Call>(record: HistoryRecord, call: Call): Recorded<Call> {
  const returned = record.unknown === true ? null : (record.return_ns as number);
  return { call, called: record.call_ns, returned, record };
}

interface Partitions {
  readonly registers: Map<string, Recorded<RegisterCall>[]>;
  readonly objects: Map<string, HistoryRecord[]>;
}

function byKey(records: Iterable<HistoryRecord>, model: SequentialModel | undefined): Partitions {
  const { registers, objects }: Partitions = { registers: new Map(), objects: new Map() };
  for (const record of records) {
    const call = callOf(record);
    if (call !== null) addTo(registers, record.key, recorded(record, call));
    if (record.op !== 'call') continue;
    if (model === undefined)
      throw new ArgumentError(`the calls of ${record.key} need their model: use checkHistory(records, model)`);
    const problem = problemOf(record);
    if (problem !== null) throw new ArgumentError(`the record ${briefJson(record)} is invalid: ${problem}`);
    addTo(objects, keyOfCall(model, record.call) ?? record.key, record);
  }
  return { registers, objects };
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
    case 'call':
      return null;
  }
}

function problemOf(record: HistoryRecord): string | null {
  if (typeof record !== 'object' || record === null) return 'not an object';
  if (!['put', 'get', 'cas', 'delete', 'call'].includes(record.op)) return `unknown op ${record.op}`;
  if (typeof record.key !== 'string') return 'no key';
  if (!Number.isSafeInteger(record.call_ns)) return 'no call_ns';
  if (record.op === 'call' && record.call === undefined) return 'no call';
  const writes = record.op === 'put' || record.op === 'cas';
  if (writes && typeof record.value !== 'string') return `${record.op} without a value`;
  if (record.unknown === true) return null;
  if (!Number.isSafeInteger(record.return_ns)) return 'neither return_ns nor unknown';
  if ((record.return_ns as number) < record.call_ns) return 'it returned before it was called';
  return record.op === 'cas' && typeof record.ok !== 'boolean' ? 'cas without ok' : null;
}
