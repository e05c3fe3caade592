/**
 * Defines the types of the fields in a fault plan, such as durations and targets. A form combines a check, a JSON
 * schema that accepts the same values, and a conversion. kinds.ts assigns them to the fields of each kind of fault.
 */

import {
  accepting,
  type Bounds,
  type Check,
  either,
  expectation,
  listBetween,
  numberWithin,
  oneOf,
  textMatching,
  trueOrFalse,
} from '../../../base/argument-checks.ts';
import { parseDurationMs } from '../../../base/duration.ts';
import { emulatedVersions } from '../../../kubernetes/kinds/features/features.ts';
import { stepTimesMax } from './limits.ts';
import { faultMoments } from './plan.ts';
import { type PodChoice, podsPattern, readPodChoice } from './pod-targets.ts';
import { type RolloutChoice, readRolloutChoice, rolloutPattern } from './rollout-targets.ts';
import { readTarget, type TargetChoice, targetPattern } from './targets.ts';
import { readTrigger, requestForm, type Trigger, triggerSchema } from './triggers.ts';

/** The form of one field. */
export interface Form<Value> {
  readonly check: Check;
  /** The expected value in words. */
  readonly expected: string;
  readonly schema: object;
  /** True for a time, a duration, or a range of them. */
  readonly isTime?: true;
  /** Takes a value that has passed the check. */
  readonly convert: (value: unknown) => Value;
}

function form<Value, Given = Value>(check: Check, schema: object, convert?: (value: Given) => Value): Form<Value> {
  return {
    check,
    expected: expectation(check),
    schema,
    convert: (value) => convert?.(value as Given) ?? (value as Value),
  };
}

const daysMs = 30 * 86_400_000;
const unitPattern = '(\\d{1,7}(\\.\\d{1,3})?(ms|s|m|h)){1,4}';
const positiveForm = new RegExp(`^(?=.*[1-9])${unitPattern}$`);
const anyForm = new RegExp(`^${unitPattern}$`);
const signedForm = new RegExp(`^-?${unitPattern}$`);

function numberForm(expected: string, bounds: Bounds): Form<number> {
  return form(numberWithin(expected, bounds), { type: 'number', ...bounds });
}

function durationForm(expected: string, pattern: RegExp, lowest: Bounds): Form<number> {
  const { check, schema } = numberForm(expected, { ...lowest, maximum: daysMs });
  return timeForm(
    either(expected, check, textMatching(pattern, expected)),
    { anyOf: [schema, { type: 'string', pattern: pattern.source }] },
    (value: number | string) => (typeof value === 'string' ? msOf(value) : value),
  );
}

function timeForm<Value, Given>(check: Check, schema: object, convert: (value: Given) => Value): Form<Value> {
  return { isTime: true, ...form(check, schema, convert) };
}

/** The form of the text was checked before. A string that is not a positive duration is zero. */
function msOf(text: string): number {
  return text.startsWith('-') ? -msOf(text.slice(1)) : (parseDurationMs(text) ?? 0);
}

function wordForm<Word extends string>(expected: string, words: readonly Word[]): Form<Word> {
  return form(either(expected, oneOf(...words)), { enum: words });
}

/** One text or a list of strings, each of which names a choice. */
function choicesForm<Choice extends object>(
  expected: string,
  pattern: string,
  readOne: (text: string) => Choice | undefined,
): Form<readonly Choice[]> {
  const one = form(
    accepting(expected, (value) => typeof value === 'string' && readOne(value) !== undefined),
    { type: 'string', pattern },
  );
  return form(
    either(expected, one.check, listBetween(1, Infinity, one.check)),
    { anyOf: [one.schema, { type: 'array', items: one.schema, minItems: 1 }] },
    (value: string | readonly string[]) => [value].flat().flatMap((each) => readOne(each) ?? []),
  );
}

const common = {
  duration: durationForm('a duration such as 500ms, 3s or 1m', positiveForm, { exclusiveMinimum: 0 }),
  time: durationForm('a time such as 0s, 500ms or 3s', anyForm, { minimum: 0 }),
  target: choicesForm(
    "a target such as master-0, master-0/store, leader, pod/db-0, 'random node' or '30% of nodes with zone=a', or a list of them",
    targetPattern,
    readTarget,
  ),
  trigger: form(
    accepting(
      `one of ${faultMoments.join(', ')}, a mark such as nodeLost, a request such as 'any client sends renew lease', or a state such as 'node/node-0 is not Ready'`,
      (value) => typeof value === 'string' && readTrigger(value) !== undefined,
    ),
    triggerSchema,
    readTrigger,
  ),
};

