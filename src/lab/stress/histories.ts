/**
 * The histories of keys: calls with their times and replies. The history of a key is checked and dropped as soon as the
 * key is not used any more, so the memory use does not grow with the length of a run. On real threads, Piscina checks
 * histories on other threads. In simulation, this thread does it, so that runs are repeatable. It also checks
 * the histories of a user's model, because functions cannot be sent to another thread.
 */

import { appendFileSync } from 'node:fs';
import { ArgumentError } from '../../base/argument-checks.ts';
import { WorkerPool } from '../../platform/io/pools/worker-pool.ts';
import { textOf } from '../../store/client/store-client.ts';
import type { KeyValue } from '../../store/mvcc/key-value.ts';
import { type Conflict, conflictOf, objectConflictOf, valuesIn } from '../checks/core/linearizability/conflict.ts';
import {
  checkObject,
  type HistoryRecord,
  type HistoryVerdict,
  type Recorded,
} from '../checks/core/linearizability/history.ts';
import {
  briefJson,
  keyOfCall,
  type ModelCall,
  recordedCopy,
  type SequentialModel,
} from '../checks/core/linearizability/sequential-model.ts';
import { judgeHistory, judgeUsedKey } from '../checks/core/linearizability/windows.ts';
import { asError, attempt, hadNoEffect } from '../common/attempt.ts';
import { addTo } from '../common/core/collections.ts';
import { type Finding, findingOf, type Sight, unknownFinding } from './core/verdict.ts';

/** An operation on a key. Values should be unique, so that each read identifies the write that it saw. */
export interface KeyCall {
  readonly op: 'put' | 'get' | 'cas' | 'delete';
  readonly key: string;
  /** The new value, for put and cas. */
  readonly value?: string;
  /** The expected value, for cas. Null for an absent key. */
  readonly expected?: string | null;
}

/**
 * The result of a call: the value for get, or nothing if the key is absent. For cas and delete: whether the call
 * changed the key.
 */
export type KeyAnswer = KeyValue | string | number | boolean | null | undefined | { readonly succeeded: boolean };

export interface HistoryOptions {
  readonly isSimulated: boolean;
  /** The times of records count from this time. */
  readonly startMs: number;
  /** The file for all records, with one JSON object per line. */
  readonly file: string | null;
  /** Keeps all records, not only those of keys with violations. */
  readonly keepsAll: boolean;
  /** Allows that keys had values before the run. */
  readonly areKeysUsed?: boolean;
  /** The model of all calls, instead of registers, and the key of the calls if the model gives them none. */
  readonly object?: { readonly model: SequentialModel; readonly name: string } | undefined;
}

type RecordedCall = KeyCall | { readonly op: 'call'; readonly key: string; readonly call: unknown };
type Judgement = { readonly type: 'OK' | 'UNKNOWN' } | { readonly type: 'ILLEGAL'; readonly conflict: Conflict };

const judges = { judgeHistory, judgeUsedKey };
const registerOps: ReadonlySet<unknown> = new Set(['put', 'get', 'cas', 'delete']);
const judgingThreads = 1;
const nanosecondsPerMs = 1e6;

export class Histories {
  /** The records of keys with violations or undecided results, or all records. */
  readonly kept: HistoryRecord[] = [];
  readonly #options: HistoryOptions;
  readonly #nowMs: () => number;
  readonly #open = new Map<string, HistoryRecord[]>();
  readonly #pool = new WorkerPool('#workers/history', judgingThreads);
  readonly #judging: Promise<void>[] = [];
  readonly #illegal: string[] = [];
  /** The same operations with their times. */
  readonly #seen: Sight[] = [];
  readonly #conflicts: Conflict[] = [];
  readonly #undecided: string[] = [];
  readonly #modelErrors: string[] = [];
  #lastNs = -1;
  #judged = 0;
  #hasCalls = false;
  #canConflict = false;

  constructor(nowMs: () => number, options: HistoryOptions) {
    this.#options = options;
    this.#nowMs = nowMs;
  }

  /** True after `finish` if the history could not have failed. */
  get isVacuous(): boolean {
    return this.#hasCalls && !this.#canConflict;
  }

  /** Runs a call and records it. Rejects like the call. `isVoid` tells whether a failed call had no effect. */
  async record<Reply>(
    client: string,
    given: KeyCall | object,
    run: () => Promise<Reply>,
    isVoid = hadNoEffect,
  ): Promise<Reply> {
    const call = this.#callOf(given);
    this.#hasCalls = true;
    const call_ns = this.#stamp();
    const outcome = await attempt(run);
    const return_ns = this.#stamp();
    if (outcome.type === 'done') {
      this.#add({ ...call, client, call_ns, return_ns, ...this.#resultOf(call, outcome.value) });
      return outcome.value;
    }
    if (!isVoid(outcome) && call.op !== 'get') this.#add({ ...call, client, call_ns, unknown: true });
    throw outcome.error;
  }

