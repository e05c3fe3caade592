/** The types of options: how a value is checked, and how it is written in a flag or an environment variable. */
import {
  type Check,
  expectation,
  listOf,
  numberWithin,
  oneOf,
  recordOf,
  text,
  textMatching,
  trueOrFalse,
  wholeNumber,
} from '../../../base/argument-checks.ts';
import { parseDurationMs } from '../../../base/duration.ts';

export interface ValueType<Value = unknown> {
  readonly check: Check;
  /** Returns undefined if the text is malformed. `former` is the value so far of a flag that is repeated. */
  parse(text: string, former?: Value): Value | undefined;
  /** Describes a well-formed value: `an integer from 1 to 7`. */
  readonly form: string;
  readonly choices?: readonly string[];
  /** Relative paths are resolved at once, because the next start can be in another folder. */
  readonly isPath?: true;
}

/** Returns a type whose texts are well-formed if their conversion passes the check. */
function converted<Value>(check: Check, convert: (text: string) => Value, form?: string): ValueType<Value> {
  const parse = (given: string): Value | undefined => (check(convert(given)) === null ? convert(given) : undefined);
  return { check, parse, form: form ?? expectation(check) };
}

export function count(min: number, max: number): ValueType<number> {
  return converted(wholeNumber(min, max), (given) => (/^\d+$/.test(given) ? Number(given) : Number.NaN));
}

export function choice<const Name extends string>(choices: readonly Name[]): ValueType<Name> {
  return { choices, ...converted(oneOf(...choices), (given) => given as Name) };
}

export function matching(pattern: RegExp, expected: string): ValueType<string> {
  return converted(textMatching(pattern, expected), String);
}

export const milliseconds: ValueType<number> = converted(
  numberWithin('a duration such as 500ms, 5s or 1m', { exclusiveMinimum: 0 }),
  (given) => parseDurationMs(given) ?? Number.NaN,
);

export const fraction: ValueType<number> = converted(
  numberWithin('a probability such as 0.2 or 20%', { minimum: 0, maximum: 1 }),
  (given) => {
    const [, number, percent] = /^(\d+(?:\.\d+)?)(%)?$/.exec(given) ?? [];
    return Number(number) / (percent === undefined ? 1 : 100);
  },
);

export const anyText: ValueType<string> = converted(text(), String);
export const path: ValueType<string> = { isPath: true, ...matching(/^[^\0]+$/, 'a path') };
export const onOrOff: ValueType<boolean> = {
  check: trueOrFalse,
  parse: (given) => (given === 'true' || given === 'false' ? given === 'true' : undefined),
  form: 'true or false',
};

/** Returns the type of lists whose items are separated by commas. */
export function commaList<Item>(item: ValueType<Item>): ValueType<readonly Item[]> {
  const parse = (given: string): readonly Item[] | undefined => {
    const items = given.split(',').flatMap((each) => (each === '' ? [] : [item.parse(each)]));
    return items.includes(undefined) ? undefined : (items as Item[]);
  };
  return { check: listOf(item.check), parse, form: `${item.form}, or a comma-separated list` };
}

/** Returns the type of names that are on or off, written as `a=true,b=false`. A repeated flag adds names. */
export function switches(example: string): ValueType<Readonly<Record<string, boolean>>> {
  return {
    check: recordOf(trueOrFalse),
    parse: (given, former = {}) => {
      const pairs = given.split(',').flatMap((each) => (each === '' ? [] : [/^([^=]+)=(true|false)$/.exec(each)]));
      if (pairs.includes(null)) return undefined;
      return { ...former, ...Object.fromEntries(pairs.map((pair) => [pair?.[1], pair?.[2] === 'true'])) };
    },
    form: `NAME=true or NAME=false, or a comma-separated list, such as ${example}`,
  };
}

/** Returns the parser of a list whose flag is repeated for each item. */
export function repeated<Item>(read: (text: string) => Item | undefined): ValueType<readonly Item[]>['parse'] {
  return (given, former = []) => {
    const item = read(given);
    return item === undefined ? undefined : [...former, item];
  };
}
