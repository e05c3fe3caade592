/**
 * Adapts the model that a user supplies to `checker.ts`. The user says what the object would reply, and this file
 * compares that with the recorded reply, so that a model needs no case for indeterminate operations.
 */
import {
  ArgumentError,
  accepting,
  type Check,
  callback,
  exactFields,
  shown,
} from '../../../../base/argument-checks.ts';
import { fnv1a } from '../../../../base/hash.ts';
import type { Model } from './checker.ts';

/**
 * Describes how an object, such as a queue or a lock, behaves if it gets one call at a time. States, calls and replies
 * are JSON data, and are compared by value.
 */
export interface SequentialModel<State = unknown, Call = unknown> {
  /** The state before the first call. */
  readonly initial: State;
  /**
   * Returns the next state and the correct reply, without changing `state`. If the result has no `reply`, any reply is
   * correct. Returns null if the call cannot complete in this state, like a blocking `acquire` of a held lock. An
   * object with a choice of replies can look at `actual`, the recorded reply, which is undefined if the call is
   * indeterminate.
   */
  step(state: State, call: Call, actual: unknown): { readonly state: State; readonly reply?: unknown } | null;
  /** Partitions the history. Each key is a separate object that begins in the initial state. */
  key?(call: Call): string;
}

/** A call with its reply, which is undefined if the call is indeterminate. */
export interface ModelCall {
  readonly call: unknown;
  readonly reply: unknown;
}

export interface ModelState {
  readonly value: unknown;
  /** Equal states have the same text. */
  readonly text: string;
}

export const sequentialModel: Check = exactFields(
  { initial: accepting('the initial state', (value) => value !== undefined), step: callback },
  { key: callback },
  'a model { initial, step }',
);

/** A step of a user's model takes about as long as this many steps of a register, and longer for a large state. */
const stepCost = 2;
const charactersPerStep = 32;
const shownMax = 200;

/** The methods of the result throw ArgumentError if the model throws or returns something invalid. */
export function adaptModel(model: SequentialModel): Model<ModelState, ModelCall> {
  const initial = guarded(
    () => stateOf(model.initial),
    () => 'model.initial is invalid',
  );
  return {
    init: () => initial,
    step: (state, call) =>
      guarded(
        () => nextState(model, state, call),
        () => `model.step failed for the call ${briefJson(call.call)} in the state ${briefJson(state.value)}`,
      ),
    equal: (left, right) => left.text === right.text,
    hash: ({ text }) => fnv1a(text),
    cost: ({ text }) => stepCost + Math.floor(text.length / charactersPerStep),
    textOf: ({ call }) => JSON.stringify(call),
  };
}

/** Returns the partition of a call, or undefined if the model has none. Throws ArgumentError. */
export function keyOfCall(model: SequentialModel, call: unknown): string | undefined {
  if (model.key === undefined) return undefined;
  const checkedKey = (): string => {
    const key = model.key?.(call);
    if (typeof key !== 'string') throw new TypeError(`it must return a string, not ${shown(key)}`);
    return key;
  };
  return guarded(checkedKey, () => `model.key failed for the call ${briefJson(call)}`);
}

/** Returns a copy of a call or a reply as a history file has it. Throws ArgumentError. */
export function recordedCopy(what: 'call' | 'reply', value: unknown): unknown {
  return guarded(
    () => JSON.parse(JSON.stringify(value) ?? 'null') as unknown,
    () => `the ${what} of a recorded operation must be JSON data`,
  );
}

export function briefJson(value: unknown, lengthMax = shownMax): string {
  const text = JSON.stringify(value) ?? 'null';
  return text.length > lengthMax ? `${text.slice(0, lengthMax)}...` : text;
}

function nextState(model: SequentialModel, state: ModelState, { call, reply }: ModelCall): ModelState | undefined {
  const result = model.step(state.value, call, reply);
  if (result === null) return undefined;
  // A misspelled `reply` would accept every history.
  if (typeof result !== 'object' || !('state' in result) || Object.keys(result).length > ('reply' in result ? 2 : 1))
    throw new TypeError(`it must return { state, reply }, { state } or null, not ${describeResult(result)}`);
  if (reply !== undefined && 'reply' in result && result.reply !== reply && textOf(result.reply) !== textOf(reply))
    return undefined;
  return result.state === state.value ? state : stateOf(result.state);
}

function describeResult(result: unknown): string {
  const isRecord = typeof result === 'object' && result !== null && !Array.isArray(result);
  if (isRecord && 'then' in result) return 'a promise';
  return isRecord ? `{ ${Object.keys(result).join(', ')} }` : shown(result);
}

function stateOf(value: unknown): ModelState {
  return { value, text: textOf(value) };
}

/**
 * Returns JSON with sorted fields. It also freezes the value, because the search returns to earlier states, and a step
 * that changed one would cause a wrong verdict.
 */
function textOf(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'function' || typeof value === 'symbol') throw notData(typeof value);
  if (typeof value !== 'object' || value === null) return String(value ?? null);
  if (Array.isArray(value)) return `[${Object.freeze(value).map(textOf).join()}]`;
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype !== null && Object.getPrototypeOf(prototype) !== null) throw notData(value.constructor.name);
  const fields = Object.entries(Object.freeze(value)).filter(([, field]) => field !== undefined);
  const texts = fields.map(([name, field]) => `${JSON.stringify(name)}:${textOf(field)}`);
  return `{${texts.sort().join()}}`;
}

function notData(type: string): TypeError {
  return new TypeError(`states and replies must be JSON data, so use an array or a plain object for the ${type}`);
}

function guarded<T>(run: () => T, context: () => string): T {
  try {
    return run();
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : shown(cause);
    const isChange = /not extensible|read.only|Cannot (delete|remove)/i.test(reason);
    const advice = isChange ? '. Return a new state instead of changing the given one' : '';
    throw Object.assign(new ArgumentError(`${context()}: ${reason}${advice}`), { cause });
  }
}