  /** Checks the history of a key that is not used any more. */
  retire(key: string): void {
    const records = this.#open.get(key);
    if (records === undefined) return;
    this.#open.delete(key);
    this.#canConflict ||= records.some(({ op }) => op !== 'put') && records.some(({ op }) => op !== 'get');
    if (this.#options.file !== null) {
      appendFileSync(this.#options.file, records.map((record) => `${JSON.stringify(record)}\n`).join(''));
    }
    this.#judging.push(this.#judge(key, records));
  }

  /** Checks the remaining histories. Resolves with the finding, or null if nothing was recorded. */
  async finish(about: string): Promise<Finding | null> {
    for (const key of this.#open.keys()) this.retire(key);
    await Promise.all(this.#judging);
    this.#pool.close();
    if (this.#modelErrors.length > 0) return findingOf(about, 'its model can check its history', this.#modelErrors);
    if (this.#judged === 0) return null;
    const claim = `${this.#judged} operations are linearizable`;
    if (this.#illegal.length > 0)
      return { ...findingOf(about, claim, this.#illegal), seen: this.#seen, conflicts: this.#conflicts };
    const [first] = this.#undecided;
    return first === undefined ? findingOf(about, claim, []) : unknownFinding(about, claim, first);
  }

  /** Each stamp is later than the last, so that a call follows a return even while a simulated clock stands still. */
  #stamp(): number {
    const nowNs = Math.round((this.#nowMs() - this.#options.startMs) * nanosecondsPerMs);
    this.#lastNs = Math.max(this.#lastNs + 1, nowNs);
    return this.#lastNs;
  }

  #callOf(given: KeyCall | object): RecordedCall {
    const { object } = this.#options;
    if (object === undefined) {
      if (registerOps.has((given as KeyCall | undefined)?.op)) return given as KeyCall;
      const remedy = 'or give the workload a model for other calls';
      throw new ArgumentError(`record got ${briefJson(given)}: use the op put, get, cas or delete, ${remedy}`);
    }
    const call = recordedCopy('call', given);
    return { op: 'call', key: keyOfCall(object.model, call) ?? object.name, call };
  }

  #resultOf(call: RecordedCall, reply: unknown): Pick<HistoryRecord, 'value' | 'ok' | 'reply'> {
    if (call.op !== 'call') return resultOf(call, reply as KeyAnswer);
    try {
      return { reply: recordedCopy('reply', reply) };
    } catch (error) {
      // The call has taken effect, so the history is of no use without it, even if the workload catches the error.
      this.#modelErrors[0] ??= asError(error).message;
      throw error;
    }
  }

  #add(record: HistoryRecord): void {
    addTo(this.#open, record.key, record);
  }

  async #judge(key: string, records: readonly HistoryRecord[]): Promise<void> {
    const { object } = this.#options;
    const verdict = object ? this.#judgeObject(object.model, records) : await this.#judgeRegister(records);
    this.#judged += records.length;
    if (verdict.type !== 'OK' || this.#options.keepsAll) this.kept.push(...records);
    if (verdict.type === 'ILLEGAL') this.#addIllegal(key, verdict.conflict);
    if (verdict.type === 'UNKNOWN')
      this.#undecided.push(`${key}: too many concurrent or indeterminate operations to check linearizability`);
  }

  async #judgeRegister(records: readonly HistoryRecord[]): Promise<Judgement> {
    const name = this.#options.areKeysUsed ? 'judgeUsedKey' : 'judgeHistory';
    const verdict = this.#options.isSimulated
      ? judges[name](records)
      : await this.#pool.run<readonly HistoryRecord[], HistoryVerdict>(name, records);
    return verdict.type === 'ILLEGAL' ? { type: 'ILLEGAL', conflict: conflictOf(records, verdict.stuck) } : verdict;
  }

  #judgeObject(model: SequentialModel, records: readonly HistoryRecord[]): Judgement {
    try {
      const result = checkObject(model, records);
      if (result.type !== 'ILLEGAL') return result;
      const { record } = result.stuck as Recorded<ModelCall>;
      return { type: 'ILLEGAL', conflict: objectConflictOf(model, records, record, result.state.value) };
    } catch (error) {
      this.#modelErrors.push(asError(error).message);
      return { type: 'UNKNOWN' };
    }
  }

  #addIllegal(key: string, conflict: Conflict): void {
    const { stuck } = conflict;
    this.#conflicts.push(conflict);
    this.#illegal.push(`${key}: no linearization explains ${JSON.stringify(stuck)}`);
    const atMs = this.#options.startMs + (stuck.return_ns ?? stuck.call_ns) / nanosecondsPerMs;
    // The trace focuses on these names, and the key of a model may not occur in any message.
    const replied = valuesIn(stuck.reply).filter((value) => typeof value === 'string');
    this.#seen.push({ atMs, names: [key, ...replied.filter((value) => value !== '')] });
  }
}

function resultOf({ op }: KeyCall, reply: KeyAnswer): Pick<HistoryRecord, 'value' | 'ok'> {
  if (op === 'get') return { value: valueOf(reply) };
  if (typeof reply === 'boolean') return { ok: reply };
  if (typeof reply === 'object' && reply !== null && 'succeeded' in reply) return { ok: reply.succeeded };
  return op === 'delete' ? {} : { ok: true };
}

function valueOf(reply: KeyAnswer): string | null {
  if (reply === null || reply === undefined) return null;
  return typeof reply === 'object' && 'modRevision' in reply ? textOf(reply) : String(reply);
}
