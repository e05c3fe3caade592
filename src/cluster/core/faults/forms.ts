/**
 * The forms of the fields in a fault plan. Each form parses a value, and has a JSON schema that accepts the same
 * values.
 */

import { parseDurationMs } from '../../../base/duration.ts';
import { stepTimesMax } from './limits.ts';
import { faultMoments } from './plan.ts';
import { type PodChoice, podsPattern, readPodChoice } from './pod-targets.ts';
import { readTarget, type TargetChoice, targetPattern } from './targets.ts';

/** The form of one field. */
export interface Form<Value> {
  /** The expected value in words. */
  readonly expected: string;
  readonly schema: object;
  /** Returns undefined for an invalid value. */
  readonly read: (value: unknown) => Value | undefined;
}

/** Schemas that other schemas refer to. */
export const definitions: Record<string, object> = {};

/** Adds the schema of a form to the definitions. */
function defined<Value>(name: string, form: Form<Value>): Form<Value> {
  definitions[name] = form.schema;
  return { ...form, schema: { $ref: `#/$defs/${name}` } };
}

const daysMs = 30 * 86_400_000;
const unitPattern = '\\d{1,7}(\\.\\d{1,3})?(ms|s|m|h)';
const positiveForm = new RegExp(`^(?=.*[1-9])${unitPattern}$`);
const anyForm = new RegExp(`^${unitPattern}$`);
const signedForm = new RegExp(`^-?${unitPattern}$`);

function durationForm(expected: string, pattern: RegExp, lowest: Partial<Bounds>): Form<number> {
  const { schema, read } = numberForm(expected, { ...lowest, maximum: daysMs });
  return {
    expected,
    schema: { anyOf: [schema, { type: 'string', pattern: pattern.source }] },
    read: (value) => (typeof value === 'string' && pattern.test(value) ? msOf(value) : read(value)),
  };
}

/** The form of the text was checked before. A text that is not a positive duration is zero. */
function msOf(text: string): number {
  return text.startsWith('-') ? -msOf(text.slice(1)) : (parseDurationMs(text) ?? 0);
}

export const duration = defined(
  'duration',
  durationForm('a duration such as 500ms, 3s or 1m', positiveForm, { exclusiveMinimum: 0 }),
);
const moment = defined('time', durationForm('a time such as 0s, 500ms or 3s', anyForm, { minimum: 0 }));
export const offset = durationForm('a duration such as 500ms or -30s', signedForm, { minimum: -daysMs });

/** One duration, or a list of the shortest and the longest. */
export const durations: Form<readonly [number, number]> = {
  expected: 'a duration such as 50ms, or a list of the shortest and the longest',
  schema: {
    anyOf: [duration.schema, { type: 'array', items: moment.schema, minItems: 2, maxItems: 2 }],
  },
  read: (value) => {
    const single = duration.read(value);
    if (single !== undefined) return [single, single];
    if (!Array.isArray(value) || value.length !== 2) return undefined;
    const min = moment.read(value[0]);
    const max = moment.read(value[1]);
    return min === undefined || max === undefined ? undefined : [Math.min(min, max), Math.max(min, max)];
  },
};

interface Bounds {
  readonly type?: 'integer';
  readonly minimum?: number;
  readonly exclusiveMinimum?: number;
  readonly maximum: number;
}

function numberForm(expected: string, bounds: Bounds): Form<number> {
  const { type, minimum = -Infinity, exclusiveMinimum = -Infinity, maximum } = bounds;
  const isInside = (value: number): boolean =>
    value >= minimum && value > exclusiveMinimum && value <= maximum && (type === undefined || Number.isInteger(value));
  return {
    expected,
    schema: { type: 'number', ...bounds },
    read: (value) => (typeof value === 'number' && isInside(value) ? value : undefined),
  };
}

export const chance = numberForm('a probability above 0, up to 1', { exclusiveMinimum: 0, maximum: 1 });
export const rate = numberForm('a rate from 0.1 to 10, such as 1.05', { minimum: 0.1, maximum: 10 });
const seed = numberForm('a whole number from 0', { type: 'integer', minimum: 0, maximum: Number.MAX_SAFE_INTEGER });

export function count(max: number): Form<number> {
  return numberForm(`a whole number from 1 to ${max}`, { type: 'integer', minimum: 1, maximum: max });
}

export const flag: Form<boolean> = {
  expected: 'true or false',
  schema: { type: 'boolean' },
  read: (value) => (typeof value === 'boolean' ? value : undefined),
};

const text: Form<string> = {
  expected: 'a text',
  schema: { type: 'string', minLength: 1 },
  read: (value) => (typeof value === 'string' && value !== '' ? value : undefined),
};

function wordForm<Word>(expected: string, words: readonly Word[]): Form<Word> {
  return { expected, schema: { enum: words }, read: (value) => words.find((word) => word === value) };
}

export const history = wordForm('the word history', ['history']);
const happening = wordForm(`one of ${faultMoments.join(', ')}`, faultMoments);

/** One text or a list of texts, each of which names a choice. */
function choicesForm<Choice extends object>(
  expected: string,
  pattern: string,
  readOne: (text: string) => Choice | undefined,
): Form<readonly Choice[]> {
  const one = { type: 'string', pattern };
  return {
    expected,
    schema: { anyOf: [one, { type: 'array', items: one, minItems: 1 }] },
    read: (value) => {
      const texts: readonly unknown[] = Array.isArray(value) ? value : [value];
      const choices = texts.flatMap((each) => (typeof each === 'string' ? (readOne(each) ?? []) : []));
      return texts.length > 0 && choices.length === texts.length ? choices : undefined;
    },
  };
}

export const target: Form<readonly TargetChoice[]> = defined(
  'target',
  choicesForm(
    "a target such as master-0, master-0/store, leader, 'random node' or '30% of nodes with zone=a', or a list of them",
    targetPattern,
    readTarget,
  ),
);

export const pods: Form<readonly PodChoice[]> = choicesForm(
  "pods such as 'random pod', 'every pod with app=web' or '50% of pods in shop', or a list of them",
  podsPattern,
  readPodChoice,
);

export const groups: Form<readonly (readonly TargetChoice[])[]> = {
  expected: 'a list of groups, each a target or a list of them: at least two',
  schema: { type: 'array', items: target.schema, minItems: 2 },
  read: (value) => {
    if (!Array.isArray(value) || value.length < 2) return undefined;
    const read = value.flatMap((each) => [target.read(each)].filter((choices) => choices !== undefined));
    return read.length === value.length ? read : undefined;
  },
};

/** Fields that every step can have. */
export const timingFields = {
  name: text,
  at: moment,
  when: happening,
  message: count(1_000_000_000),
  after: text,
  times: count(stepTimesMax),
  every: duration,
  within: duration,
};

/** No step has both fields of such a pair. */
export const exclusiveFields = [
  ['when', 'after'],
  ['when', 'message'],
  ['after', 'message'],
  ['every', 'within'],
];

export const planFields = { name: text, description: text, seed, timeout: duration, patience: duration };
