/** The built-in functions of awk. */
import type { Task } from '../../tasks.ts';
import { UnsupportedError, UsageError } from '../../tool.ts';
import type { Channels } from './channels.ts';
import type { Evaluator } from './evaluator.ts';
import type { AssignmentTarget, Expression } from './syntax.ts';
import { asNumber, asText, formatText, fromOutside, type Value } from './values.ts';

const ofNumbers: Readonly<Record<string, (value: number, second: number) => number>> = {
  int: Math.trunc,
  sqrt: Math.sqrt,
  exp: Math.exp,
  log: Math.log,
  sin: Math.sin,
  cos: Math.cos,
  atan2: Math.atan2,
};

const ofTexts: Readonly<Record<string, (texts: readonly string[], values: readonly Value[]) => Value>> = {
  index: ([text = '', part = '']) => text.indexOf(part) + 1,
  tolower: ([text = '']) => text.toLowerCase(),
  toupper: ([text = '']) => text.toUpperCase(),
  sprintf: ([format = ''], values) => formatText(format, values.slice(1)),
  substr([text = ''], [, from, length]) {
    const start = Math.round(asNumber(from)) - 1;
    const end = length === undefined ? text.length : start + Math.round(asNumber(length));
    return text.slice(Math.max(0, start), Math.max(0, end));
  },
};

const record: AssignmentTarget = { type: 'field', index: { type: 'number', value: 0 } };

/** Calls a function. Throws if it does not exist. */
export function* callFunction(
  machine: Evaluator & { readonly channels: Channels },
  name: string,
  args: readonly Expression[],
): Task<Value> {
  switch (name) {
    case 'length':
      return yield* length(machine, args[0]);
    case 'split':
      return yield* split(machine, args);
    case 'sub':
    case 'gsub':
      return yield* substitute(machine, args, name === 'gsub');
    case 'match':
      return yield* match(machine, args);
  }
  const values: Value[] = [];
  for (const each of args) values.push(yield* machine.evaluate(each));
  const calculate = Object.hasOwn(ofNumbers, name) ? ofNumbers[name] : undefined;
  if (calculate !== undefined) return calculate(asNumber(values[0]), asNumber(values[1]));
  const texts = values.map((value) => asText(value));
  const make = Object.hasOwn(ofTexts, name) ? ofTexts[name] : undefined;
  if (make !== undefined) return make(texts, values);
  const [first = ''] = texts;
  const { call, channels } = machine;
  switch (name) {
    case 'rand':
      return call.machine.random(4).reduce((sum, byte) => (sum + byte) / 256, 0);
    case 'srand':
      return 0;
    case 'systime':
      return Math.floor(call.machine.wallMs() / 1_000);
    case 'system':
      return yield* call.run(['sh', '-c', first], call);
    case 'close':
      return yield* channels.closeOne(first);
    case 'fflush':
      return 0;
    default:
      throw new UnsupportedError(`function ${name} not defined`);
  }
}

/** Returns the length of a string or an array. */
function* length(machine: Evaluator, arg: Expression | undefined): Task<number> {
  if (arg === undefined) return machine.record.text.length;
  const array = arg.type === 'variable' ? machine.variables.cell(arg.name).array : null;
  return array === null ? asText(yield* machine.evaluate(arg)).length : array.size;
}

function* split(machine: Evaluator, [text, array, separator]: readonly Expression[]): Task<number> {
  if (text === undefined || array?.type !== 'variable') throw new UsageError('split: a text and an array');
  const { variables, patterns } = machine;
  const cut = separator === undefined ? variables.text('FS') : yield* machine.source(separator);
  const parts = yield* patterns.split(asText(yield* machine.evaluate(text)), cut);
  const target = variables.array(array.name);
  for (const key of target.keys()) variables.delete(target, key);
  for (const [index, part] of parts.entries()) variables.put(target, String(index + 1), fromOutside(part));
  return parts.length;
}

function* match(machine: Evaluator, [text, pattern]: readonly Expression[]): Task<number> {
  if (text === undefined || pattern === undefined) throw new UsageError('match: two arguments');
  const searched = asText(yield* machine.evaluate(text));
  const [first] = yield* machine.patterns.get(yield* machine.source(pattern)).places(searched);
  machine.variables.set('RSTART', first === undefined ? 0 : first[0] + 1);
  machine.variables.set('RLENGTH', first === undefined ? -1 : first[1] - first[0]);
  return first === undefined ? 0 : first[0] + 1;
}

function* substitute(
  machine: Evaluator,
  [pattern, replacement, given]: readonly Expression[],
  all: boolean,
): Task<number> {
  if (pattern === undefined || replacement === undefined) throw new UsageError('sub: a pattern and what replaces it');
  const target = given === undefined ? record : (given as AssignmentTarget);
  const source = yield* machine.source(pattern);
  const shown = asText(yield* machine.evaluate(replacement));
  let count = 0;
  const replaced = yield* machine.patterns.get(source).replace(
    asText(yield* machine.evaluate(target)),
    ([found = '']) => {
      count += 1;
      return shown.replaceAll(/\\\\|\\&|&/g, (sign) => (sign === '&' ? found : sign.slice(1)));
    },
    all,
  );
  if (count > 0) yield* machine.assign(target, replaced);
  return count;
}
