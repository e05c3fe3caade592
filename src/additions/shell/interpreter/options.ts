/**
 * Parses the options of tools like getopt: combined or separate letters, long names or their unique beginnings, values
 * in the same or the next word, and options between operands. Models glibc getopt_long.
 */
import { UnsupportedError, UsageError } from './tool.ts';

interface Option {
  /** The first of its names. The tool uses this one. */
  readonly name: string;
  /** `maybe`: a value is optional and must be in the same word. */
  readonly value: 'none' | 'needed' | 'maybe';
}

/** The options of a tool by all their names. */
export type OptionTable = ReadonlyMap<string, Option>;

/**
 * Makes a table from a string. `n,no-clobber` is a flag with two names, `t,target-directory=` requires a value, and
 * `i,in-place=?` can have one. Single letters without a value or another name need no more than the letter.
 */
export function optionTable(text: string): OptionTable {
  const table = new Map<string, Option>();
  for (const word of text.split(/\s+/).filter((each) => each !== '')) {
    const [, names = '', ending = ''] = /^(.+?)(=\??)?$/.exec(word) ?? [];
    const [name = '', ...others] = names.split(',');
    const value = ending === '' ? 'none' : ending === '=' ? 'needed' : 'maybe';
    for (const each of [name, ...others]) table.set(each, { name, value });
  }
  return table;
}

export class Options {
  readonly operands: readonly string[];
  /** In the order of the arguments. */
  readonly given: readonly (readonly [name: string, value: string])[];

  constructor(operands: readonly string[], given: Options['given']) {
    this.operands = operands;
    this.given = given;
  }

  /** Returns whether any of these options was given. */
  has(...names: readonly string[]): boolean {
    return this.given.some(([name]) => names.includes(name));
  }

  /** Returns the last value that was given. */
  value(name: string): string | undefined {
    return this.given.findLast(([each]) => each === name)?.[1];
  }

  values(name: string): readonly string[] {
    return this.given.flatMap(([each, value]) => (each === name ? [value] : []));
  }

  /** Returns the last of these options. If two options exclude each other, the later one applies. */
  last(...names: readonly string[]): string | undefined {
    return this.given.findLast(([name]) => names.includes(name))?.[0];
  }
}

/**
 * Parses options. Throws UnsupportedError for an unknown one. With `stopsAtOperand`, the arguments after the first
 * operand belong to another command.
 */
export function readOptions(args: readonly string[], table: OptionTable, stopsAtOperand = false): Options {
  const operands: string[] = [];
  const given: [string, string][] = [];
  const waiting = [...args];
  const valueOf = (shown: string, { value }: Option, attached: string | undefined): string => {
    if (value !== 'needed' || attached !== undefined) return attached ?? '';
    const next = waiting.shift();
    if (next === undefined) throw new UsageError(`option requires an argument -- '${shown}'`);
    return next;
  };
  for (let arg = waiting.shift(); arg !== undefined; arg = waiting.shift()) {
    if (arg === '--') break;
    if (!arg.startsWith('-') || arg === '-') {
      operands.push(arg);
      if (stopsAtOperand) break;
    } else if (arg.startsWith('--')) {
      const [name = '', attached] = arg.slice(2).split(/=(.*)/s);
      const option = longOption(name, table);
      if (option.value === 'none' && attached !== undefined) throw new UsageError(`option '--${name}' has no argument`);
      given.push([option.name, valueOf(name, option, attached)]);
    } else {
      for (let at = 1; at < arg.length; at += 1) {
        const letter = arg.charAt(at);
        const option = table.get(letter);
        if (option === undefined) throw new UnsupportedError(`unrecognized option: -${letter}`);
        const isLast = option.value !== 'none';
        given.push([option.name, valueOf(letter, option, isLast ? arg.slice(at + 1) || undefined : undefined)]);
        if (isLast) break;
      }
    }
  }
  return new Options([...operands, ...waiting], given);
}

/** Finds an option by its long name or by a unique beginning of it. */
function longOption(name: string, table: OptionTable): Option {
  const whole = name.length > 1 ? table.get(name) : undefined;
  if (whole !== undefined) return whole;
  const found = new Set(
    [...table].filter(([each]) => each.length > 1 && each.startsWith(name)).map(([, each]) => each.name),
  );
  const [first, ...others] = found;
  const option = first === undefined ? undefined : table.get(first);
  if (option === undefined) throw new UnsupportedError(`unrecognized option: --${name}`);
  if (others.length > 0) throw new UsageError(`option '--${name}' is ambiguous`);
  return option;
}

const factors: Readonly<Record<string, number>> = {
  b: 512,
  k: 1024,
  K: 1024,
  M: 1024 ** 2,
  G: 1024 ** 3,
  T: 1024 ** 4,
};

/** Parses a number such as `10`, `2K` or `1MB`. Throws UsageError. */
export function countOf(text: string): number {
  const [, digits, unit = '', decimal] = /^[+-]?(\d+)(?:([bkKMGT])(?:(B)|iB)?)?$/.exec(text) ?? [];
  if (digits === undefined) throw new UsageError(`invalid number '${text}'`);
  const factor = unit === '' ? 1 : (factors[unit] ?? 1);
  return Number(digits) * (decimal === undefined ? factor : 1_000 ** Math.round(Math.log2(factor) / 10));
}

/** Replaces `-5` by `-n5`, unless it is the value of the previous option. */
export function withCount(args: readonly string[], letter = 'n'): readonly string[] {
  return args.map((arg, at) => (/^-[nc]$/.test(args[at - 1] ?? '') ? arg : arg.replace(/^-(\d+)$/, `-${letter}$1`)));
}