/** Schemas that other schemas refer to. */
export const definitions: Readonly<Record<string, object>> = Object.fromEntries(
  Object.entries(common).map(([name, { schema }]) => [name, schema]),
);

function reference<Name extends keyof typeof common>(name: Name): (typeof common)[Name] {
  return { ...common[name], schema: { $ref: `#/$defs/${name}` } };
}

export const duration = reference('duration');
const moment = reference('time');
export const target = reference('target');
export const trigger = reference('trigger');
export const offset = durationForm('a duration such as 500ms or -30s', signedForm, { minimum: -daysMs });

export const durations: Form<readonly [number, number]> = timeForm(
  either('a duration such as 50ms, or a range [min, max]', duration.check, listBetween(2, 2, moment.check)),
  { anyOf: [duration.schema, { type: 'array', items: moment.schema, minItems: 2, maxItems: 2 }] },
  (value: unknown) => {
    const ends = [value].flat().map(moment.convert);
    return [Math.min(...ends), Math.max(...ends)];
  },
);

export const chance = numberForm('a probability above 0, up to 1', { exclusiveMinimum: 0, maximum: 1 });
export const rate = numberForm('a rate from 0.1 to 10, such as 1.05', { minimum: 0.1, maximum: 10 });
const seed = numberForm('a non-negative integer', { type: 'integer', minimum: 0, maximum: Number.MAX_SAFE_INTEGER });

export function count(max: number): Form<number> {
  return numberForm(`an integer from 1 to ${max}`, { type: 'integer', minimum: 1, maximum: max });
}

export const flag: Form<boolean> = form(trueOrFalse, { type: 'boolean' });
const text: Form<string> = form(textMatching(/./s, 'a string'), { type: 'string', minLength: 1 });
export const history = wordForm('the word history', ['history']);
export const thatRequest = wordForm('the words that request', ['that request']);

function requestTrigger(expected: string, pattern: RegExp): Form<Trigger | undefined> {
  return form(textMatching(pattern, expected), { type: 'string', pattern: pattern.source }, readTrigger);
}

export const request = requestTrigger("a request such as 'any actor sends put seat/*'", requestForm);
export const tell = requestTrigger(
  "a tell such as 'any actor sends tell vote', because other requests are never duplicated",
  /^(actor \S+|any actor) sends tell( [^]*)?$/,
);

/** In YAML, a version without quotes is a number. */
const versions: readonly unknown[] = [...emulatedVersions, ...emulatedVersions.map(Number)];
export const version: Form<string> = form(
  accepting(`one of ${emulatedVersions.join(', ')}`, (value) => versions.includes(value)),
  { enum: versions },
  (value: string | number) => Number(value).toFixed(2),
);

export const pods: Form<readonly PodChoice[]> = choicesForm(
  "pods such as pod/db-0, 'random pod', 'every pod with app=web' or '50% of pods in shop', or a list of them",
  podsPattern,
  readPodChoice,
);

export const controllers: Form<readonly RolloutChoice[]> = choicesForm(
  "deployment/NAME, statefulset/NAME or daemonset/NAME, also with 'in NAMESPACE', or pods such as 'random pod', or a list of them",
  rolloutPattern,
  readRolloutChoice,
);

export const groups: Form<readonly (readonly TargetChoice[])[]> = form(
  listBetween(2, Infinity, target.check, 'a list of groups, each a target or a list of them: at least two'),
  { type: 'array', items: target.schema, minItems: 2 },
  (value: readonly unknown[]) => value.map(target.convert),
);

/** Fields that every step can have. */
export const timingFields = {
  name: text,
  at: moment,
  when: trigger,
  skip: numberForm('a non-negative integer', { type: 'integer', minimum: 0, maximum: 1_000_000_000 }),
  overlap: flag,
  message: count(1_000_000_000),
  after: text,
  times: count(stepTimesMax),
  every: duration,
  within: duration,
};

/**
 * The timing fields of a step whose target is `that request`. Such a step cannot have a delay, because it acts while
 * the request is being sent.
 */
export const requestTimingFields = { name: text, skip: timingFields.skip, overlap: flag, times: timingFields.times };

/** No step has both fields of such a pair. */
export const exclusiveFields = [
  ['when', 'after'],
  ['when', 'message'],
  ['after', 'message'],
  ['every', 'within'],
];

export const planFields = { name: text, description: text, seed, timeout: duration };
/** Stored plans can have `patience`, which was the name of `timeout` up to 0.2.0. */
export const storedPlanFields = { ...planFields, patience: duration };
